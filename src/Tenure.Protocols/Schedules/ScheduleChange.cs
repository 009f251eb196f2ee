using System.Text.Json.Serialization;

namespace Tenure.Protocols.Schedules;

/// <summary>
/// The rule for a replica that stores another schedule. Of the ticks that still wait, those that both schedules have remain, and
/// the others are skipped. The new schedule's own ticks count from when the application gave it.
/// </summary>
internal static class ScheduleChange
{
    /// <summary>The expression of a job that waits for a schedule which it can use. No version can evaluate it.</summary>
    public const string NoSchedule = "(none)";

    /// <summary>A replica that has kept a schedule restores it within this time after the other one's last replica is gone.</summary>
    private const long RollbackTime = 2 * ScheduleConflict.ReportInterval;

    /// <summary>Within this time after a report, all replicas may have been down, and that schedule may have been the last one.</summary>
    private const long RestartTime = 15 * TimeSpan.MillisecondsPerMinute;

    public static bool IsNeeded(SchedulePlan plan, ScheduleState state) => !Has(plan, state.Expression, state.TimeZone);

    public static ScheduleState Apply(SchedulePlan plan, ScheduleState state, long now)
    {
        if (StartOfWait(plan, state, now) is { } cursor)
            return state with { Expression = plan.Expression, TimeZone = plan.TimeZone, Cursor = cursor };
        long? droppedBefore = state.DroppedTick;
        TickSequence former = plan.TicksOf(state);
        TickSequence own = new(plan.NextAfter);
        (long wantedSince, long since) = StartOf(plan, state, now);

        // What is too old to run is listed as a range of the former schedule, however long the job was away.
        if (plan.Missed != MissedPolicy.All)
            state = OwedTicks.LimitCatchUp(plan, state, missedUpTo: Math.Min(since, now - plan.Grace), now - OwedTicks.CatchUpTime);
        state = RepeatedEffects.MarkBeforeChange(plan, state);
        since = Math.Max(since, Math.Min(state.Cursor, now));
        long[] waited = [.. former.Between(state.Cursor, now).Where(tick => !own.Has(tick))];
        long[] displaced = [.. own.Between(Math.Max(state.Cursor, wantedSince), since).Where(tick => !former.Has(tick))];
        long[] ofRival = [.. TicksOfRival(plan, state, now).Where(tick => !former.Has(tick) && !(own.Has(tick) && tick > wantedSince))];
        long[] skipped = [.. waited, .. displaced, .. ofRival];
        long[] shared = [.. former.SharedWith(own, state.Cursor, since).Take(Backlog.MaxTicks + 1)];
        long[] owed = [.. skipped.Where(tick => tick != state.Change?.Repeats?.Later)];
        PeriodShift shift = new(plan, state, since, now, lastKept: shared.Length > 0 ? shared[^1] : null, owed);
        long[] undone = [.. waited.Intersect(owed).Where(tick => tick <= since && !Pauses.Of(state).Any(pause => pause.Contains(tick)))];

        // The last change may have left a period to a tick that this one takes away before it has come.
        long? replaced = state.Next > now && state.Change is { Expected: not null } earlier ? earlier.Replaced : null;
        if (replaced is { } left && !shift.HasTickInPeriodOf(left)) (undone, replaced) = ([left], null);
        else if (undone is [.., var last] && shift.Replaces(last)) (undone, replaced) = (undone[..^1], last);

        if (shift.Withdrawn is { } withdrawn)
        {
            state = Skips.Withdraw(state, state.SkippedRanges?.FirstOrDefault(skip => skip.First == withdrawn && skip.Count == 1));
            state = FailedTicks.Change(state, new(withdrawn, withdrawn), plan.TicksOf, _ => null);
        }

        if (plan.OwesTicks) state = FailedTicks.Add(state, undone, plan.TicksOf);
        state = new[] { waited, displaced, ofRival }.Aggregate(state, Skip);
        if (shift.Dropped is { } dropped) state = Skip(state, [dropped]);

        // An operator can run a skipped tick only when the cursor has passed it. That includes those of the change before.
        long until = skipped.Append(since).Append(Math.Min(state.Backlog?.Until ?? 0, now)).Max();
        long[] kept = [.. shared, .. own.Between(since, until).Take(Backlog.MaxTicks + 1)];
        long from = kept.Length > 0 ? kept[0] - 1 : until;
        state = state with
        {
            Expression = plan.Expression,
            TimeZone = plan.TimeZone,
            Cursor = Math.Max(state.Cursor, from),
            // If they are too many to store, the new schedule counts from the first of them, so that none is lost.
            Backlog = kept.Length is > 0 and <= Backlog.MaxTicks ? new Backlog(kept, until) : null,
            RetryAt = Retries.BeforeNextTick(plan, state, now),
            NextDelay = state.Next > now ? 0 : state.NextDelay,
            Uncounted = wantedSince > state.Cursor ? new UncountedSpan(state.Cursor, wantedSince) : null,
            Change = new LastChange(state.Expression, state.TimeZone, shift.Repetition, shift.Expected) { Replaced = replaced },
        };

        // An earlier change has listed its own dropped tick, and an operator may have dismissed that.
        return plan.IsAtomic && state.DroppedTick is { } tick && tick != droppedBefore
            ? FailedTicks.Add(state, [tick], plan.TicksOf)
            : state;
    }

