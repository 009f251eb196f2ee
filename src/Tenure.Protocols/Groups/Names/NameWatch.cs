namespace Tenure.Protocols.Groups;

/// <summary>Follows what happens to each name for which a member reports, and how long its list has differed from the others.</summary>
internal sealed class NameWatch(MemberSettings settings, MemberState self, NamesView view, CrashTracker crashes)
{
    /// <summary>A check goes through all of a member's names, so it does not follow each event.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, Tracked> _names = [];
    private Dictionary<int, MonotonicTime> _lacksSince = [];
    private MonotonicTime _nextCheckAt = MonotonicTime.LongAgo;

    /// <summary>It is a new object only after a change.</summary>
    public NameOverview Overview { get; private set; } = NameOverview.Empty;

    /// <summary>The partitions in which other members list further names, although all have read their lists again.</summary>
    public IReadOnlyList<int> Incomplete { get; private set; } = [];

    public MonotonicTime NextDeadline { get; private set; } = MonotonicTime.Never;

    /// <summary>Lists that differ for no longer than this may only have been read at different times.</summary>
    private TimeSpan Lag => 2 * settings.NamesInterval;

    public void Check(GroupState group, OwnList list, IEnumerable<Work> works, MonotonicTime now, long date)
    {
        NextDeadline = MonotonicTime.Never;
        if (!HasPassed(_nextCheckAt, now)) return;
        _nextCheckAt = now + Interval;

        bool isChanged = false;
        foreach (Work work in works.Where(work => work.IsWanted || work.IsActive))
            isChanged |= Track(work.Key.Name!, PhaseOf(work, now), work, now, date);
        foreach ((string name, NamePhase phase) in Unserved(group, list)) isChanged |= Track(name, phase, work: null, now, date);
        foreach ((string name, Tracked tracked) in _names)
        {
            if (tracked.CheckedAt != now) isChanged |= _names.Remove(name);
        }

        NameOverview next = new(
            isChanged ? [.. _names.Values.Select(tracked => tracked.Entry)] : Overview.Entries,
            Running: _names.Values.Count(tracked => tracked.Entry.Phase == NamePhase.Running))
        {
            Missing = Sample(tracked => HasPassed(tracked.IdleSince + Tolerance(tracked.Entry.Phase), now)),
            SetAside = Sample(tracked => tracked.Entry.Phase == NamePhase.SetAside),
            Lacks = CompareLists(group, list.Summary, now),
        };
        if (next != Overview) Overview = next;
    }

    private NamePhase PhaseOf(Work work, MonotonicTime now)
    {
        if (work.Phase == WorkPhase.Stopping || work is { IsActive: true, Progress: WorkProgress.Ending }) return NamePhase.Stopping;
        if (work is { IsActive: true, Progress: WorkProgress.Started }) return NamePhase.Running;
        if (view.IsHeldByOther(work.Key)) return NamePhase.Held;
        if (crashes.Find(work.Key) is { IsSetAside: true }) return NamePhase.SetAside;

        // A restart takes a moment, which should not show as a change.
        bool isRestarting = work.Restarts > 0 && !HasPassed(work.NotBefore + (4 * Interval), now);
        if (!isRestarting) return NamePhase.Starting;
        return work.HasFailed ? NamePhase.Failing : NamePhase.Running;
    }

    /// <summary>The listed names that no owner will run. The oldest member that lists such a name reports it.</summary>
    private IEnumerable<(string Name, NamePhase Phase)> Unserved(GroupState group, OwnList list)
    {
        MemberReport[] reports = [.. view.State?.ReportsOf(group) ?? []];
        Dictionary<byte, ListSummary> bySeat = reports.ToDictionary(report => report.Seat, report => report.Summary);
        bySeat[GroupState.Nobody] = ListSummary.Empty;
        bySeat.Remove(self.Seat);
        ListSummary[] older = [.. reports.TakeWhile(report => !report.IsOf(self)).Select(report => report.Summary).Distinct()];
        for (int partition = 0; partition < group.Owners.Length; partition++)
        {
            byte owner = group.Owners[partition];
            if (!bySeat.TryGetValue(owner, out ListSummary? owners) || owners[partition].Covers(list.Summary[partition])) continue;
            string[] names = [.. list[partition]];
            IEnumerable<string> absent = owners[partition].FindAbsent(names);
            foreach (ListSummary other in older) absent = absent.Intersect(other[partition].FindAbsent(names));
            foreach (string name in absent) yield return (name, owner == GroupState.Nobody ? NamePhase.Unowned : NamePhase.UnknownToOwner);
        }
    }

