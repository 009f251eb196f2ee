namespace Tenure.Protocols.Schedules;

/// <summary>How the next start of a job is related to a crash.</summary>
internal enum CrashRetry
{
    /// <summary>It is no retry after a crash, or cannot wait any longer.</summary>
    None,

    /// <summary>It may run beside others of this kind, so that an ordinary crash delays no tick.</summary>
    Shared,

    /// <summary>It is its tick's last attempt, or follows two crashes.</summary>
    Isolated,
}

/// <summary>
/// Counts a replica's retries of runs that have ended with their process. Any of them may have caused that, as by running out of
/// memory. If they always started together, one of them would use up the attempts of all.
/// </summary>
internal sealed class CrashRetries
{
    /// <summary>A retry that could be missed stops waiting this long before that.</summary>
    private const long StartTime = 15 * TimeSpan.MillisecondsPerSecond;

    private int _running;
    private bool _isIsolated;

    public bool IsEmpty => _running == 0;

    public static CrashRetry KindOf(SchedulePlan plan, ScheduleState state, long now)
    {
        if (state.Last is not { } last || !HasCrashed(last)) return CrashRetry.None;
        bool retriesRerun = state.Reruns?.Any(rerun => rerun.Tick == last.Tick && rerun.Attempt > 1) == true;
        if (state.RetryAt is null && !retriesRerun) return CrashRetry.None;
        if (plan.Missed == MissedPolicy.None && now >= last.EndedBy + plan.Grace - StartTime) return CrashRetry.None;
        bool isLastAttempt = last.UsedAttempts + 1 >= plan.Attempts;
        bool hasCrashedBefore = state.Runs.Skip(1).Any(run => run.Tick == last.Tick && HasCrashed(run));
        return isLastAttempt || hasCrashedBefore ? CrashRetry.Isolated : CrashRetry.Shared;
    }

    public bool Admits(CrashRetry kind) => kind == CrashRetry.None || IsEmpty || (kind == CrashRetry.Shared && !_isIsolated);

    public bool TryBegin(CrashRetry kind)
    {
        Invariant.Holds(kind != CrashRetry.None);
        if (!Admits(kind)) return false;
        _running++;
        _isIsolated = kind == CrashRetry.Isolated;
        return true;
    }

    public void End()
    {
        Invariant.Holds(_running > 0);
        _running--;
    }

    public static bool HasCrashed(RunState run) => run is { Status: RunStatus.Interrupted, Ended: null, IsStopped: false };
}
