using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>What a member of a group of names does with the second record. docs/dev/adr/0054 has rules 6 and 7.</summary>
/// <remarks>
/// After each step, the driver calls <see cref="CheckNames"/>. After <see cref="Propose"/>, it calls <see cref="ProposeNames"/>
/// unless a write to the second record is under way.
/// </remarks>
internal sealed partial class MemberCore
{
    /// <summary>A process that has stored its report and does not join within this many milliseconds has probably ended.</summary>
    private const long JoinTimeout = 60_000;

    /// <summary>Most work ends within this time after its cancellation, and so moves without a hold.</summary>
    private static readonly TimeSpan HoldDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>Null in other groups.</summary>
    private NameParts? _names;

    private OwnList? _list;
    private long _listedFrom;

    public NamesView? Names => _names?.View;

    public NameOverview Overview => _names?.Watch.Overview ?? NameOverview.Empty;

    /// <summary>Set it while the member cannot keep its list current. No partition then moves to it for a name of that list.</summary>
    public bool IsListStale { get; set; }

    /// <summary>Whether the driver must read the second record now, instead of waiting for its next change.</summary>
    public bool NeedsNamesRead => _names!.View.NeedsRead || _names.Crashes.HasUncountedCrash;

    /// <summary>How many names are in this member's partitions; null in a group without names, and until it has joined.</summary>
    public int? OwnedNames => _list is { } list && Listed is not null ? OwnedPartitions().Sum(partition => list.Weights[partition]) : null;

    /// <summary>Without its report, the others would take this member for one that lists all names.</summary>
    private bool MayJoin => Names is null or { HasReported: true } or { IsBypassed: true };

    /// <summary>Replaces the list of a group of names. Call it before all other methods.</summary>
    public void SetNames(IEnumerable<string> distinctNames, MonotonicTime now)
    {
        _names ??= new(settings, self);
        _list = new(distinctNames);
        _isTableStale = true;
        _plans.LoadChanged(now);
    }

    /// <inheritdoc cref="NamesView.Observe(NamesState, long)"/>
    public void ObserveNames(NamesState state, long readAfter, MonotonicTime now)
    {
        NamesState before = _names!.View.State ?? NamesState.Empty;
        _names.View.Observe(state, readAfter);
        _names.Crashes.Observe(state, readAfter, now);
        if (before.Reports.Select(report => report.Summary).SequenceEqual(state.Reports.Select(report => report.Summary))) return;
        _isPlaced = false;
        _plans.LoadChanged(now);
    }

    /// <summary>Updates <see cref="Overview"/>.</summary>
    /// <param name="now">The time of the step before.</param>
    /// <param name="date">The date, in Unix milliseconds.</param>
    public void CheckNames(MonotonicTime now, long date)
    {
        if (_names!.View.IsBypassed && now >= _names.View.RefusalEnd) _names.View.EndBypass();
        WakeAt(_names.View.RefusalEnd, now);
        if (End is not null || Listed is null) return;
        _names.Watch.Check(State!, _list!, _works.All, now, date);
        WakeAt(_names.Watch.NextDeadline, now);
    }

    /// <summary>Returns the state that should replace the last one of the second record, or null.</summary>
    /// <inheritdoc cref="CheckNames"/>
    public NamesState? ProposeNames(MonotonicTime now, long date)
    {
        if (End is not null || State is null || _names!.View.State is not { } seen) return null;
        CrashTracker crashes = _names.Crashes;
        MemberReport[] others = [.. seen.Reports
            .Where(report => report.Seat != self.Seat && !report.IsObsoleteIn(State) && !crashes.IsOfCrashedMember(report))];
        if (Listed is null && _listedFrom <= State.Version) _listedFrom = Math.Max(State.Version, date) + JoinTimeout;
        ImmutableArray<NameId> holds = WantedHolds(room: NamesFormat.MaxHolds - others.Sum(report => report.Holds.Length), now);
        MemberReport own = new(
            self.Seat, self.Token, _listedFrom, _list!.Count, IsListStale, _list.Summary, holds, Overview.Missing, Overview.SetAside);
        ImmutableArray<Suspect> suspects = crashes.Propose(seen, _list, partition => !IsLeaving && Owns(partition), now, date);
        if (Listed is not null) suspects = [.. suspects.Select(NoteUnreportedStart)];
        WakeAt(crashes.NextDeadline, now);

        NamesState next = seen with { Reports = [.. others.Append(own).OrderBy(report => report.Seat)], Suspects = suspects };
        bool isDue = _names.View.IsInDoubt || seen.Reports.Any(crashes.IsOfCrashedMember) || !suspects.SequenceEqual(seen.Suspects);
        // A full record leaves out parts of a report, so a different report can have the same bytes.
        if (!isDue && (own.IsSameAs(_names.View.Own) || NamesFormat.Write(next).SequenceEqual(NamesFormat.Write(seen)))) return null;
        _names.View.Sent();
        return next.Next(date);
    }