    /// <summary>Returns whether the name's entry has changed.</summary>
    private bool Track(string name, NamePhase phase, Work? work, MonotonicTime now, long date)
    {
        bool isKnown = _names.TryGetValue(name, out Tracked tracked);
        if (isKnown && tracked.CheckedAt == now) return false;
        NameEntry? before = isKnown ? tracked.Entry : null;
        long until = phase == NamePhase.SetAside ? crashes.Find(work!.Key)!.Value.Until : 0;
        int failures = work?.TotalFailures ?? 0;
        bool isSame = before?.Phase == phase && before.Failures == failures && before.Until == until;
        long since = before?.Phase == phase && phase != NamePhase.Running ? before.Since : date;
        NameEntry entry = isSame ? before! : new(name, phase, since, failures, work?.Error, until);

        // Failing names and those that are set aside are problems of their own.
        bool isIdle = work?.IsWanted != false && phase is not (NamePhase.Running or NamePhase.Failing or NamePhase.SetAside);
        bool wasIdle = before is not null && Tolerance(before.Phase) == Tolerance(phase);
        MonotonicTime idleSince = wasIdle ? MonotonicTime.Earlier(tracked.IdleSince, now) : now;
        // Each crash restarts the tolerance on another owner, so it might never pass.
        if (work is not null && crashes.WaitsForStep(work.Key)) idleSince = MonotonicTime.LongAgo;
        _names[name] = new(entry, now, isIdle ? idleSince : MonotonicTime.Never);
        return !isSame;
    }

    /// <summary>Returns how many names this member has lacked for too long.</summary>
    private int CompareLists(GroupState group, ListSummary own, MonotonicTime now)
    {
        Dictionary<int, int> lacking = [];
        IEnumerable<MemberReport> others = view.State?.ReportsOf(group).Where(report => !report.IsStale && !report.IsOf(self)) ?? [];
        foreach (ListSummary other in others.Select(report => report.Summary).Distinct())
        {
            foreach (int partition in own.PartitionsUnlike(other).Where(partition => !own[partition].Covers(other[partition])))
                lacking[partition] = Math.Max(lacking.GetValueOrDefault(partition, 1), other[partition].Count - own[partition].Count);
        }

        _lacksSince = lacking.Keys.ToDictionary(partition => partition, partition => _lacksSince.GetValueOrDefault(partition, now));
        Incomplete = [.. lacking.Keys.Where(partition => HasPassed(_lacksSince[partition] + Lag, now))];
        return lacking.Sum(each => HasPassed(_lacksSince[each.Key] + Tolerance(NamePhase.UnknownToOwner), now) ? each.Value : 0);
    }

    private TimeSpan Tolerance(NamePhase phase) => settings.MissingAfter + (phase == NamePhase.UnknownToOwner ? Lag : TimeSpan.Zero);

    private NameSample Sample(Func<Tracked, bool> isCounted) =>
        NameSample.Of([.. _names.Values.Where(isCounted).Select(each => each.Entry.Name)]);

    private bool HasPassed(MonotonicTime time, MonotonicTime now)
    {
        if (time > now) NextDeadline = MonotonicTime.Earlier(NextDeadline, time);
        return now >= time;
    }

    private readonly record struct Tracked(NameEntry Entry, MonotonicTime CheckedAt, MonotonicTime IdleSince);
}
