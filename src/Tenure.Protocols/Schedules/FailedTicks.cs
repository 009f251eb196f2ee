namespace Tenure.Protocols.Schedules;

/// <summary>
/// Keeps the ticks that have used up their attempts, until they succeed in a rerun or an operator dismisses them. Otherwise
/// the next success would hide a failed night.
/// </summary>
internal static class FailedTicks
{
    /// <summary>Beyond this, the oldest is dropped.</summary>
    public const int MaxCount = 100;

    /// <summary>The run is the last attempt of its tick. An operator who has cancelled it needs no reminder.</summary>
    public static ScheduleState Settle(ScheduleState state, RunState ended)
    {
        bool hasSucceeded = ended.Status == RunStatus.Succeeded;
        if (ended.IsCancelled && !hasSucceeded) return state;

        IEnumerable<long> others = (state.FailedTicks ?? []).Where(tick => tick != ended.Tick);
        return With(state, hasSucceeded ? others : others.Append(ended.Tick));
    }

    public static ScheduleState Add(ScheduleState state, params IEnumerable<long> ticks) =>
        With(state, (state.FailedTicks ?? []).Union(ticks));

    public static ScheduleState Remove(ScheduleState state, long tick) => With(state, (state.FailedTicks ?? []).Except([tick]));

    /// <summary>A tick that was running or waiting when the store lost the record gets no further attempt, and no result.</summary>
    public static ScheduleState AfterLoss(ScheduleState created, ScheduleState remembered) => With(created, FailedOrOpen(remembered));

    /// <summary>The ticks that stay undone if the job is removed now. A run in progress goes on, so it does not count.</summary>
    public static long[] UndoneAtRemoval(ScheduleState state, long now)
    {
        HashSet<long> ticks = FailedOrOpen(state);
        if (state.Last is { Status: RunStatus.Running } running) ticks.Remove(running.Tick);
        if (state.Next is { } next && next < now && !Pauses.Of(state).Any(pause => pause.Contains(next))) ticks.Add(next);
        return [.. ticks.Order()];
    }

    /// <summary>A record of version 0.1.535 lists no tick. This adds those that the last runs still show.</summary>
    public static ScheduleState Recover(ScheduleState state)
    {
        long? retried = state.RetryAt is null ? null : state.Last!.Tick;
        IEnumerable<long> failed = state.Runs
            .TakeWhile(run => !run.IsDismissed)
            .Where(run => !run.IsRerun || run.Status == RunStatus.Succeeded)
            .DistinctBy(run => run.Tick)
            .Where(run => run.Status is RunStatus.Failed or RunStatus.Interrupted)
            .Where(run => !run.IsCancelled && run.Tick != retried)
            .Select(run => run.Tick);
        return With(state, failed.Union(state.FailedTicks ?? []));
    }

    /// <summary>The runs that have ended so far also stop making the job fail.</summary>
    /// <param name="state">The job's record.</param>
    /// <param name="upTo">Later ticks stay listed.</param>
    /// <param name="unseenRuns">So many of the newest runs still count.</param>
    public static ScheduleState Dismiss(ScheduleState state, long upTo = long.MaxValue, int unseenRuns = 0)
    {
        RunState? newest = state.Runs.Skip(unseenRuns).FirstOrDefault(run => run.Status != RunStatus.Running);
        RunState[] runs = [.. state.Runs.Select(run => run == newest ? run with { IsDismissed = true } : run)];
        state = LostEffects.Dismiss(state, state.Lost?.Ticks ?? []) with { Runs = runs };
        return With(state, (state.FailedTicks ?? []).Where(tick => tick > upTo));
    }

    private static HashSet<long> FailedOrOpen(ScheduleState state)
    {
        HashSet<long> ticks = [.. state.FailedTicks ?? [], .. (state.Reruns ?? []).Select(rerun => rerun.Tick)];
        if (RunRequests.PresentTick(state) is { } open) ticks.Add(open);
        return ticks;
    }

    private static ScheduleState With(ScheduleState state, IEnumerable<long> ticks)
    {
        long[] newest = [.. ticks.OrderDescending().Take(MaxCount)];
        return state with { FailedTicks = newest.Length > 0 ? newest : null };
    }
}