    /// <summary>
    /// For a replica that got the stored schedule before the one that has stored it, as during an outage. The cursor has passed its
    /// first ticks, so they can only be listed. Returns the same state if there are none.
    /// </summary>
    public static ScheduleState ListUncounted(SchedulePlan plan, ScheduleState state)
    {
        if (state.Uncounted is not { } span || plan.Since is not { } given || given >= span.UpTo) return state;
        long since = Math.Max(span.After, given);
        IEnumerable<long> ticks = new TickSequence(plan.NextAfter).Between(since, span.UpTo);
        if (state.Change is { } last && plan.TicksOf(last.FormerExpression, last.FormerTimeZone) is { } former)
            ticks = ticks.Where(tick => !former.Has(tick));

        // One of them may already stand for a dropped period.
        ScheduleState listed = Skip(state, ticks.Where(tick => state.SkippedRanges?.Any(range => range.Last == tick) != true));
        return ReferenceEquals(listed, state) ? state : listed with { Uncounted = span with { UpTo = since } };
    }

    /// <summary>
    /// For a new record: lists the ticks that came while its replica waited for the lease. Each first campaign passes some of a
    /// frequent job, so those do not count if the next one is still in time for them.
    /// </summary>
    public static ScheduleState ListBeforeCreation(SchedulePlan plan, ScheduleState created)
    {
        long[] ticks = [.. new TickSequence(plan.NextAfter).Between(plan.SinceAt(created.Cursor), created.Cursor)];
        return ticks.Length == 0 || created.Next - ticks[0] <= plan.Grace ? created : Skip(created, ticks);
    }

    /// <summary>Drops a backlog in which no tick is left.</summary>
    public static ScheduleState Complete(ScheduleState state, long now) =>
        state.Backlog is { } backlog && backlog.NextAfter(state.Cursor) is null
            ? state with { Cursor = Math.Max(state.Cursor, Math.Min(backlog.Until, now)), Backlog = null }
            : state;

    /// <summary>
    /// A job waits if it has had no schedule, or this machine cannot evaluate that. The new schedule's ticks of the wait are then missed
    /// ones. Returns from when they count, or null if the job has not waited.
    /// </summary>
    private static long? StartOfWait(SchedulePlan plan, ScheduleState state, long now)
    {
        if (state.Expression == NoSchedule) return state.Cursor;
        if (plan.TicksOf(state.Expression, state.TimeZone) is not null || state.Next is not { } awaited) return null;
        if (state.Expression == plan.Expression && plan.NextAfter(state.Cursor) == awaited) return state.Cursor;

        // A tick that is closer to the last one than to the awaited one would repeat that period.
        long since = state.Cursor + ((awaited - state.Cursor) / 2);
        return awaited <= now && plan.NextAfter(since) <= now ? since : null;
    }

    private static bool Has(SchedulePlan plan, string expression, string timeZone) =>
        expression == plan.Expression && timeZone == plan.TimeZone;

