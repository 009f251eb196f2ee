using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>The further jobs of the set, which compete for its slots. They are almost always due.</summary>
internal sealed class OtherJobs(RecordWorld world, int count)
{
    public const string Expression = "@every 3s";

    public static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(8);

    private readonly HashSet<string> _ticks = [];
    private readonly HashSet<string> _served = [];

    public string[] Names { get; } = [.. Enumerable.Range(1, count).Select(number => $"other{number}")];

    /// <summary>A job that has not run since the end of the faults.</summary>
    public string? Waiting => Names.FirstOrDefault(name => !_served.Contains(name));

    public void Began(Tick tick, string runner)
    {
        world.Narrate($"{tick} begins on {runner}");
        if (!_ticks.Add(tick.Id)) world.Report("tick-attempts", $"{tick} starts again on {runner}");
        if (world.IsCalm) _served.Add(tick.Job);
    }
}
