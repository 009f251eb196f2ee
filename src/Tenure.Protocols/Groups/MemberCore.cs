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
    private ILookup<int, string>? _names;
    private int[]? _weights;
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

    /// <summary>How many names are in this member's partitions; null in a group without names, and until it has joined.</summary>
    public int? OwnedNames => _weights is { } weights && Listed is not null ? OwnedPartitions().Sum(partition => weights[partition]) : null;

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
        if (entry is not null && Listed is null) _joinedAt = now;
        (State, Listed, _isTableStale, _isPlaced) = (state, entry, true, false);

        if (before is null || !before.Members.SequenceEqual(state.Members)) _plans.MembersChanged(now);
        else if (before.InSync.Zip(state.InSync).Any(sets => !sets.First.SequenceEqual(sets.Second))) _plans.LoadChanged(now);
        _turns.Observe(state, now);
    }

    /// <summary>Replaces the list of a group of names. Call it before the first step.</summary>
    public void SetNames(IEnumerable<string> distinctNames, MonotonicTime now)
    {
        ILookup<int, string> names = distinctNames.ToLookup(settings.Layout.PartitionOf);
        (_names, _isTableStale) = (names, true);
        _weights = [.. Enumerable.Range(0, settings.Layout.Count).Select(partition => names[partition].Count())];
        _plans.LoadChanged(now);
    }

    /// <summary>The work has returned, or its deadline has passed.</summary>
    public void Ended(WorkKey key, WorkResult result, MonotonicTime now)
    {
        _works.Ended(key, result, now);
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
        if (_isTableStale) _works.Want(OwnedKeys(), now);
        _isTableStale = false;
        foreach (MonotonicTime turn in _turns.Times) WakeAt(turn, now);
        WakeAt(_leaveAt, now);

        foreach (Work work in _works.All)
        {
            StopReason? reason = ReasonToStop(work, now);
            if (work.Phase == WorkPhase.Running && reason is not null)
            {
                work.Phase = WorkPhase.Stopping;
                effects.Add(new StopPartition(work.Key, reason.Value));
            }
            else if (!work.IsActive && reason is null && !IsLeaving)
            {
                TryStart(work, now, effects);
            }
        }
    }

    private void TryStart(Work work, MonotonicTime now, List<WorkEffect> effects)
    {
        WakeAt(work.NotBefore, now);
        if (now < work.NotBefore) return;
        // Rule 3: a write that is in doubt may have given the partition away. Rule 5: each start needs a new version.
        if (IsInDoubt || State!.Version <= work.Token)
        {
            _needsVersion = true;
            return;
        }

        (work.Phase, work.Token, work.StartedAt, work.PassesOn) = (WorkPhase.Running, State.Version, now, false);
        effects.Add(new StartPartition(work.Key, work.Token));
    }

    private StopReason? ReasonToStop(Work work, MonotonicTime now)
    {
        int partition = work.Key.Partition;
        if (partition >= State!.Layout.Count || State.Owners[partition] != self.Seat) return StopReason.Taken;
        if (IsAbandoned(partition, now) || !work.IsWanted || (work.IsActive && work.Token <= State.RestartThreshold))
            return StopReason.Unwanted;
        return !IsMoving(partition, now) ? null : IsLeaving ? StopReason.Unwanted : StopReason.Moved;
    }

    /// <summary>Whether this member leaves, and has no reason to wait for the turn of a successor.</summary>
    private bool IsAbandoned(int partition, MonotonicTime now) =>
        IsLeaving && (now >= _leaveAt || (Listed!.IsDraining && State!.Successors[partition] == Nobody));

    private bool IsMoving(int partition, MonotonicTime now) => _turns.HasCome(State!.Successors[partition], now);

    private IEnumerable<int> OwnedPartitions()
    {
        ImmutableArray<byte> owners = State!.Owners;
        for (int partition = -1; (partition = IndexAfter(owners, partition, self.Seat)) >= 0;) yield return partition;

        static int IndexAfter(ImmutableArray<byte> owners, int last, byte seat) =>
            owners.AsSpan()[(last + 1)..].IndexOf(seat) is var offset and >= 0 ? last + 1 + offset : -1;
    }

    private IEnumerable<WorkKey> OwnedKeys() => settings.Layout.Kind == GroupKind.Names
        ? OwnedPartitions().SelectMany(partition => _names![partition].Select(name => new WorkKey(partition, name)))
        : OwnedPartitions().Select(partition => new WorkKey(partition));

    private void WakeAt(MonotonicTime time, MonotonicTime now)
    {
        if (time > now) NextDeadline = MonotonicTime.Earlier(NextDeadline, time);
    }
}
