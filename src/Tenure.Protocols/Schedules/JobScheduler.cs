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

    /// <summary>The record as this candidate last saw it, also in an earlier leadership.</summary>
    public ScheduleState? Remembered { get; set; }

    /// <summary>Whether this candidate has found no record as a standby either, so that a missing one was not lost.</summary>
    public bool IsJobNew { get; init; }

    /// <summary>The record of a job that has none. Writing it needs no leadership.</summary>
    /// <param name="plan">This candidate's configuration.</param>
    /// <param name="remembered">The record as this candidate last saw it, if the store has lost it.</param>
    /// <param name="now">The wall clock.</param>
    public static ScheduleState Initial(SchedulePlan plan, ScheduleState? remembered, long now)
    {
        // A replica of a set reads the record at once. Any other may have stood by without ever seeing the one that was lost.
        long cursor = plan.Set is not null && remembered is null ? plan.SinceAt(now) : now;
        long? next = plan.NextAfter(cursor);
        ScheduleState state = new(
            plan.Expression, plan.TimeZone, Token: 0, cursor, next, Skipped: 0, RetryAt: null,
            IsPaused: remembered?.IsPaused == true, ResumedAt: null, IsRequested: false, Runs: [],
            remembered?.SucceededAt)
        {
            Set = plan.Set,
            HasFixedName = plan.HasFixedName,
            Name = plan.Name ?? remembered?.Name,
            NextDelay = next is null ? 0 : plan.JitterOf(next.Value),
            Uncounted = plan.Set is not null && remembered is null ? new UncountedSpan(After: 0, cursor) : null,
            PauseVersion = remembered is null ? 0 : remembered.PauseVersion,
            SharedPause = remembered?.SharedPause,
            Commits = remembered?.Commits,
            Lost = remembered?.Lost is { } lost ? lost with { IsRequested = false } : null,
            EarlyTicks = remembered?.EarlyTicks,
            CreatedAt = remembered is null ? cursor : remembered.CreatedAt,
        };
        if (remembered is null) return state;

        // Another replica may have started the remembered ticks, retries and requests, so none of them starts here.
        SkipReason reason = remembered.IsPaused ? SkipReason.Paused : SkipReason.RecordLost;
        ScheduleState listed = FailedTicks.Add(OwedTicks.ListUpTo(plan, remembered, now), FailedTicks.Open(remembered), plan.TicksOf);
        state = RangeRequests.Withdraw(state with { FailedRanges = listed.FailedRanges });
        return Skips.RangeOf(plan, remembered, now, reason) is { } range ? Skips.Add(state, range) : state;
    }

    /// <summary>Stores this candidate's schedule, and adds a job that was removed. It needs no leadership, and ends no run.</summary>
    public static ScheduleState Adopt(SchedulePlan plan, ScheduleState state, long now)
    {
        JobScheduler scheduler = new(plan, state.Token, runner: "");
        return scheduler.Write(scheduler.Adopt(state, now), now).State;
    }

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

        Remembered = stored ?? Remembered;

        // The result is also stored after a loss. If a successor has claimed the job, the run is no longer running.
        if (stored?.Last is { Status: RunStatus.Running } last && _ended?.IsSameRun(last) == true)
            return Write(Finish(stored, _ended), now);
        if (phase == LeadershipPhase.Lost) return new ScheduleStep.Stop();

        // This also finds a start whose response was lost. It runs during a stop too, because nobody else could run it.
        if (stored?.Token == token && stored.Last is { Status: RunStatus.Running } own) return new ScheduleStep.Run(own);
        if (phase == LeadershipPhase.Stopping) return new ScheduleStep.Stop();

        if (stored?.Token > token && stored.Token != _outlasted) return new ScheduleStep.Yield(stored.Token);

        // A replica of a set stores its schedule without the lease, but that of a permanent leader applies.
        bool isReplaced = stored is not null && ScheduleChange.IsNeeded(plan, stored);
        if (stored?.Token == token && isReplaced && plan.Set is not null) return new ScheduleStep.Stop();
        if (stored?.Token == token && !stored.IsRemoved && !isReplaced) return Advance(stored, now);

        // A set claims a job for each tick, so a routine claim shares its write with a start that is due.
        ScheduleStep.Write claim = Write(Claim(stored, now), now);
        bool isRoutine = plan.Set is not null && stored is { IsRemoved: false, Last: not { Status: RunStatus.Running } }
            && !ScheduleChange.IsNeeded(plan, stored);
        return isRoutine && Advance(claim.State, now) is ScheduleStep.Write merged ? merged : claim;
    }

    /// <summary>Reports the end of the run of a <see cref="ScheduleStep.Run"/>.</summary>
    /// <remarks>The caller sets <see cref="RunState.IsStopped"/> if a planned stop has begun.</remarks>
    public RunState Ended(RunState started, RunStatus status, string? error, long now)
    {
        Invariant.Holds(status != RunStatus.Running);
        return _ended = WithStatus(started, status) with { Ended = now, Error = error, AliveAt = null };
    }

    /// <summary>
    /// Reports that one lease duration has passed since a <see cref="ScheduleStep.Yield"/>. If this candidate still leads,
    /// the token is from before a restore or a move to another service, and must not block the job.
    /// </summary>
    public void Outlasted(long higher) => _outlasted = higher;

    /// <summary>Whether a planned stop of this run would use no attempt.</summary>
    public bool HasFreeStop(RunState run) => plan.Attempts > 1 && run.Stops < RunState.MaxStops;

    /// <inheritdoc cref="Retries.At"/>
    public long? RetryAt(ScheduleState state, RunState ended) => Retries.At(plan, state, ended);

    /// <summary>Whether a run's tick would start again if the run ended now. Any thread may ask.</summary>
    public bool WouldRetry(ScheduleState state, RunState running, RunStatus status, long now) =>
        RetryAt(state, WithStatus(running, status) with { Ended = now }) is not null;

    /// <summary>The write changes the record's version, so no write of a former leader can follow it.</summary>
    private ScheduleState Claim(ScheduleState? stored, long now)
    {
        ScheduleState state = stored ?? Initial(plan, Remembered, now);
        if (stored is null && Remembered is null && IsJobNew) state = ScheduleChange.ListBeforeCreation(plan, state);
        if (state.Last is { Status: RunStatus.Running } abandoned)
            state = Finish(state, WithStatus(abandoned, RunStatus.Interrupted));
        state = FailedTicks.Recover(plan, Adopt(state, now));
        return state with { Token = token, HasFixedName = plan.HasFixedName, IsAtomic = plan.IsAtomic, IgnoresTick = plan.IgnoresTick };
    }

    private ScheduleState Adopt(ScheduleState state, long now)
    {
        RivalState? rival = ScheduleConflict.Differs(plan, state) ? null : state.Rival;
        if (state.IsRemoved) state = SkipAbsence(state, now);
        if (ScheduleChange.IsNeeded(plan, state)) state = ScheduleChange.Apply(plan, state, now);
        state = state with { IsRemoved = false, RemovedAt = null, RetainedSince = null, IsForgotten = false };
        return state with { Set = plan.Set ?? state.Set, Name = state.Name ?? plan.Name, Rival = rival };
    }

    /// <summary>An absence in which no tick was missed keeps the ticks that were waiting before it.</summary>
    private ScheduleState SkipAbsence(ScheduleState state, long now)
    {
        long upTo = DueUpTo(state, plan.SinceAt(now) - plan.Grace);
        bool hasMissed = plan.TicksOf(state).NextAfter(Math.Max(state.Cursor, state.RemovedAt ?? 0)) <= upTo;
        if (!hasMissed) return state;

        // A tenant that has left was owed the ticks until then. An operator who removes a job gives them up.
        if (!state.IsForgotten) state = OwedTicks.ListUpTo(plan, state, Math.Min(upTo, state.RemovedAt ?? 0));
        return Skips.UpTo(plan, state, upTo, SkipReason.Removed);
    }

    private RunState WithStatus(RunState run, RunStatus status) =>
        run with { Status = status, IsStopped = run.IsStopped && status == RunStatus.Interrupted && HasFreeStop(run) };

    private ScheduleState Finish(ScheduleState state, RunState ended)
    {
        // The runner may not have seen the operator's request.
        if (state.Last!.IsCancelled) ended = ended with { IsCancelled = true };
        if (ended.Status == RunStatus.Succeeded && !state.IsBackfill(ended))
            state = state with { SucceededAt = ended.Ended };
        if (plan.IsAtomic) state = RangeRequests.WithoutServedPause(plan, state, ended);
        if (ended.Positions is [var first, ..]) state = OwedTicks.ListBeforeCreation(plan, state, first.Tick);
        state = LostEffects.AfterRun(state, ended, plan.TicksOf(state)).WithLast(ended with { Positions = null });
        if (RetryAt(state, ended) is not { } retryAt) return FailedTicks.Settle(plan, state, ended);
        if (!ended.IsRerun) return state with { RetryAt = retryAt };

        RerunState retry = new(ended.Tick, ended.Attempt + 1, ended.StopsAfter, ended.EndedBy ?? ended.Started, retryAt);
        return state with { Reruns = [retry, .. (state.Reruns ?? []).Take(RunRequests.MaxReruns)] };
    }

    private ScheduleStep Advance(ScheduleState state, long now)
    {
        ScheduleState resumed = Pauses.Pass(plan, state, now);
        if (!ReferenceEquals(resumed, state)) return Write(resumed, now);
        if (state is { RetryAt: { } retryAt, Last: { } last }) return Retry(state, last, retryAt, now);
        ScheduleState queued = LostEffects.QueueNext(state, now);
        if (!ReferenceEquals(queued, state)) return Write(queued, now);

        long? due = DueTick(state, now);
        if (due is not null && RunDuring(state, StartOf(state, due.Value), now) is { Ended: { } ended })
            return Write(Skips.UpTo(plan, state, DueUpTo(state, ended - 1), SkipReason.StillRunning), now);

        // Reruns and planned ticks take turns, so that neither can starve the other.
        bool isTicksTurn = due is not null && state.Last is { IsRerun: true };
        RerunState? rerun = state.OpenReruns.FirstOrDefault(waiting => waiting.IsDue(now)) ?? RangeRequests.Next(state, now);
        if (!isTicksTurn && rerun is not null) return StartRerun(state, rerun, now);
        if (due is not null) return StartOrSkip(state, due.Value, now);
        if (!state.IsRequested) return Idle(state, now);

        // Only those of a pause can lie between the cursor and a requested run.
        long tick = Math.Max(now, state.Cursor + 1);
        return Start(Skips.UpTo(plan, state, tick - 1, SkipReason.Paused), NewRun(tick, now) with { IsManual = true });
    }

    private ScheduleStep Retry(ScheduleState state, RunState last, long retryAt, long now)
    {
        if (state.IsRetryPaused) return Idle(state, now);
        if (!state.IsRequested && Retries.IsDropped(plan, state, now))
            return Write(RepeatedEffects.Mark(plan, FailedTicks.Settle(plan, state, last) with { RetryAt = null }), now);

        // A clock that is behind the one of the last attempt must not lengthen the delay.
        bool isClockBehind = now < (last.Ended ?? last.Started);

        // Reruns wait behind the retry, and whoever has asked for them has probably ended the outage.
        bool isAwaited = state.IsRequested || (Retries.WaitsOutOutage(plan, last) && (state.Reruns is not null || state.HasOpenRange));
        bool isDue = isAwaited || now >= retryAt || isClockBehind || last.Status != RunStatus.Failed;
        if (!isDue) return Idle(state, now);
        RunState run = NewRun(last.Tick, now);
        return Start(state, run with { Attempt = last.Attempt + 1, IsManual = last.IsManual, Stops = last.StopsAfter });
    }

    /// <summary>
    /// A request starts a tick that waits for its jitter or for the end of a pause, because a run of its own would move the
    /// cursor past that tick.
    /// </summary>
    private long? DueTick(ScheduleState state, long now)
    {
        if (plan.RunnableTicksOf(state).NextAfter(state.Cursor) is not { } next || next > now) return null;
        return state.IsRequested || (!state.IsPaused && StartOf(state, next) <= now) ? next : null;
    }

    /// <summary>The run for which a start at this instant is skipped, if any.</summary>
    private RunState? RunDuring(ScheduleState state, long instant, long now) => plan.SkipWhileRunning
        ? state.Runs.FirstOrDefault(run => run.Started < instant && instant < run.Ended && run.Ended <= now)
        : null;

    private ScheduleStep.Write StartOrSkip(ScheduleState state, long due, long now)
    {
        if (OwedTicks.TrySkipServed(plan, state, due) is { } served) return Write(served, now);
        long missedUpTo = DueUpTo(state, now - plan.Grace);
        ScheduleState limited = OwedTicks.LimitCatchUp(plan, state, missedUpTo, oldUpTo: now - OwedTicks.CatchUpTime);
        if (!ReferenceEquals(limited, state)) return Advance(limited, now) as ScheduleStep.Write ?? Write(limited, now);
        if (due > missedUpTo || plan.Missed is MissedPolicy.All or MissedPolicy.Recent) return Start(state, NewRun(due, now));

        long? chosen = TickAfterMissed(state, missedUpTo, now);
        long skippedUpTo = chosen is null ? missedUpTo : chosen.Value - 1;
        state = Skips.UpTo(plan, OwedTicks.ListUpTo(plan, state, skippedUpTo), skippedUpTo, SkipReason.Missed);
        return chosen is { } tick ? Start(state, NewRun(tick, now)) : Write(state, now);
    }

    /// <summary>The tick to run when ticks were missed; null if all of them are skipped.</summary>
    private long? TickAfterMissed(ScheduleState state, long missedUpTo, long now)
    {
        // A tick that is still in time replaces the missed ones.
        TickSequence ticks = plan.RunnableTicksOf(state);
        long? inTime = ticks.NextAfter(missedUpTo);
        if (inTime is not null && inTime.Value <= now) return inTime;
        return plan.Missed == MissedPolicy.Latest ? ticks.Latest(state.Cursor, missedUpTo) : null;
    }

    /// <summary>
    /// The instant up to which all ticks should have started at the given one, in spite of their jitter.
    /// </summary>
    private long DueUpTo(ScheduleState state, long instant)
    {
        TickSequence ticks = plan.RunnableTicksOf(state);
        if (ticks.NextAfter(state.Cursor) is not { } first || first > instant) return instant;
        if (StartOf(state, first) > instant) return first - 1;
        long latest = ticks.Latest(state.Cursor, instant);
        return StartOf(state, latest) > instant ? latest - 1 : instant;
    }

    /// <summary>
    /// A stored delay never shrinks, so that replicas with different jitters agree on the next start.
    /// </summary>
    private long StartOf(ScheduleState state, long tick)
    {
        // The jitter of a schedule that was replaced during its run could reach beyond many ticks of the new one.
        long jitter = ScheduleChange.IsNeeded(plan, state) ? 0 : plan.JitterOf(tick);
        return tick + Math.Max(jitter, tick == state.Next ? state.NextDelay : 0);
    }

    private RunState NewRun(long tick, long now)
    {
        RunState run = new(tick, Attempt: 1, IsManual: false, runner, now, Ended: null, RunStatus.Running, Error: null);
        if (plan.NeedsHeartbeat) run = run with { AliveAt = now };
        return plan is { SkipWhileRunning: true, Timeout: { } timeout }
            ? run with { SkipsUntil = Math.Min(now + timeout, ScheduleFormat.MaxInstant) }
            : run;
    }

    /// <summary>Any start but that of a rerun satisfies an operator's request for a run.</summary>
    private ScheduleStep.Write Start(ScheduleState state, RunState run)
    {
        Invariant.Holds(run.Attempt > 1 || run.Tick > state.Cursor);
        ScheduleState? skipped = EarlyTicks.TrySkip(state, run) ?? OwedTicks.TrySkipRepetition(plan, state, run)
            ?? RepeatedEffects.TryHoldBack(plan, state, run);
        if (skipped is not null) return Write(skipped, run.Started);
        state = EarlyTicks.Prune(state, run.Started);
        state = state with { Cursor = Math.Max(state.Cursor, run.Tick), RetryAt = null, IsRequested = false };
        if (!run.IsManual && state.Change is { } change) state = state with { Change = change with { Expected = null } };
        return Write(WithRun(state, run), run.Started);
    }

    private ScheduleStep.Write StartRerun(ScheduleState state, RerunState rerun, long now)
    {
        state = RangeRequests.Take(RunRequests.WithoutRerun(state, rerun.Tick), rerun.Tick, plan.TicksOf);

        // Another run may have served its period since the request.
        if (Retries.IsDropped(plan, rerun, now) || FailedTicks.Find(state, rerun.Tick) is { NeedsConsent: true })
            return Write(FailedTicks.Add(state, [rerun.Tick], plan.TicksOf), now);

        RunState run = NewRun(rerun.Tick, now) with
        {
            Attempt = rerun.Attempt,
            Stops = rerun.Stops,
            IsManual = true,
            IsRerun = true,
        };

        // Only its start distinguishes it from earlier runs of its tick, and a test's clock may not have moved.
        while (state.Runs.Any(run.IsSameRun)) run = run with { Started = run.Started + 1 };
        return Write(WithRun(state, run), now);
    }

    private ScheduleState WithRun(ScheduleState state, RunState run)
    {
        if (plan.IsCrashPlanned && HasFreeStop(run)) run = run with { IsStopped = true };
        return state with { Runs = [run, .. state.Runs.Take(ScheduleState.MaxRuns - 1)] };
    }

    /// <summary>
    /// After a reset, or a change of the jitter or the zone's rules, the next start is corrected first. A report is
    /// acknowledged, or its replica would replace the schedule.
    /// </summary>
    private ScheduleStep Idle(ScheduleState state, long now) =>
        WithNext(Acknowledge(state)) == state ? new ScheduleStep.Wait(state.NextStart) : Write(state, now);

    private ScheduleStep.Write Write(ScheduleState state, long now) =>
        new(WithNext(Acknowledge(ScheduleChange.Complete(state, now))));

    /// <summary>A leader that only ends its run after its schedule was replaced does not speak for the stored one.</summary>
    private ScheduleState Acknowledge(ScheduleState state) =>
        ScheduleConflict.Differs(plan, state) ? state : ScheduleConflict.Acknowledge(state);

    private ScheduleState WithNext(ScheduleState state)
    {
        long? next = plan.TicksOf(state).NextAfter(state.Cursor);
        return state with { Next = next, NextDelay = next is { } tick ? StartOf(state, tick) - tick : 0 };
    }
}
