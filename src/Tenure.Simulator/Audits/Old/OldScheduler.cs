using Tenure.Simulator.Clocks;

namespace Tenure.Simulator.Audits;

/// <summary>A stand-in for what a leader of 8227fb2 writes. It must not follow the library's later changes.</summary>
internal sealed class OldScheduler(MinuteSchedule schedule, JobPolicy policy, string runner)
{
    private static readonly long Origin = SimulatedTime.Origin.ToUnixTimeMilliseconds();
    private static readonly long Grace = (long)JobPolicy.Grace.TotalMilliseconds;

    public MinuteSchedule Schedule => schedule;

    public static OldRecord Acknowledge(OldRecord state) =>
        state.Rival is { IsAcknowledged: false } rival ? state with { Rival = rival with { IsAcknowledged = true } } : state;

    public long OwnTickAfter(long instant) => After(schedule, instant);

    public bool Differs(OldRecord state) => state.Expression != schedule.Expression;

    public OldRecord Create(long now) => new(
        schedule.Expression, "UTC", Token: 0, Cursor: now, OwnTickAfter(now), Skipped: 0, RetryAt: null, IsPaused: false,
        ResumedAt: null, IsRequested: false, Runs: [], Set: AuditScenario.Set);

    /// <summary>When a leader with the stored schedule has something to write.</summary>
    public long? DueAt(OldRecord state, long now)
    {
        if (state.IsRemoved || state.IsRunning || Advance(state, now) is not null) return now;
        return state.IsPaused && state is not { RetryAt: not null, Last.IsManual: true } ? null : state.RetryAt ?? state.Next;
    }

    public OldRecord Claim(OldRecord state, long token, long now)
    {
        if (Differs(state)) state = state with { Rival = null };
        if (state.IsRunning) state = Settle(state, state.Last! with { Status = OldStatus.Interrupted });
        if (state.IsRemoved) state = SkipUpTo(state, now - Grace, OldReason.Removed);
        if (Differs(state)) state = ChangeSchedule(state, now);
        return Complete(state with { Token = token, IsRemoved = false }, now);
    }

    public OldRecord Finish(OldRecord state, OldRun ended, long now) => Complete(Settle(state, ended), now);

    /// <summary>Returns the next write, or null if nothing is due.</summary>
    public OldRecord? Advance(OldRecord state, long now) => Step(state, now) is { } next ? Complete(next, now) : null;

    private static long After(MinuteSchedule ticks, long instant) =>
        Origin + (long)ticks.After(TimeSpan.FromMilliseconds(instant - Origin)).TotalMilliseconds;

    private static long StoredTickAfter(OldRecord state, long instant) =>
        state.Backlog?.Ticks.Where(tick => tick > instant).Min(tick => (long?)tick)
        ?? After(MinuteSchedule.Parse(state.Expression), Math.Max(instant, state.Backlog?.Until ?? 0));

    private static IEnumerable<long> Waiting(OldRecord state, long upTo)
    {
        for (long tick = StoredTickAfter(state, state.Cursor); tick <= upTo; tick = StoredTickAfter(state, tick)) yield return tick;
    }

    private static OldRecord SkipUpTo(OldRecord state, long upTo, OldReason reason) =>
        Skip(state, [.. Waiting(state, upTo)], reason) with { Cursor = Math.Max(state.Cursor, upTo) };

    private static OldRecord Skip(OldRecord state, long[] ticks, OldReason reason)
    {
        if (ticks.Length == 0) return state;
        OldSkip range = new(reason, ticks[0], ticks[^1], ticks.Length);
        state = state with { SkippedRanges = [range, .. (state.SkippedRanges ?? []).Take(OldRecord.MaxRanges - 1)] };
        if (reason == OldReason.Missed) return state with { Skipped = state.Skipped + ticks.Length };
        Dictionary<OldReason, long> counts = new(state.SkipCounts ?? []);
        counts[reason] = counts.GetValueOrDefault(reason) + ticks.Length;
        return state with { SkipCounts = counts };
    }

