using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The values of a run, in the same form for logs, health, metrics and traces.</summary>
internal static class RunText
{
    public const string Abandoned = "unknown: its leadership has ended";

    public static string Instant(long instant) => Tick.Format(DateTimeOffset.FromUnixTimeMilliseconds(instant));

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
