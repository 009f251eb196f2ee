namespace Tenure.Protocols.Schedules;

/// <summary>
/// Decides what one leadership does with a job's record. ADR 34 explains the protocol. A tick is stored as started
/// before it runs, and the record only moves forward. So clocks decide when a tick starts, but never how often.
/// </summary>
/// <param name="plan">This candidate's configuration.</param>
/// <param name="token">The number of this leadership.</param>
/// <param name="runner">This candidate's name.</param>
/// <param name="former">The last run that this candidate has ended in an earlier leadership. An outage may have kept its
/// result from being stored, and a run that has succeeded must then not be repeated.</param>
internal sealed class JobScheduler(SchedulePlan plan, long token, string runner, RunState? former = null)
{
    /// <summary>The last run of this candidate that has ended.</summary>
    private RunState? _ended = former;

    /// <summary>A higher token that proved to be no successor, because this leadership has outlasted it.</summary>
    private long _outlasted;

    /// <summary>The record of a job that has none. Writing it needs no leadership.</summary>
    /// <param name="plan">This candidate's configuration.</param>
    /// <param name="remembered">The record as this candidate last saw it, if the store has lost it.</param>
    /// <param name="now">The wall clock.</param>
    public static ScheduleState Initial(SchedulePlan plan, ScheduleState? remembered, long now) => new(
        plan.Expression, plan.TimeZone, Token: 0, Cursor: now, plan.NextAfter(now), Skipped: 0, RetryAt: null,
        IsPaused: remembered?.IsPaused == true, ResumedAt: null, IsRequested: false, Runs: [])
    {
        Set = plan.Set,
        Name = plan.Name,
    };

    /// <summary>When a leader with the stored schedule next has something to do; null if only an operator can change that.</summary>
    public static long? DueAt(SchedulePlan plan, ScheduleState state, long now)
    {
        if (state.IsRemoved || state.Last is { Status: RunStatus.Running }) return now;
        return new JobScheduler(plan, state.Token, runner: "").Advance(state, now) is ScheduleStep.Wait wait ? wait.Until : now;
    }

    /// <param name="stored">The record as it was last read or written; null if it does not exist.</param>
    /// <param name="now">The wall clock.</param>
    /// <param name="phase">The state of the leadership.</param>
    public ScheduleStep Decide(ScheduleState? stored, long now, LeadershipPhase phase)
    {
        // The job is in another election, which this leadership does not cover.
        if (stored?.AliasOf is not null) return new ScheduleStep.Stop();

        // The result is also stored after a loss. If a successor has claimed the job, the run is no longer running.
        if (stored?.Last is { Status: RunStatus.Running } last && _ended?.IsSameRun(last) == true) return Write(Finish(stored, _ended));
        if (phase == LeadershipPhase.Lost) return new ScheduleStep.Stop();

        // This also finds a start whose response was lost. It runs during a stop too, because nobody else could run it.
        if (stored?.Token == token && stored.Last is { Status: RunStatus.Running } own) return new ScheduleStep.Run(own);
        if (phase == LeadershipPhase.Stopping) return new ScheduleStep.Stop();

        if (stored?.Token > token && stored.Token != _outlasted) return new ScheduleStep.Yield(stored.Token);
        return stored?.Token == token ? Advance(stored, now) : Write(Claim(stored, now));
    }

    /// <summary>Reports the end of the run of a <see cref="ScheduleStep.Run"/>.</summary>
    public RunState Ended(RunState started, RunStatus status, string? error, long now)
    {
        Invariant.Holds(status != RunStatus.Running);
        return _ended = started with { Ended = now, Status = status, Error = error };
    }

    /// <summary>
    /// Reports that one lease duration has passed since a <see cref="ScheduleStep.Yield"/>. If this candidate still leads,
    /// the token is from before a restore or a move to another service, and must not block the job.
    /// </summary>
    public void Outlasted(long higher) => _outlasted = higher;

    /// <summary>The write changes the record's version, so no write of a former leader can follow it.</summary>
    private ScheduleState Claim(ScheduleState? stored, long now)
    {
        ScheduleState state = stored ?? Initial(plan, remembered: null, now);
        if (ScheduleConflict.Differs(plan, state)) state = state with { Rival = null };
        if (state.Last is { Status: RunStatus.Running } abandoned) state = Finish(state, abandoned with { Status = RunStatus.Interrupted });
        if (state.Expression != plan.Expression || state.TimeZone != plan.TimeZone)
        {
            // A changed schedule counts from now, or from a tick that fell into the takeover: both schedules may have it.
            long from = state.Next is { } due && due <= now && now - due < plan.Grace ? due - 1 : now;
            state = state with { Expression = plan.Expression, TimeZone = plan.TimeZone, Cursor = Math.Max(state.Cursor, from) };
        }

        return state with { Token = token, Set = plan.Set ?? state.Set, Name = plan.Name ?? state.Name, IsRemoved = false };
    }

