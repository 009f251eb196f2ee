using Tenure.Protocols.Schedules;
using Tenure.Simulator.Records;
using static Tenure.Simulator.Schedules.ScheduleScenario;

namespace Tenure.Simulator.Schedules;

/// <summary>Checks that each planned tick starts, or is skipped with a true reason, a count and a log line.</summary>
internal sealed class SkipChecker(RecordWorld world, ScheduleScenario job)
{
    /// <summary>How many ranges of skips the manual promises in the record.</summary>
    private const int ListedRanges = 10;

    /// <summary>The response to a write, and several slow turns.</summary>
    private static readonly TimeSpan LogTime = TimeSpan.FromSeconds(1);

    private readonly HashSet<SkipLine> _stored = [];
    private readonly HashSet<SkipLine> _logged = [];

    /// <summary>The skips that the present leadership must log, also if the response to their write was lost.</summary>
    private readonly List<SkipLine> _owed = [];

    /// <summary>The write after which each of them was first due in the log.</summary>
    private readonly Dictionary<SkipLine, ScheduleWrite> _dueSince = [];

    public void Logged(SkipLine line)
    {
        if (!_stored.Contains(line)) world.Report("skip-log", $"{line} is logged, but was not stored");
        _logged.Add(line);
    }

    /// <summary>The record has lost its skips, so nobody can find them there.</summary>
    public void Forget() => _owed.Clear();

    /// <summary>A replica that remembers a lost record accounts for the ticks since, and keeps its pause.</summary>
    public void Created(ScheduleWrite write)
    {
        ScheduleState state = write.State;
        long earliest = write.Known is null && write.Sender is OnDemandReplica ? Math.Min(write.Sender.Began, write.Now) : write.Now;
        if (state.Cursor < earliest || state.Cursor > write.Now) world.Report("lost-tick", "a new job does not count from its creation");
        bool wasPaused = write.Known?.IsPaused == true;
        if (wasPaused) world.Reach("pause survives a data loss");
        if (state.IsPaused != wasPaused) world.Report("operator", $"{write.Sender.Name} changes a pause that it knew");

        long[] passed = write.Known is { } known ? [.. Cadence.Waiting(known, write.Now)] : [];
        SkipReason expected = wasPaused ? SkipReason.Paused : SkipReason.RecordLost;
        Account(before: null, write, passed, (reason, _) => reason == expected);
    }

    public void Written(ScheduleState before, ScheduleWrite write, RunState? started)
    {
        ScheduleState after = write.State;
        long horizon = Math.Max(write.Now, after.Cursor);
        long[] waited = [.. Cadence.Waiting(before, horizon)];
        long[] waiting = [.. Cadence.Waiting(after, horizon)];
        if (after.Expression != before.Expression)
            world.Reach(waiting.Length > 0 ? "tick survives a changed expression" : "expression changed");
        if (waiting.Except(waited).Any(tick => tick <= GivenAt(before, write)))
            world.Report("early-tick", "the new expression counts from the past");

        if (before.Token != 0 && before.Token != after.Token) _owed.Clear();
        long[] passed = [.. waited.Except(waiting).Where(tick => tick != started?.Tick)];
        Account(before, write, passed, IsTrue);

        // No leader takes over the lines about a change that was stored without the lease.
        bool isChange = after.Expression != before.Expression || after.Uncounted != before.Uncounted;
        if (after.Token == before.Token && isChange) _owed.RemoveAll(IsOfChange(before));
        if (started is { Attempt: 1, IsManual: false }) CheckNotSkipped(before, write, started.Tick);

        bool IsTrue(SkipReason reason, long tick) => reason switch
        {
            SkipReason.Missed => tick <= write.Now - Grace
                && (job.Missed == MissedTicks.None || (job.Missed == MissedTicks.Latest && started is not null)),
            SkipReason.Paused => !Cadence.Runnable(before, tick).Contains(tick)
                || before.Pauses?.Any(pause => pause.To > write.Now) == true,
            SkipReason.StillRunning => job.SkipWhileRunning
                && before.Runs.Any(run => run.Started < tick + job.Jitter && tick < run.Ended),
            SkipReason.ScheduleChanged => !Cadence.Of(after.Expression).Has(tick),
            _ => false,
        };
    }

    /// <summary>The earliest instant at which a replica may have had the written schedule.</summary>
    private static long GivenAt(ScheduleState before, ScheduleWrite write)
    {
        string expression = write.State.Expression;
        if (expression == before.Expression) return long.MaxValue;
        long given = Math.Min(write.Sender.Began, write.Now);
        if (before.Change?.FormerExpression == expression) given = Math.Min(given, write.Now - (2 * Grace));
        return before.Rival is { } rival && rival.Expression == expression ? Math.Min(given, rival.Since ?? rival.At) : given;
    }

    private static Predicate<SkipLine> IsOfChange(ScheduleState before) =>
        line => before.Token != 0 || line.Reason != SkipReason.RecordLost;

    /// <summary>A change also lists ticks that never waited: its own earlier ones, a rival's, and one that was put off.</summary>
    private static bool IsBesideSchedule(ScheduleState? before, ScheduleWrite write, SkippedRange range)
    {
        if (before is null) return write.Known is null && range.First > write.Sender.Began && range.Last <= write.State.Cursor;
        bool hasWaited = Cadence.Waiting(before, write.Now).Contains(range.Last);
        if (before.Expression == write.State.Expression)
            return !hasWaited && range.First > write.Sender.Began && range.Last <= before.Uncounted?.UpTo;
        bool isOwn = Cadence.Of(write.State.Expression).Has(range.First) && range.First > GivenAt(before, write);
        bool isOfRival = before.Rival is { } rival && Cadence.Of(rival.Expression).Has(range.Last);
        bool isPutOff = range.Last == before.Change?.Expected?.Next;
        return isOwn || ((isOfRival || isPutOff) && !hasWaited);
    }

