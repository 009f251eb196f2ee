using System.Diagnostics;
using System.Globalization;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The values of a run, in the same form for logs, health, metrics and traces.</summary>
internal static class RunText
{
    public const string Abandoned = "unknown: its leadership has ended";

    /// <summary>The error of a run that an operator has cancelled.</summary>
    public const string Cancellation = "a cancellation by an operator";

    public const string Consent = "allow a repeat (AllowRepeats in code, --allow-repeats, or allowRepeats in the API)";

    public const string InDoubt = $"another run may have done that work, so check the data, and then dismiss it, or {Consent}";

    public static string Instant(long instant) => Instant(DateTimeOffset.FromUnixTimeMilliseconds(instant));

    public static string Instant(DateTimeOffset time) => time.UtcDateTime.ToString(
        time.Millisecond == 0 ? "yyyy-MM-dd'T'HH:mm:ss'Z'" : "yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>There is at least one, and the oldest is first.</summary>
    public static string Ticks(IReadOnlyList<long> ticks) =>
        ticks is [var only] ? $"the tick {Instant(only)}" : $"{ticks.Count} ticks from {Instant(ticks[0])} to {Instant(ticks[^1])}";

    public static string Lost(LostTicks lost) =>
        $"the database has lost the effects of {Ticks(lost.Ticks)}{(lost.IsIncomplete ? ", and perhaps of earlier ones" : "")}";

    public static TimeSpan? Duration(RunState run) =>
        run.Ended is { } ended ? TimeSpan.FromMilliseconds(Math.Max(0, ended - run.Started)) : null;

    public static string Reason(SkipReason reason) => reason switch
    {
        SkipReason.Missed => "missed",
        SkipReason.Paused => "paused",
        SkipReason.StillRunning => "still running",
        SkipReason.ScheduleChanged => "schedule changed",
        SkipReason.Removed => "removed",
        SkipReason.RecordLost => "record lost",
        SkipReason.RanEarly => "ran early",
        _ => throw new UnreachableException(),
    };

    public static string Result(RunState run) => run.Status switch
    {
        RunStatus.Running => "running",
        RunStatus.Succeeded => "succeeded",
        RunStatus.Failed => "failed",
        RunStatus.Interrupted => "interrupted",
        _ => throw new UnreachableException(),
    };
}
