using System.Collections.Immutable;
using static Tenure.Protocols.Groups.GroupState;

namespace Tenure.Protocols.Groups;

/// <summary>What a member writes to the record.</summary>
internal sealed partial class MemberCore
{
    /// <summary>A group without owners waits this long for more members. Otherwise the first would take everything.</summary>
    private static readonly TimeSpan StartupWait = TimeSpan.FromSeconds(3);

    /// <summary>Work that was cancelled together ends within this time, and so is given away in one write.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(10);

    /// <summary>Each write wakes all members. Failing work causes one for restarts and one for moves in this time.</summary>
    private static readonly TimeSpan MinVersionInterval = TimeSpan.FromMilliseconds(250);

    private MonotonicTime _joinedAt = MonotonicTime.Never;
    private MonotonicTime _giveAt = MonotonicTime.Never;
    private MonotonicTime _nextVersionAt = MonotonicTime.LongAgo;
    private MonotonicTime _nextPassAt = MonotonicTime.LongAgo;

    /// <summary>Whether the placement has nothing to do in the present state.</summary>
    private bool _isPlaced;

    /// <summary>The oldest member plans. Two planners would be safe, but could undo each other's moves.</summary>
    private bool IsPlanner => (State!.Members.FirstOrDefault(member => !member.IsDraining) ?? State.Members[0]) == Listed;

    /// <summary>Returns the state that should replace the last one reported, or null. The driver must report what came of it.</summary>
    /// <param name="now">The time of the step before.</param>
    /// <param name="date">The date, in Unix milliseconds.</param>
    /// <param name="wonSeats">The other seats that this process leads now, after the last state was read.</param>
    public GroupState? Propose(MonotonicTime now, long date, IReadOnlyCollection<byte> wonSeats)
    {
        if (End is not null || State is null || (Listed is null && !MayJoin)) return null;
        GroupDraft draft = new(State, date);
        // Rule 4: only the victory proves that the listed member's leadership is over. Observing its seat does not.
        foreach (MemberState member in State.Members)
        {
            if (member != Listed && (member.Seat == self.Seat || wonSeats.Contains(member.Seat)))
                draft.Remove(member, GroupEventKind.Expired);
        }

        int unowned = State.Owners.AsSpan().Count(Nobody);
        if (Listed is null) Join(draft);
        else ChangeOwnPartitions(draft, now);
        Place(draft, unowned, now);

        if (_needsVersion) WakeAt(_nextVersionAt, now);
        bool needsVersion = (_needsVersion && now >= _nextVersionAt) || _requestedSets.Count > 0;
        if (!draft.IsChanged && !needsVersion) return null;
        (_sentFrom, _nextVersionAt) = (State.Version, now + MinVersionInterval);
        GroupState next = draft.Build(settings.TokensAbove);
        Names?.Sent(next);
        return next;
    }

    /// <summary>
    /// An in-sync set that was stored becomes empty only if the record is deleted or reset. Any member could then own the
    /// partition, so even an outdated set is safer.
    /// </summary>
    private void Join(GroupDraft draft)
    {
        draft.Join(self, settings.Layout);
        foreach ((int partition, ImmutableArray<Guid> set) in settings.KnownInSync.Index())
        {
            if (partition < draft.InSync.Length && draft.InSync[partition].IsEmpty) draft.SetInSync(partition, set);
        }
    }

    private void ChangeOwnPartitions(GroupDraft draft, MonotonicTime now)
    {
        foreach ((int partition, ImmutableArray<Guid> set) in _requestedSets) draft.SetInSync(partition, set);
        if (IsLeaving) draft.SetDraining(self.Seat, isDraining: true);
        FollowLists(draft);

        // A large group whose work keeps ending would otherwise collect all busy partitions after each end.
        if (_turns.IsEmpty) _giveAt = MonotonicTime.Never;
        if (_turns.IsEmpty && !IsLeaving && !_works.All.Any(work => work.PassesOn)) return;

        // Rule 3: a partition is given away only after all of its work has ended, or is held (rule 6).
        HashSet<int> busy = [.. _works.All.Where(work => work.IsActive && !IsHeld(work)).Select(work => work.Key.Partition)];
        busy.UnionWith(Names?.Pinned().Where(Owns) ?? []);
        // The holds of a member end when it is removed.
        if (IsLeaving && busy.Count == 0 && !_works.All.Any(IsHeld))
        {
            draft.Remove(self, GroupEventKind.Left);
            _hasSentRemoval = true;
            return;
        }

        Give(draft, [.. OwnedPartitions().Where(partition => IsMoving(partition, now) && !busy.Contains(partition))], now);
        PassOn(draft, busy, now);
    }