    private static bool WasDropped(SkippedRange range, long tick) =>
        range.Reason is SkipReason.ScheduleChanged or SkipReason.Paused && range.First <= tick && tick <= range.Last;

    private void Account(ScheduleState? before, ScheduleWrite write, long[] passed, Func<SkipReason, long, bool> isTrue)
    {
        SkippedRange? newestOld = before?.SkippedRanges?[0];
        SkippedRange[] ranges = [.. (write.State.SkippedRanges ?? []).TakeWhile(range => range != newestOld)];
        foreach (SkippedRange range in ranges)
        {
            SkipLine line = new(range.Reason, range.First, range.Count);
            _stored.Add(line);
            _owed.Add(line);
            _dueSince.Remove(line);
            if (IsBesideSchedule(before, write, range)) continue;

            long[] ticks = [.. passed.Where(tick => tick >= range.First && tick <= range.Last)];
            passed = [.. passed.Except(ticks)];
            if (ticks.Length != range.Count || ticks[0] != range.First || ticks[^1] != range.Last)
                world.Report("lost-tick", $"{line} is stored, but {ticks.Length} ticks did not start");

            bool isMissed = range.Reason == SkipReason.Missed;
            world.Reach(isMissed ? $"ticks skipped with {job.Missed}" : $"ticks skipped as {range.Reason}");
            if (!ticks.All(tick => isTrue(range.Reason, tick)))
                world.Report(isMissed ? "missed-ticks" : "skip-reason", $"{line} is wrong at {Format(write.Now)}");
        }

        passed = [.. passed.Where(tick => before?.SkippedRanges?.Any(range => WasDropped(range, tick)) != true)];
        CheckCounts(before, write, ranges, passed, isTrue);

        // The first leader logs the skips of a record that was created without a lease.
        if (write.State.Token != 0) ExpectLines(write, changesSchedule: before?.Expression != write.State.Expression);
    }

    /// <summary>The counts rise by the listed ticks. Only a write that fills the whole list may also count older ones.</summary>
    private void CheckCounts(
        ScheduleState? before, ScheduleWrite write, SkippedRange[] ranges, long[] unlisted, Func<SkipReason, long, bool> isTrue)
    {
        Dictionary<SkipReason, long> surplus = Enum.GetValues<SkipReason>().ToDictionary(reason => reason, SurplusOf);
        foreach (long tick in unlisted)
        {
            bool isOldest = ranges.All(range => tick < range.First || IsBesideSchedule(before, write, range));
            SkipReason[] reasons = [.. surplus.Keys.Where(reason => surplus[reason] > 0 && isTrue(reason, tick))];
            if (ranges.Length < ListedRanges || !isOldest || reasons.Length == 0)
            {
                world.Report("lost-tick", $"tick {Format(tick)} is neither started nor skipped");
                return;
            }

            world.Reach("skip only counted");

            // A tick in a pause has that as its reason, although another one may be true too.
            surplus[reasons.Contains(SkipReason.Paused) ? SkipReason.Paused : reasons[0]]--;
        }

        foreach ((SkipReason reason, long count) in surplus.Where(each => each.Value != 0))
            world.Report("lost-tick", $"the count of the reason {reason} is wrong by {count}");

        long SurplusOf(SkipReason reason) => write.State.CountSkipped(reason) - (before?.CountSkipped(reason) ?? 0)
            - ranges.Where(range => range.Reason == reason).Sum(range => range.Count);
    }

    private void ExpectLines(ScheduleWrite write, bool changesSchedule)
    {
        _owed.RemoveAll(_logged.Contains);
        foreach (SkipLine line in _owed)
        {
            _dueSince.TryAdd(line, write);
            ScheduleWrite first = _dueSince[line];
            world.Scheduler.After(LogTime, () =>
            {
                if (!write.Sender.IsUndisturbedSince(write.SentAt) || _logged.Contains(line)) return;

                // The guarantees state these two exceptions for the replica that has stored the skip.
                bool isOvertaken = changesSchedule && first.Sender != write.Sender && first.Sender.MayHaveLostResponse(first);
                if (first.Sender.IsDead) world.Reach("skip unlogged after a death");
                else if (isOvertaken) world.Reach("skip unlogged after a lost response");
                else world.Report("skip-log", $"{first.Sender.Name} has not logged {line}");
            });
        }
    }

    private void CheckNotSkipped(ScheduleState before, ScheduleWrite write, long tick)
    {
        string start = $"tick {Format(tick)} starts at {Format(write.Now)}";
        bool replacesMissed = write.State.Skipped > before.Skipped;
        bool cameDuringRun =
            before.Runs.Any(run => run.Started < tick && tick + job.Jitter < run.Ended && run.Ended <= write.Now);
        if (job.SkipWhileRunning && cameDuringRun && !replacesMissed)
            world.Report("skip-reason", $"{start}, although it came during a run");

        if (tick + job.Jitter > write.Now - Grace) return;
        world.Reach($"missed tick runs with {job.Missed}");
        bool isLatest = !Cadence.Runnable(write.State, write.Now).Any();
        if (job.Missed == MissedTicks.None || (job.Missed == MissedTicks.Latest && !isLatest))
            world.Report("missed-ticks", $"{start}, against the policy {job.Missed}");
    }
}
