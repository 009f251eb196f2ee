using System.Text.Json.Serialization;

namespace Tenure.Protocols.Schedules;

/// <summary>
/// Finds the ticks whose effects a database has lost. The record notes how far the job has committed in each database. A position
/// only moves forward, so one that is found behind that note has been restored. ADR 72 explains it.
/// </summary>
internal static class LostEffects
{
    /// <summary>Each rerun takes an entry of the <see cref="CommitHistory"/>, which must still show the gap for the last of them.</summary>
    public const int MaxTicks = 500;

    /// <summary>A job that commits in more databases is compared with those that it has used last.</summary>
    public const int MaxMarks = 4;

    /// <summary>Takes note of the positions that a run has found, and of its commits.</summary>
    public static ScheduleState AfterRun(ScheduleState state, RunState ended, TickSequence ticks)
    {
        IReadOnlyList<FoundPosition> positions = ended.Positions ?? [];
        bool foundNothing = positions.All(found => found.Tick == CommitHistory.NoTick);
        foreach (FoundPosition found in positions)
        {
            if (MarkAhead(state, found, acceptsOther: foundNothing) is { } mark) state = List(state, mark, found.Tick, ticks);

            // A repair moves back a position that a wrong clock has left.
            long proven = found.Tick <= state.Cursor ? found.Tick : CommitHistory.NoTick;
            if (found.IsCommitted && ended.Tick <= state.Cursor) proven = Math.Max(proven, ended.Tick);
            state = Raise(state, new CommitMark(found.Database, proven));

            // A run can fail or be interrupted after its commit. The list does not say which of several databases has lost a tick.
            if (state.Commits is [var only] && only.Database == found.Database) state = Without(state, found.Tick, proven);
        }

        return ended.Status == RunStatus.Succeeded ? Without(state, ended.Tick) : state;
    }

    /// <summary>Returns the mark that this position should have reached, or null. The state must be older than the position.</summary>
    /// <param name="state">The job's record.</param>
    /// <param name="found">The position.</param>
    /// <param name="acceptsOther">Whether the database may be from before the job's first commit, which gave it its number.</param>
    public static CommitMark? MarkAhead(ScheduleState state, FoundPosition found, bool acceptsOther)
    {
        CommitMark? mark = state.Commits?.FirstOrDefault(each => each.Database == found.Database);
        if (acceptsOther && state.Commits is [var only]) mark = only;
        return mark?.Tick > found.Tick ? mark : null;
    }

    /// <summary>Lists the ticks between the position and the mark as lost, unless the record no longer has that mark.</summary>
    /// <param name="state">The job's record.</param>
    /// <param name="mark">The result of <see cref="MarkAhead"/>.</param>
    /// <param name="position">The last tick that the database has.</param>
    /// <param name="ticks">The job's schedule; null if this machine cannot evaluate it.</param>
    public static ScheduleState List(ScheduleState state, CommitMark mark, long position, TickSequence? ticks)
    {
        if (state.Commits?.Contains(mark) != true) return state;
        HashSet<long> lost = [mark.Tick, .. state.Lost?.Ticks ?? []];
        lost.UnionWith(state.Runs.Where(run => run.Status == RunStatus.Succeeded).Select(run => run.Tick).Where(IsInGap));

        // Only the schedule shows the ticks whose runs the record has dropped or lost.
        long oldest = state.Runs.Where(run => !run.IsRerun).Min(run => (long?)run.Tick) ?? long.MaxValue;
        long droppedUpTo = state.Runs.Count < ScheduleState.MaxRuns ? position : Math.Min(oldest - 1, mark.Tick);
        long lostAfter = Math.Max(mark.UnrecordedAfter ?? mark.Tick, position);
        bool isSameSchedule = ticks is not null && (state.Change is null || ticks.Has(position));
        if (isSameSchedule && position >= 0) lost.UnionWith(Newest(ticks!, position, droppedUpTo).Where(tick => HasRun(state, tick)));
        if (isSameSchedule) lost.UnionWith(Newest(ticks!.Without(Pauses.Of(state)), lostAfter, mark.Tick));

        // No schedule shows requested runs, and where there was one, there may have been more.
        bool isUnknown = (droppedUpTo > position && (!isSameSchedule || position < 0))
            || (lostAfter < mark.Tick && !(isSameSchedule && ticks!.Has(mark.Tick)));
        bool isIncomplete = isUnknown || lost.Count > MaxTicks || state.Lost?.IsIncomplete == true;
        state = state with { Lost = new LostTicks([.. lost.Order().TakeLast(MaxTicks)], isIncomplete) };
        return Raise(WithMarks(state, state.Commits.Where(other => other != mark)), new CommitMark(mark.Database, position));

        bool IsInGap(long tick) => tick > position && tick <= mark.Tick;
    }