    private bool IsHeld(Work work) => work.Phase == WorkPhase.Stopping && Names?.Protects(work.Key) == true;

    private Placement NewPlacement(GroupDraft draft) => new(draft, Names?.Coverage?.Weights() ?? _list?.Weights, Names?.Coverage);

    /// <summary>In an outage of the database, thousands of works fail. Their partitions move in batches, not with a write each.</summary>
    private void PassOn(GroupDraft draft, HashSet<int> busy, MonotonicTime now)
    {
        Placement? placement = null;
        List<Work> withoutTaker = [];
        bool isDue = now >= _nextPassAt;
        foreach (Work work in _works.All.Where(work => work.PassesOn))
        {
            int partition = work.Key.Partition;
            if (!work.IsWanted || busy.Contains(partition) || draft.Owners[partition] != self.Seat) continue;
            if (!isDue)
            {
                // A restart before the batch would keep the partition here.
                if (work.NotBefore <= _nextPassAt + MinVersionInterval) work.NotBefore = _nextPassAt + MinVersionInterval;
                WakeAt(_nextPassAt, now);
            }
            else if ((placement ??= NewPlacement(draft)).TryPassOn(partition))
            {
                draft.Log(GroupEventKind.GivenBack, self.Name, 1);
                _nextPassAt = now + MinVersionInterval;
            }
            else
            {
                withoutTaker.Add(work);
            }
        }

        // They restart here. Otherwise each batch of other partitions would postpone them until the next one.
        if (now < _nextPassAt) withoutTaker.ForEach(work => work.PassesOn = false);
    }

    private void Give(GroupDraft draft, int[] ready, MonotonicTime now)
    {
        _giveAt = ready.Length == 0 ? MonotonicTime.Never : MonotonicTime.Earlier(_giveAt, now + Linger);
        WakeAt(_giveAt, now);
        if (now < _giveAt && _works.All.Any(work => work.Phase == WorkPhase.Stopping)) return;

        // This write may have removed a successor, or taken it out of the in-sync set.
        int[] given = [.. ready.Where(partition => draft.Successors[partition] != Nobody)];
        foreach (int partition in given) draft.Assign(partition, draft.Successors[partition]);
        if (given.Length == 0) return;
        if (Listed!.IsDraining) draft.Log(IsLeaving ? GroupEventKind.Left : GroupEventKind.Drained, self.Name, given.Length);
        else draft.Log(GroupEventKind.Rebalanced, "", given.Length);
    }

    /// <summary>Whoever writes also places what its write has left without an owner. All else is up to the planner.</summary>
    /// <param name="draft">The write so far.</param>
    /// <param name="unowned">How many partitions had no owner before this write.</param>
    /// <param name="now">The time.</param>
    private void Place(GroupDraft draft, int unowned, MonotonicTime now)
    {
        bool isPlanner = Listed is not null && IsPlanner, isDue = isPlanner && now >= _plans.Due;
        bool placesOwn = IsLeaving && Names?.Coverage is not null;
        if (draft.IsChanged || isDue || placesOwn || (isPlanner && !_isPlaced))
        {
            TimeSpan wait = settings.SettleTime < StartupWait ? settings.SettleTime : StartupWait;
            MonotonicTime assignAt = (Listed is null ? now : _joinedAt) + wait;
            bool waits = unowned == State!.Layout.Count && draft.Layout.Kind != GroupKind.Places && now < assignAt;
            if (waits) WakeAt(assignAt, now);

            Placement placement = NewPlacement(draft);
            if (!waits) placement.AssignUnowned();
            int assigned = (State.Layout == GroupLayout.None ? draft.Layout.Count : unowned) - draft.Owners.Count(Nobody);
            if (assigned > 0) draft.Log(GroupEventKind.Assigned, "", assigned);
            placement.Evacuate(leaving: IsLeaving ? self.Seat : null);
            if (isDue) placement.Rebalance();
            _isPlaced = !draft.IsChanged && !waits;
            if (isDue && !draft.IsChanged) _plans.Planned(now);
        }

        if (isPlanner) WakeAt(_plans.Due, now);
    }
}
