using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>A process of the application. Only its clock of ticks jumps over idle time, so a month costs no polls.</summary>
internal class StoryProcess : RecordProcess
{
    public StoryProcess(Stage stage, string name)
        : base(stage.World, name, new ProcessClock(default), pollMilliseconds: [60_000], election: "shop")
    {
        Stage = stage;
        Calendar = new(stage.World.Scheduler, stage.Calendar, Tasks);
    }

    public SimulatedTime Calendar { get; }

    public JobSet Jobs => new(Election, Calendar);

    protected Stage Stage { get; }

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
    }

    protected override Task RunAsync() => Task.CompletedTask;
}
