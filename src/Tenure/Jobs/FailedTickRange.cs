using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>Failed ticks of a job that follow each other. It can be a single one.</summary>
public sealed class FailedTickRange
{
    private readonly FailedRange _range;

    internal FailedTickRange(FailedRange range) => _range = range;

    /// <summary>The oldest tick.</summary>
    public DateTimeOffset First => DateTimeOffset.FromUnixTimeMilliseconds(_range.First);

    /// <summary>The newest tick.</summary>
    public DateTimeOffset Last => DateTimeOffset.FromUnixTimeMilliseconds(_range.Last);

    /// <summary>The number of ticks. Above 100,000, it is an estimate unless they are evenly spaced.</summary>
    public long Count => _range.Count;

    /// <summary>Whether their work may have been done already. They then run only after <see cref="ScheduledJob.AllowRepeats"/>.</summary>
    public bool IsInDoubt => _range.IsInDoubt;

    /// <summary>Whether they wait to run again.</summary>
    public bool IsRequested => _range.IsWaiting;
}