    private static OldRecord EndPause(OldRecord state, long now) =>
        state.ResumedAt is { } resumed ? SkipUpTo(state, Math.Min(resumed, now), OldReason.Paused) with { ResumedAt = null } : state;

    /// <summary>Each write of a leader ends with this, also if the stored schedule is no longer its own.</summary>
    private static OldRecord Complete(OldRecord state, long now)
    {
        if (state.Backlog is { } backlog && !backlog.Ticks.Any(tick => tick > state.Cursor))
            state = state with { Cursor = Math.Max(state.Cursor, Math.Min(backlog.Until, now)), Backlog = null };
        return Acknowledge(state) with { Next = StoredTickAfter(state, state.Cursor) };
    }

    private OldRecord ChangeSchedule(OldRecord state, long now)
    {
        state = EndPause(state, now);
        if (state.IsPaused) state = SkipUpTo(state, now, OldReason.Paused);
        long[] shared = [.. Waiting(state, now).Where(tick => OwnTickAfter(tick - 1) == tick)];
        return Skip(state, [.. Waiting(state, now).Except(shared)], OldReason.ScheduleChanged) with
        {
            Expression = schedule.Expression,
            Cursor = Math.Max(state.Cursor, shared.Length > 0 ? shared[0] - 1 : now),
            Backlog = shared.Length > 0 ? new(shared, now) : null,
        };
    }

    private OldRecord Settle(OldRecord state, OldRun ended)
    {
        ended = ended with { IsStopped = ended is { IsStopped: true, Status: OldStatus.Interrupted } && policy.Attempts > 1 };
        state = state with { Runs = [ended, .. state.Runs.Skip(1)] };
        if (ended.Status == OldStatus.Succeeded) return state with { SucceededAt = ended.Ended };

        int used = ended.Attempt - ended.Stops - (ended.IsStopped ? 1 : 0);
        if (used >= policy.Attempts) return state with { FailedTicks = [ended.Tick, .. state.FailedTicks ?? []] };
        bool hasFailed = ended.Status == OldStatus.Failed;
        return state with { RetryAt = hasFailed ? ended.Ended + (long)policy.DelayAfter(used).TotalMilliseconds : ended.Started };
    }

    private OldRecord? Step(OldRecord state, long now)
    {
        if (state.ResumedAt is not null) return EndPause(state, now);
        if (state is { RetryAt: { } retryAt, Last: { } last })
        {
            bool isDue = state.IsRequested || ((!state.IsPaused || last.IsManual) && now >= retryAt);
            int stops = last.Stops + (last.IsStopped ? 1 : 0);
            OldRun retry = NewRun(last.Tick, now) with { Attempt = last.Attempt + 1, IsManual = last.IsManual, Stops = stops };
            return isDue ? Start(state, retry) : null;
        }

        if (!state.IsPaused && Waiting(state, now).ToArray() is [_, ..] due) return StartOrSkip(state, due, now);
        if (!state.IsRequested) return null;
        long tick = Math.Max(now, state.Cursor + 1);
        return Start(SkipUpTo(state, tick - 1, OldReason.Paused), NewRun(tick, now) with { IsManual = true });
    }

    private OldRecord StartOrSkip(OldRecord state, long[] due, long now)
    {
        long? inTime = due.Where(tick => tick > now - Grace).Min(tick => (long?)tick);
        long? chosen = policy.Missed switch
        {
            MissedTicks.All => due[0],
            MissedTicks.Latest => inTime ?? due[^1],
            _ => inTime,
        };
        state = SkipUpTo(state, (chosen - 1) ?? (now - Grace), OldReason.Missed);
        return chosen is { } start ? Start(state, NewRun(start, now)) : state;
    }

    private OldRun NewRun(long tick, long now) =>
        new(tick, Attempt: 1, IsManual: false, runner, now, Ended: null, OldStatus.Running, Error: null);

    private static OldRecord Start(OldRecord state, OldRun run) => state with
    {
        Cursor = Math.Max(state.Cursor, run.Tick),
        RetryAt = null,
        IsRequested = false,
        Runs = [run, .. state.Runs.Take(OldRecord.MaxRuns - 1)],
    };
}
