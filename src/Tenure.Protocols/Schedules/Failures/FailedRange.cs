using System.Text.Json.Serialization;

namespace Tenure.Protocols.Schedules;

/// <summary>One entry of the <see cref="FailedTicks"/>: a single tick, or all ticks of one schedule from the first to the last.</summary>
internal sealed record FailedRange(long First)
{
    /// <summary>Null for a single tick.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RangeEnd? End { get; init; }

    /// <summary>Whether a run may repeat an effect: another run has served the period, or the entry includes successful ticks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInDoubt { get; init; }

    /// <summary>Whether an operator has asked for these ticks, and they have not started yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRequested { get; init; }

    /// <summary>Whether the operator who has asked for them accepts a second effect.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowsRepeats { get; init; }

    [JsonIgnore]
    public long Last => End?.Last ?? First;

    [JsonIgnore]
    public long Count => End?.Count ?? 1;

    [JsonIgnore]
    public bool NeedsConsent => IsInDoubt && !AllowsRepeats;

    /// <summary>Whether the ticks wait for a leader to start them.</summary>
    [JsonIgnore]
    public bool IsWaiting => IsRequested && !NeedsConsent;

    public bool Contains(long tick) => First <= tick && tick <= Last;

    /// <summary>Returns null for a single tick, and if the schedule is unknown or this machine cannot evaluate it.</summary>
    public TickSequence? TicksBy(ScheduleParser parse) => End?.Schedule is var (expression, zone) ? parse(expression, zone) : null;

    /// <summary>Returns an entry with the same flags and other ticks.</summary>
    public FailedRange With(long first, long last, long count, ScheduleText? schedule) =>
        this with { First = first, End = first == last ? null : new(last, Math.Max(count, 2), schedule) };

    /// <summary>Returns the part up to the instant and the part after it, or this entry alone if it has no such parts.</summary>
    public FailedRange[] Split(long upTo, ScheduleParser parse)
    {
        if (upTo < First || upTo >= Last || TicksBy(parse) is not { } ticks) return [this];
        long last = upTo == First ? First : Math.Max(First, ticks.Previous(upTo) ?? First);
        long count = 1 + ticks.Count(First, last);
        long next = Math.Min(ticks.NextAfter(upTo) ?? Last, Last);
        return [With(First, last, count, End!.Schedule), With(next, Last, Count - count, End.Schedule)];
    }
}

/// <summary>What a <see cref="FailedRange"/> of several ticks has beyond its first one.</summary>
/// <param name="Last">The last tick.</param>
/// <param name="Count">See <see cref="TickSequence.Count"/>.</param>
/// <param name="Schedule">Null if the ticks had different ones. Such an entry can only be dismissed, or run tick by tick.</param>
internal sealed record RangeEnd(long Last, long Count, ScheduleText? Schedule);

internal sealed record ScheduleText(string Expression, string TimeZone);

/// <summary>The instants that an operator's action is about. It includes both ends.</summary>
internal readonly record struct TickSpan(long From, long To)
{
    public static readonly TickSpan All = new(0, long.MaxValue);

    public bool Contains(long tick) => From <= tick && tick <= To;

    public bool Contains(FailedRange range) => From <= range.First && range.Last <= To;

    public bool Overlaps(FailedRange range) => From <= range.Last && range.First <= To;
}
