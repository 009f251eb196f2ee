using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A process that pauses and resumes the job, and requests runs. After the faults, it only resumes.</summary>
internal sealed class ScheduleOperator : RecordProcess
{
    private readonly ScheduleChecker _checker;
    private readonly TickClock _ticks;

    public ScheduleOperator(RecordWorld world, ScheduleChecker checker, ProcessClock clock)
        : base(world, "operator", clock, pollMilliseconds: [1000]) => (_checker, _ticks) = (checker, new TickClock(Time));

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
        if (!content.IsEmpty) _checker.Sent(content, sender: null, _ticks.LastReading);
    }

    protected override async Task RunAsync()
    {
        ScheduledJob job = new(Election, _ticks);
        Func<CancellationToken, Task>[] commands = [job.PauseAsync, job.ResumeAsync, job.ResumeAsync, job.RunNowAsync];
        while (true)
        {
            await Task.Delay(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(8)), Time);
            if (_checker.State is null) continue;
            TimeSpan began = World.Scheduler.Now;
            try
            {
                // A request to pause can still arrive after the faults, so one resumption is not enough.
                await (World.IsCalm ? job.ResumeAsync : Random.Pick(commands))(CancellationToken.None);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient || _checker.DeletedAt >= began)
            {
                World.Narrate("the operator's command has failed");
            }
        }
    }
}