    /// <summary>An owner without a report starts suspects without saying so. They would wait for a step after their next move.</summary>
    private Suspect NoteUnreportedStart(Suspect suspect) =>
        suspect is { RunsOn: 0, IsSetAside: false } && Names!.OwnerWithoutReport(suspect.Id.Partition) is { } owner
            ? suspect with { RunsOn = owner.Id }
            : suspect;

    private void ObserveForNames(GroupState before, GroupState state)
    {
        _names!.View.Observe(state);
        _names.Crashes.Observe(before, state);
        HashSet<byte> givers = [.. before.Members.Except(CrashRules.Expired(before, state)).Select(member => member.Seat)];
        givers.Remove(self.Seat);
        foreach (int partition in OwnedPartitions().Where(each => each < before.Owners.Length && givers.Contains(before.Owners[each])))
        {
            _names.HandedOver.Add(partition);
            // A member that polls can miss the plan, but still sees that the giver drains or has left.
            bool giverStays = state.MemberAt(before.Owners[partition]) is { IsDraining: false };
            if (giverStays && before.Successors[partition] != self.Seat) _names.PassedOn.Add(partition);
        }
    }

    /// <summary>Rule 6: a name starts only after a read that follows the gain of its partition, and not while it is held.</summary>
    private bool MayStart(WorkKey key)
    {
        if (_names is not { View: var view }) return true;
        if (view.IsUnread(key.Partition) || view.IsHeldByOther(key)) return false;
        return view.IsBypassed || _names.Crashes.Allows(key);
    }

    /// <summary>Rule 7: running names stop only for a member that lists them. The planner may have known older lists.</summary>
    private bool SuccessorListsAll(int partition)
    {
        if (Names is not { } view) return true;
        MemberReport? report = view.State?.ReportOf(State!.MemberAt(State.Successors[partition]));
        return report?.Summary[partition].Covers(_list!.Summary[partition]) ?? !view.AwaitsReports;
    }

    /// <summary>A hold lasts until its work has ended. A new one is worth a write only if another name waits for that work.</summary>
    private ImmutableArray<NameId> WantedHolds(int room, MonotonicTime now)
    {
        List<NameId> needed = [], useful = [];
        foreach (Work work in _works.All.Where(work => work.Phase == WorkPhase.Stopping))
        {
            int partition = work.Key.Partition;
            if (Names!.HasStoredHold(work.Key) || !Owns(partition))
            {
                needed.Add(NameId.Of(work.Key));
            }
            else if (_list![partition].Any(name => name != work.Key.Name))
            {
                WakeAt(work.StoppedAt + HoldDelay, now);
                if (now >= work.StoppedAt + HoldDelay) useful.Add(NameId.Of(work.Key));
            }
        }

        return [.. needed.Concat(useful).Distinct().Take(room).OrderBy(id => id.Value)];
    }

    /// <summary>Corrects the plans for this member's partitions. A planner without a report would only make them again.</summary>
    private void FollowLists(GroupDraft draft)
    {
        if (IsLeaving || Names is not { IsComplete: true, Coverage: { } coverage }) return;
        foreach (int partition in OwnedPartitions())
        {
            if (!coverage.Covers(partition, draft.Successors[partition])) draft.Plan(partition, GroupState.Nobody);
        }

        int[] incomplete =
            [.. _names!.Watch.Incomplete.Where(partition => Owns(partition) && draft.Successors[partition] == GroupState.Nobody)];
        if (incomplete.Length > 0) NewPlacement(draft).MoveToLongerLists(incomplete);
    }

    private sealed class NameParts
    {
        public NameParts(MemberSettings settings, MemberState self)
        {
            View = new(self);
            Crashes = new(settings, self);
            Watch = new(settings, self, View, Crashes);
            Pacer = new(settings.StartsPerSecond);
        }

        public NamesView View { get; }

        public CrashTracker Crashes { get; }

        public NameWatch Watch { get; }

        public StartPacer Pacer { get; }

        /// <summary>The partitions that a living member has given to this one since the last step.</summary>
        public HashSet<int> HandedOver { get; } = [];

        /// <summary>Those of them that came without a plan, as after failures of their work.</summary>
        public HashSet<int> PassedOn { get; } = [];
    }
}