    /// <summary>
    /// Returns since when a replica may have had this schedule, and since when its ticks run. They differ after a conflict: the
    /// other schedule has rightly applied, but its replica may have been gone since the report before the last one.
    /// </summary>
    private static (long Wanted, long Runs) StartOf(SchedulePlan plan, ScheduleState state, long now)
    {
        long since = plan.SinceAt(now);
        bool returns = state.Change is { } last && Has(plan, last.FormerExpression, last.FormerTimeZone);
        long wanted = returns ? Math.Min(since, now - RollbackTime) : since;
        if (state.Rival is { } report && Has(plan, report.Expression, report.TimeZone))
        {
            // Each rolling deployment leaves an acknowledged report behind, which says nothing about the months that follow.
            if (!report.IsAcknowledged || now - report.At < RestartTime) wanted = Math.Min(wanted, report.Since ?? report.At);
            if (ScheduleConflict.IsRecent(report.At, now)) since = wanted;
            since = Math.Clamp(report.At - ScheduleConflict.ReportInterval, since, now);
        }

        // The schedule of a permanent leader applies for as long as it leads, whatever its standby has had.
        return (wanted, plan.Set is null ? Math.Max(since, now - RollbackTime) : since);
    }

    /// <summary>A third schedule ends the report of a replica that was about to restore its own, and would have run these ticks.</summary>
    private static IEnumerable<long> TicksOfRival(SchedulePlan plan, ScheduleState state, long now)
    {
        if (ScheduleConflict.RivalOf(state, now) is not { } report || Has(plan, report.Expression, report.TimeZone)) return [];
        if (plan.TicksOf(report.Expression, report.TimeZone) is not { } ticks) return [];
        long lastResponse = report.IsAcknowledged ? report.At : report.At - ScheduleConflict.ReportInterval;
        return ticks.Between(Math.Max(state.Cursor, lastResponse), now);
    }

    /// <summary>Lists ticks as skipped, without moving the cursor. Those in a pause have that as their reason.</summary>
    private static ScheduleState Skip(ScheduleState state, IEnumerable<long> ticks)
    {
        IReadOnlyList<PauseSpan> pauses = Pauses.Of(state);
        List<SkippedRange> ranges = [];
        foreach (long tick in ticks)
        {
            // A period's second tick would not have run without the pause either.
            bool isPaused = pauses.Any(pause => pause.Contains(tick)) && tick != state.Change?.Repeats?.Later;
            SkipReason reason = isPaused ? SkipReason.Paused : SkipReason.ScheduleChanged;
            if (ranges is [.., var last] && last.Reason == reason) ranges[^1] = last with { Last = tick, Count = last.Count + 1 };
            else ranges.Add(new SkippedRange(reason, tick, tick, Count: 1));
        }

        // A schedule that returns can bring back a tick that is already listed.
        return ranges.Except(state.SkippedRanges ?? []).Aggregate(state, Skips.Add);
    }
}

/// <summary>A time in which the ticks of the stored schedule have no outcome. It excludes its start.</summary>
internal sealed record UncountedSpan(long After, long UpTo);

/// <summary>What the record keeps about the last change of its schedule.</summary>
/// <param name="FormerExpression">The schedule before it.</param>
/// <param name="FormerTimeZone">The id of that schedule's time zone.</param>
/// <param name="Repeats">Null unless the change has given one period two ticks.</param>
/// <param name="Expected">Null once a planned tick has started.</param>
internal sealed record LastChange(string FormerExpression, string FormerTimeZone, RepeatedPeriod? Repeats, ExpectedTicks? Expected)
{
    /// <summary>A skipped tick that is not listed, because the new schedule's first one is in its period.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? Replaced { get; init; }
}

/// <summary>The rhythm from before a series of changes. Each of them is compared with it, and not with a schedule that never ran.</summary>
/// <param name="Last">Its last tick; null if it had none.</param>
/// <param name="Next">The tick that it would have had next.</param>
/// <param name="TimeZone">The id of their time zone.</param>
/// <param name="IsLastDropped">Whether the last tick is skipped, and its period has no other.</param>
/// <param name="WasLastOwed">Whether that tick has really come, so that its skip is never taken back.</param>
internal sealed record ExpectedTicks(long? Last, long Next, string TimeZone, bool IsLastDropped, bool WasLastOwed = false);

/// <summary>The last tick of the former schedule and the first of the new one, which fall into the same period.</summary>
internal sealed record RepeatedPeriod(long Earlier, long Later);

/// <summary>The ticks that were waiting when the schedule changed, and that remain.</summary>
/// <param name="Ticks">The job's only ticks up to <paramref name="Until"/>.</param>
/// <param name="Until">When the schedule changed.</param>
internal sealed record Backlog(IReadOnlyList<long> Ticks, long Until)
{
    public const int MaxTicks = 500;

    public long? NextAfter(long after) => Ticks.Where(tick => tick > after).Min(tick => (long?)tick);
}
