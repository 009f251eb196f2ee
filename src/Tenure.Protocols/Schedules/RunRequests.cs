namespace Tenure.Protocols.Schedules;

/// <summary>An operator's requests about one tick. One that changes nothing returns the same state.</summary>
internal static class RunRequests
{
    public const int MaxReruns = 10;

    /// <summary>Returns why the instant cannot be run again, or null if it can.</summary>
    /// <param name="state">The job's record.</param>
    /// <param name="tick">The instant.</param>
    /// <param name="isKnown">Whether the schedule or the longer history has this tick.</param>
    /// <param name="parse">Evaluates the schedules of the failed ticks.</param>
    public static string? RerunProblem(ScheduleState state, long tick, bool isKnown, ScheduleParser parse)
    {
        bool isRecorded = state.Runs.Any(run => run.Tick == tick) || IsListed(state, tick, parse)
            || state.SkippedRanges?.Any(range => range.First == tick || range.Last == tick) == true;
        bool isLost = state.Lost?.Ticks.Contains(tick) == true;
        if (!isKnown && !isRecorded && !isLost) return "it is not a tick of this job; give the planned instant, not the start";
        if (tick > state.Cursor && !isLost) return "it has not been started or skipped yet";
        if (HasRerun(state, tick) || IsRetried(state, tick)) return null;
        if (state.Last is { Status: RunStatus.Running } last && last.Tick == tick) return "it is still running";
        if (state.IsRetryPaused)
            return "the pause holds back the retry of another tick; start that first with a run now, or resume the job";
        return state.Reruns?.Count >= MaxReruns ? $"{MaxReruns} ticks already wait to be run again" : null;
    }

    /// <summary>The tick must have no <see cref="RerunProblem"/>. If it waits for a retry, that starts now.</summary>
    public static ScheduleState RunAgain(ScheduleState state, long tick, long now)
    {
        if (IsRetried(state, tick)) return state.Request();
        bool isHeldBack = IsQueued(state, tick) && !state.OpenReruns.Any(rerun => rerun.Tick == tick);
        if (isHeldBack) state = WithoutRerun(state, tick);
        if (HasRerun(state, tick)) return state;

        // A lost tick can lie beyond the cursor of a restored record.
        if (state.Lost?.Ticks.Contains(tick) == true) state = state with { Cursor = Math.Max(state.Cursor, tick) };
        return state with { Reruns = [.. state.Reruns ?? [], new(tick, Attempt: 1, Stops: 0, Since: now, DueAt: now)] };
    }

    /// <summary>The tick that runs, or else the one that waits for a retry or a rerun; null if there is none.</summary>
    public static long? PresentTick(ScheduleState state) =>
        IsLastOpen(state) ? state.Last!.Tick : state.Reruns?.MinBy(rerun => rerun.DueAt)?.Tick;

    /// <summary>
    /// Cancels this tick's run and its further attempts, and never those of another tick. A cancelled rerun also ends the request for a
    /// range, whose ticks stay listed.
    /// </summary>
    public static ScheduleState Cancel(ScheduleState state, long tick)
    {
        if (HasRerun(state, tick)) state = RangeRequests.Withdraw(state);
        if (IsLastOpen(state) && state.Last is { IsCancelled: false } last && last.Tick == tick)
        {
            // While a retry waits, a request stands for that retry, and must not become a run of its own.
            bool isRequested = state is { IsRequested: true, RetryAt: null };
            return state.WithLast(last with { IsCancelled = true }) with { RetryAt = null, IsRequested = isRequested };
        }

        return WithoutRerun(state, tick);
    }

    public static ScheduleState WithoutRerun(ScheduleState state, long tick)
    {
        if (!IsQueued(state, tick)) return state;
        RerunState[] others = [.. state.Reruns!.Where(rerun => rerun.Tick != tick)];
        return state with { Reruns = others.Length > 0 ? others : null };
    }

    public static bool IsLastOpen(ScheduleState state) =>
        state.RetryAt is not null || state.Last is { Status: RunStatus.Running };

    private static bool IsListed(ScheduleState state, long tick, ScheduleParser parse) => FailedTicks.Find(state, tick) is { } range
        && (range.First == tick || range.Last == tick || range.TicksBy(parse)?.Has(tick) == true);

    private static bool IsRetried(ScheduleState state, long tick) =>
        state.RetryAt is not null && state.Last?.Tick == tick;

    public static bool IsQueued(ScheduleState state, long tick) =>
        state.Reruns?.Any(rerun => rerun.Tick == tick) == true;

    private static bool HasRerun(ScheduleState state, long tick) => IsQueued(state, tick)
        || (state.Last is { Status: RunStatus.Running, IsRerun: true, IsCancelled: false } last && last.Tick == tick);
}

/// <summary>The next start of a past tick that an operator runs again.</summary>
/// <param name="Tick">The planned instant.</param>
/// <param name="Attempt">Counts from 1 for each request.</param>
/// <param name="Stops">See <see cref="RunState.Stops"/>.</param>
/// <param name="Since">When the wait began.</param>
/// <param name="DueAt">When it ends, by the same clock.</param>
internal sealed record RerunState(long Tick, int Attempt, int Stops, long Since, long DueAt)
{
    /// <summary>A clock that is behind the writer's must not lengthen the wait.</summary>
    public bool IsDue(long now) => now >= DueAt || now < Since;
}