    /// <summary>Requests a rerun of the lost ticks, unless the record lists one that the operator has not seen.</summary>
    public static ScheduleState Request(ScheduleState state, IReadOnlyList<long> seen) =>
        state.Lost is { IsRequested: false } lost && !lost.Ticks.Except(seen).Any()
            ? state with { Lost = lost with { IsRequested = true } }
            : state;

    /// <summary>A record that has gone back with the database would otherwise owe these ticks again.</summary>
    public static ScheduleState Dismiss(ScheduleState state, IReadOnlyList<long> ticks) =>
        Without(state, ticks) with { Cursor = ticks.Append(state.Cursor).Max() };

    /// <summary>Turns the oldest requested tick into a rerun. A record has room for only a few.</summary>
    public static ScheduleState QueueNext(ScheduleState state, long now) =>
        state is { Reruns: null, Lost: { IsRequested: true, Ticks: [var oldest, ..] } }
            ? Without(RunRequests.RunAgain(state, oldest, now), oldest)
            : state;

    /// <summary>Returns the same state if it has the mark, or a later one for that database.</summary>
    public static ScheduleState Raise(ScheduleState state, CommitMark mark)
    {
        IReadOnlyList<CommitMark> marks = state.Commits ?? [];
        if (mark.Tick < 0 || marks.Any(other => other.Database == mark.Database && other.Tick >= mark.Tick)) return state;
        return WithMarks(state, marks.Where(other => other.Database != mark.Database).Prepend(mark));
    }

    public static ScheduleState Without(ScheduleState state, params IReadOnlyList<long> ticks)
    {
        if (state.Lost is not { } lost || !lost.Ticks.Intersect(ticks).Any()) return state;
        long[] others = [.. lost.Ticks.Except(ticks)];
        return state with { Lost = others.Length > 0 ? lost with { Ticks = others } : null };
    }

    private static ScheduleState WithMarks(ScheduleState state, IEnumerable<CommitMark> marks) =>
        state with { Commits = marks.Take(MaxMarks).ToArray() is [_, ..] kept ? kept : null };

    private static bool HasRun(ScheduleState state, long tick) =>
        FailedTicks.Find(state, tick) is null && state.SkippedRanges?.Any(range => range.First <= tick && tick <= range.Last) != true;

    /// <summary>One more than the record keeps shows that the list is incomplete.</summary>
    private static IEnumerable<long> Newest(TickSequence ticks, long after, long upTo) => ticks.NewestFirst(after, upTo).Take(MaxTicks + 1);
}

/// <summary>A job's position in one database.</summary>
/// <param name="Database">A random number from the job's first commit there. It outlasts a restore under another name.</param>
/// <param name="Tick">The last committed tick, or <see cref="CommitHistory.NoTick"/>.</param>
/// <param name="IsCommitted">Whether the run that has found the position has then committed its own tick.</param>
internal readonly record struct FoundPosition(int Database, long Tick, bool IsCommitted = false);

/// <summary>A position that a database is known to have reached.</summary>
internal sealed record CommitMark(int Database, long Tick)
{
    /// <summary>The cursor of a record that has gone back. It does not show what became of the ticks from there to the mark.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? UnrecordedAfter { get; init; }
}

/// <summary>Ticks that have run, and whose commits the database no longer has.</summary>
/// <param name="Ticks">The oldest is first.</param>
/// <param name="IsIncomplete">Whether further ticks may be lost.</param>
/// <param name="IsRequested">Whether an operator has asked to run them again.</param>
internal sealed record LostTicks(IReadOnlyList<long> Ticks, bool IsIncomplete, bool IsRequested = false);
