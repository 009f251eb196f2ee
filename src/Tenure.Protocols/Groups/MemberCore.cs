using System.Collections.Immutable;
using static Tenure.Protocols.Groups.GroupState;

namespace Tenure.Protocols.Groups;

/// <summary>
/// One member of a group, for one leadership of its seat. It decides which work runs, and what to write to the record.
/// docs/dev/adr/0036 has the five rules that keep two owners apart; the comments refer to them by number.
/// </summary>
/// <remarks>
/// The driver reports the states of the record in the order in which they were read or written. After any report it calls
/// <see cref="Step"/>, and then <see cref="Propose"/> unless a write is under way. It calls them only while the seat's
/// leadership lasts, and again at <see cref="NextDeadline"/>.
/// </remarks>
internal sealed partial class MemberCore(MemberSettings settings, MemberState self)
{
    /// <summary>A leaving member first stores its successors. Whether or not it can, all work is cancelled after this time.</summary>
    private static readonly TimeSpan AnnouncementTimeout = TimeSpan.FromSeconds(1);

    private readonly WorkTable _works = new(settings.MaxPause);
    private readonly PlanTimer _plans = new(settings.SettleTime);
    private readonly MoveTurns _turns = new(self.Seat);
    private readonly Dictionary<int, ImmutableArray<Guid>> _requestedSets = [];
    private bool _isTableStale;
    private bool _needsVersion;
    private bool _hasSentRemoval;

    /// <summary>The version that the last write was to replace.</summary>
    private long _sentFrom = -1;

    private MonotonicTime _leaveAt = MonotonicTime.Never;

    public MemberState Self => self;

    /// <summary>The last state that was reported; null before the first.</summary>
    public GroupState? State { get; private set; }

    /// <summary>This member's entry; null until it has joined.</summary>
    public MemberState? Listed { get; private set; }

    /// <summary>Null while the membership lasts.</summary>
    public MemberEnd? End { get; private set; }

    public MonotonicTime NextDeadline { get; private set; } = MonotonicTime.Never;

    private bool IsLeaving => _leaveAt != MonotonicTime.Never;

    /// <summary>Whether a write may still land that this member knows nothing of, for example one that gives partitions away.</summary>
    private bool IsInDoubt => _sentFrom == State?.Version;

    public void Observe(GroupState state, MonotonicTime now)
    {
        GroupState? before = State;
        // Rule 1: another member may have the seat by now.
        MemberState? entry = state.MemberAt(self.Seat) is { } found && found.Token == self.Token ? found : null;
        if (state.Version < before?.Version) End ??= MemberEnd.Restored;
        if (entry is null && Listed is not null) End ??= _hasSentRemoval ? MemberEnd.Left : MemberEnd.Removed;
        if (entry is null && !state.Admits(settings.Layout)) End ??= MemberEnd.Refused;
        if (entry is not null && Listed is null) (_joinedAt, _listedFrom) = (now, _names is null ? 0 : state.Version);
        (State, Listed, _isTableStale, _isPlaced) = (state, entry, true, false);

        if (before is null || !before.Members.SequenceEqual(state.Members)) _plans.MembersChanged(now);
        else if (before.InSync.Zip(state.InSync).Any(sets => !sets.First.SequenceEqual(sets.Second))) _plans.LoadChanged(now);
        _turns.Observe(state, now);
        if (_names is null || End is not null) return;
        _turns.Spread(state, _list!.Weights, _names.Pacer, settings.MaxMoveTime, now);
        ObserveForNames(before ?? Empty, state);
    }

    /// <summary>An error comes with <see cref="WorkProgress.Ending"/>, because such work may never end.</summary>
    public void Progressed(WorkKey key, WorkProgress progress, string? error = null) => _works.Progressed(key, progress, error);

    /// <summary>The work is <see cref="WorkProgress.Paused"/>. It counts as running until its end is reported.</summary>
    public void Paused(WorkKey key, WorkResult result, MonotonicTime now, string? error = null) => _works.Paused(key, result, error, now);

    /// <summary>The work has returned, or its deadline has passed. The error is the type of its exception.</summary>
    public void Ended(WorkKey key, WorkResult result, MonotonicTime now, string? error = null)
    {
        _works.Ended(key, result, error, now);
        _isTableStale |= !_works.Find(key)!.IsWanted;
    }

    /// <summary>Begins to stop all work, give away all partitions, and leave the list.</summary>
    public void Leave(MonotonicTime now)
    {
        _leaveAt = MonotonicTime.Earlier(_leaveAt, now + AnnouncementTimeout);
        if (Listed is null) End ??= MemberEnd.Left;
    }

    /// <summary>
    /// Requests a partition's in-sync set to be this member and these followers. Repeat it after each step while it returns
    /// false, and only while the partition's work runs.
    /// </summary>
    /// <returns>Whether the record has the set, and no earlier write can change it any more.</returns>
    public bool RequestFollowers(int partition, IEnumerable<Guid> followers)
    {
        if (State!.Owners[partition] != self.Seat) return false;
        ImmutableArray<Guid> set = [.. followers.Append(self.Replica).Distinct().Order()];
        if (!IsInDoubt && State.InSync[partition].SequenceEqual(set)) return true;
        _requestedSets[partition] = set;
        return false;
    }