    private ScheduleState Finish(ScheduleState state, RunState ended)
    {
        bool isRepeated = ended.Status != RunStatus.Succeeded && ended.Attempt < plan.Attempts && ended.Tick <= state.Cursor;
        long retryAt = ended.Status == RunStatus.Failed ? ended.Ended!.Value + plan.DelayAfter(ended.Attempt) : ended.Started;
        if (ended.Status == RunStatus.Succeeded) state = state with { SucceededAt = ended.Ended };
        return state with { Runs = [ended, .. state.Runs.Skip(1)], RetryAt = isRepeated ? retryAt : null };
    }

    private ScheduleStep Advance(ScheduleState state, long now)
    {
        // The operator's clock may be ahead, and must not move the cursor into the future.
        if (state.ResumedAt is { } resumed)
            return Write(state with { Cursor = Math.Max(state.Cursor, Math.Min(resumed, now)), ResumedAt = null });

        if (state is { RetryAt: { } retryAt, Last: { } last })
        {
            if (state.IsPaused && !state.IsRequested && !last.IsManual) return Idle(state, until: null);
            // A clock that is behind the one of the last attempt must not lengthen the delay.
            bool isClockBehind = now < (last.Ended ?? last.Started);
            bool isDue = state.IsRequested || now >= retryAt || isClockBehind || last.Status != RunStatus.Failed;
            return isDue ? Start(state, last.Tick, last.Attempt + 1, last.IsManual, now) : Idle(state, retryAt);
        }

        long? next = state.IsPaused ? null : plan.NextAfter(state.Cursor);
        if (next is not null && next.Value <= now) return StartOrSkip(state, next.Value, now);
        return state.IsRequested ? Start(state, Math.Max(now, state.Cursor + 1), attempt: 1, isManual: true, now) : Idle(state, next);
    }

    private ScheduleStep.Write StartOrSkip(ScheduleState state, long due, long now)
    {
        long missedUpTo = now - plan.Grace;
        if (due > missedUpTo || plan.Missed == MissedPolicy.All) return Start(state, due, attempt: 1, isManual: false, now);

        long? chosen = TickAfterMissed(state.Cursor, missedUpTo, now);
        long skippedUpTo = chosen is null ? missedUpTo : chosen.Value - 1;
        state = state with { Cursor = skippedUpTo, Skipped = state.Skipped + plan.Count(state.Cursor, skippedUpTo) };
        return chosen is { } tick ? Start(state, tick, attempt: 1, isManual: false, now) : Write(state);
    }

    /// <summary>The tick to run when ticks were missed; null if all of them are skipped.</summary>
    private long? TickAfterMissed(long cursor, long missedUpTo, long now)
    {
        // A tick that is still in time replaces the missed ones.
        long? inTime = plan.NextAfter(missedUpTo);
        if (inTime is not null && inTime.Value <= now) return inTime;
        return plan.Missed == MissedPolicy.Latest ? plan.Latest(cursor, missedUpTo) : null;
    }

    /// <summary>Any start satisfies an operator's request.</summary>
    private ScheduleStep.Write Start(ScheduleState state, long tick, int attempt, bool isManual, long now)
    {
        Invariant.Holds(attempt > 1 || tick > state.Cursor);
        RunState run = new(tick, attempt, isManual, runner, now, Ended: null, RunStatus.Running, Error: null);
        return Write(state with
        {
            Cursor = Math.Max(state.Cursor, tick),
            RetryAt = null,
            IsRequested = false,
            Runs = [run, .. state.Runs.Take(ScheduleState.MaxRuns - 1)],
        });
    }

    /// <summary>After a reset, or an update of the time zone's rules, the stored next tick is corrected first.</summary>
    private ScheduleStep Idle(ScheduleState state, long? until) =>
        state.Next == plan.NextAfter(state.Cursor) ? new ScheduleStep.Wait(until) : Write(state);

    private ScheduleStep.Write Write(ScheduleState state) =>
        new(ScheduleConflict.Acknowledge(state) with { Next = plan.NextAfter(state.Cursor) });
}
