using System.Collections.Immutable;
using static Tenure.Protocols.Groups.GroupState;

namespace Tenure.Protocols.Groups;

/// <summary>
/// The next write to a group's record. It keeps the state consistent. Whether the writer has the right to make a change
/// is for <see cref="MemberCore"/> to decide.
/// </summary>
/// <param name="seen">The state that the write replaces.</param>
/// <param name="date">The writer's date, in Unix milliseconds.</param>
internal sealed class GroupDraft(GroupState seen, long date)
{
    /// <summary>A member gives its partitions away in several writes. Those within this time are one event.</summary>
    private const long EventSpan = 60_000;

    private readonly long _date = Math.Clamp(date, 0, GroupFormat.MaxDate);
    private readonly List<MemberState> _members = [.. seen.Members];
    private readonly List<GroupEvent> _events = [.. seen.Events];
    private byte[] _owners = [.. seen.Owners];
    private byte[] _successors = [.. seen.Successors];
    private ImmutableArray<Guid>[] _inSync = [.. seen.InSync];
    private ImmutableArray<int> _formerCounts = seen.FormerCounts;
    private long _restartThreshold = seen.RestartThreshold;

    public GroupLayout Layout { get; private set; } = seen.Layout;

    public IReadOnlyList<MemberState> Members => _members;

    public ReadOnlySpan<byte> Owners => _owners;

    public ReadOnlySpan<byte> Successors => _successors;

    public ReadOnlySpan<ImmutableArray<Guid>> InSync => _inSync;

    public bool IsChanged { get; private set; }

    /// <summary>
    /// The version is at least the date. So tokens go on rising after the record was deleted or restored, unless a clock is
    /// wrong by more than the time since the last write.
    /// </summary>
    /// <param name="above">The version is also higher than this number.</param>
    public GroupState Build(long above = 0) => new(
        Layout,
        _formerCounts,
        Math.Max(Math.Max(seen.Version, Math.Max(above, _restartThreshold)) + 1, _date),
        _restartThreshold,
        [.. _members],
        [.. _owners],
        [.. _successors],
        [.. _inSync],
        [.. _events]);

    /// <summary>Whether the member has the partition's data, as far as the group cares.</summary>
    public bool IsInSync(int partition, MemberState member) =>
        _inSync.Length == 0 || _inSync[partition].IsEmpty || _inSync[partition].Contains(member.Replica);

    /// <param name="member">The new member, whose seat is free.</param>
    /// <param name="layout">Becomes the group's layout if it has none.</param>
    public void Join(MemberState member, GroupLayout layout)
    {
        if (Layout == GroupLayout.None) Resize(layout);
        _members.Add(member);
        Log(GroupEventKind.Joined, member.Name, 0);
    }

    /// <summary>Removes a member. Its partitions go to their successors, or are left without an owner.</summary>
    public void Remove(MemberState member, GroupEventKind reason)
    {
        _members.RemoveAll(listed => listed.Seat == member.Seat);
        _successors.AsSpan().Replace(member.Seat, Nobody);
        int owned = _owners.AsSpan().Count(member.Seat);
        for (int partition = 0; partition < _owners.Length; partition++)
        {
            if (_owners[partition] == member.Seat) Assign(partition, _successors[partition]);
        }

        Log(reason, member.Name, owned);
    }

    /// <summary>A member that drains is nobody's successor. One that stops draining keeps what it has.</summary>
    public void SetDraining(byte seat, bool isDraining)
    {
        int index = _members.FindIndex(member => member.Seat == seat);
        if (_members[index].IsDraining == isDraining) return;
        (_members[index], IsChanged) = (_members[index] with { IsDraining = isDraining }, true);
        for (int partition = 0; partition < _owners.Length; partition++)
        {
            if ((isDraining ? _successors : _owners)[partition] == seat) _successors[partition] = Nobody;
        }
    }

    /// <summary>Changes a partition's owner. The first owner of a partition with replicas is its only in-sync replica.</summary>
    public void Assign(int partition, byte seat)
    {
        (_owners[partition], _successors[partition], IsChanged) = (seat, Nobody, true);
        if (seat != Nobody && _inSync.Length > 0 && _inSync[partition].IsEmpty) _inSync[partition] = [ReplicaAt(seat)];
    }

    /// <summary>Asks a partition's owner to give it to this seat.</summary>
    public void Plan(int partition, byte seat) => (_successors[partition], IsChanged) = (seat, true);

    /// <summary>A successor that is no longer in sync loses its claim in the same write.</summary>
    public void SetInSync(int partition, ImmutableArray<Guid> replicas)
    {
        if (_inSync[partition].SequenceEqual(replicas)) return;
        (_inSync[partition], IsChanged) = (replicas, true);
        if (_successors[partition] != Nobody && !replicas.Contains(ReplicaAt(_successors[partition]))) _successors[partition] = Nobody;
    }

    public void Grow(int count)
    {
        _formerCounts = [.. _formerCounts.Append(Layout.Count).TakeLast(GroupLayout.MaxFormerCounts)];
        Log(GroupEventKind.Grown, "", count - Layout.Count);
        Resize(Layout with { Count = count });
    }

    /// <summary>Makes all tokens higher than a number. Work with a lower token restarts on its owner.</summary>
    public void RaiseAbove(long token)
    {
        _restartThreshold = Math.Max(_restartThreshold, token);
        Log(GroupEventKind.TokensRaised, "", 0);
    }

    public void Log(GroupEventKind kind, string member, int partitions)
    {
        IsChanged = true;
        if (_events is [.., var last] && last.Kind == kind && last.Member == member && Math.Abs(_date - last.At) < EventSpan)
        {
            _events[^1] = last with { Partitions = int.CreateSaturating((long)last.Partitions + partitions) };
            return;
        }

        if (_events.Count == GroupLayout.MaxEvents) _events.RemoveAt(0);
        _events.Add(new(_date, kind, member, partitions));
    }

    private Guid ReplicaAt(byte seat) => _members.First(member => member.Seat == seat).Replica;

    private void Resize(GroupLayout layout)
    {
        byte[] added = [.. Enumerable.Repeat(Nobody, layout.Count - _owners.Length)];
        (Layout, _owners, _successors) = (layout, [.. _owners, .. added], [.. _successors, .. added]);
        if (layout.Kind == GroupKind.Replicas) _inSync = [.. _inSync, .. added.Select(_ => ImmutableArray<Guid>.Empty)];
    }
}