    /// <summary>Starts and stops work, so that it matches the record.</summary>
    public void Step(MonotonicTime now, List<WorkEffect> effects)
    {
        (NextDeadline, _needsVersion) = (MonotonicTime.Never, false);
        _requestedSets.Clear();
        if (End is not null || Listed is null) return;
        if (_isTableStale) _works.Want(OwnedPartitions().SelectMany(KeysOf), now);
        _isTableStale = false;
        foreach (MonotonicTime turn in _turns.Times) WakeAt(turn, now);
        WakeAt(_leaveAt, now);
        WakeAt(_leaveAt + settings.MaxMoveTime, now);

        List<Work> ready = [];
        foreach (Work work in _works.All)
        {
            StopReason? reason = ReasonToStop(work, now);
            work.IsHandedOver |= _names?.HandedOver.Contains(work.Key.Partition) == true;
            work.IsPassedOn |= _names?.PassedOn.Contains(work.Key.Partition) == true;
            if (work.Phase == WorkPhase.Running && reason is not null)
            {
                work.Phase = WorkPhase.Stopping;
                work.StoppedAt = now;
                effects.Add(new StopPartition(work.Key, reason.Value));
            }

            bool isDue = (!work.IsActive || work.IsPaused) && reason is null && !IsLeaving && IsDue(work, now);
            work.WaitingSince = isDue ? MonotonicTime.Earlier(work.WaitingSince, now) : MonotonicTime.Never;
            if (isDue && HasVersion(work)) ready.Add(work);
        }

        _names?.HandedOver.Clear();
        _names?.PassedOn.Clear();
        List<Work> admitted = _names?.Pacer.Admit(ready, _works.All, now) ?? ready;
        if (admitted.Count < ready.Count) WakeAt(_names!.Pacer.NextBatchAt, now);
        foreach (Work work in admitted)
        {
            if (work.IsPaused) Resume(work, now, effects);
            else if (!work.IsActive) Start(work, now, effects);
        }

        foreach (Work queued in ready.Where(work => work is { IsActive: false, Restarts: 0 }))
            _names?.Crashes.Postpone(queued.Key, _names.Pacer.NextBatchAt);
    }

    private bool IsDue(Work work, MonotonicTime now)
    {
        WakeAt(work.NotBefore, now);
        return now >= work.NotBefore && MayStart(work.Key);
    }

    private bool HasVersion(Work work)
    {
        // Rule 3: a write that is in doubt may have given the partition away. Rule 5: each start needs a new version.
        if (IsInDoubt || State!.Version <= work.Token)
        {
            _needsVersion = true;
            return false;
        }

        return true;
    }

    private void Start(Work work, MonotonicTime now, List<WorkEffect> effects)
    {
        work.Begin(now);
        work.Token = State!.Version;
        work.PassesOn = false;
        effects.Add(new StartPartition(work.Key, work.Token));
    }

    /// <summary>A partition can pass on only while none of its work is active. So if all of its names fail, they resume together.</summary>
    private void Resume(Work work, MonotonicTime now, List<WorkEffect> effects)
    {
        Work[] active = [.. KeysOf(work.Key.Partition).Select(key => _works.Find(key)!).Where(each => each.IsActive)];
        bool passesOn = work.PassesOn && active.All(each => each is { IsPaused: true, HasFailed: true });
        foreach (Work each in passesOn ? active : [work])
        {
            each.Begin(now);
            each.PassesOn = passesOn;
            effects.Add(new ResumePartition(each.Key));
        }
    }

    private StopReason? ReasonToStop(Work work, MonotonicTime now)
    {
        int partition = work.Key.Partition;
        if (!Owns(partition)) return StopReason.Taken;
        if (IsAbandoned(partition, now) || !work.IsWanted || (work.IsActive && work.Token <= State!.RestartThreshold))
            return StopReason.Unwanted;
        return !IsMoving(partition, now) ? null : IsLeaving ? StopReason.Unwanted : StopReason.Moved;
    }

    /// <summary>Whether this member leaves, and has no reason to wait for the turn of a successor.</summary>
    private bool IsAbandoned(int partition, MonotonicTime now) => IsLeaving
        && (State!.Successors[partition] == Nobody ? now >= _leaveAt || Listed!.IsDraining : now >= _leaveAt + settings.MaxMoveTime);

    private bool IsMoving(int partition, MonotonicTime now) =>
        _turns.HasCome(partition, State!.Successors[partition], now) && (IsLeaving || CanGive(partition));

    /// <summary>Work that stopped for a move which has to wait would run nowhere meanwhile.</summary>
    private bool CanGive(int partition) => SuccessorListsAll(partition) && Names?.IsPinnedByHold(partition) != true;

    private bool Owns(int partition) => Listed is not null && partition < State!.Layout.Count && State.Owners[partition] == self.Seat;

    private IEnumerable<int> OwnedPartitions()
    {
        ImmutableArray<byte> owners = State!.Owners;
        for (int partition = -1; (partition = IndexAfter(owners, partition, self.Seat)) >= 0;) yield return partition;

        static int IndexAfter(ImmutableArray<byte> owners, int last, byte seat) =>
            owners.AsSpan()[(last + 1)..].IndexOf(seat) is var offset and >= 0 ? last + 1 + offset : -1;
    }

    private IEnumerable<WorkKey> KeysOf(int partition) => _list?.KeysOf(partition) ?? [new(partition)];

    private void WakeAt(MonotonicTime time, MonotonicTime now)
    {
        if (time > now) NextDeadline = MonotonicTime.Earlier(NextDeadline, time);
    }
}
