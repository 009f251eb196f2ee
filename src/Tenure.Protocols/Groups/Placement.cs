using static Tenure.Protocols.Groups.GroupState;

namespace Tenure.Protocols.Groups;

/// <summary>
/// Decides which member gets which partition. The result depends only on the draft and the weights. Safety does not depend on
/// it, because it takes no partition from an owner: it only names successors.
/// </summary>
internal sealed class Placement
{
    private readonly GroupDraft _draft;
    private readonly int[]? _weights;

    /// <summary>For each seat, the weight that it has after the planned moves.</summary>
    private readonly int[] _loads = new int[Nobody + 1];

    /// <summary>Partitions without names are spread by their number, so that new names are spread too.</summary>
    private readonly int[] _emptyLoads = new int[Nobody + 1];

    /// <summary>The members that take partitions, the newest first. In a rolling restart, the newest stop last.</summary>
    private readonly MemberState[] _takers;

    /// <param name="draft">Is changed by the methods. Do not change its members or owners while you use this object.</param>
    /// <param name="weights">The number of names in each partition; null if all partitions weigh the same.</param>
    public Placement(GroupDraft draft, int[]? weights)
    {
        (_draft, _weights) = (draft, weights);
        _takers = [.. draft.Members.Where(member => !member.IsDraining).Reverse()];
        for (int partition = 0; partition < draft.Owners.Length; partition++)
            LoadsOf(partition)[FinalOwner(partition)] += Weight(partition);
    }

    /// <summary>Gives each partition without an owner to the least loaded member that can take it.</summary>
    public void AssignUnowned()
    {
        foreach (int partition in HeaviestFirst(partition => _draft.Owners[partition] == Nobody))
        {
            if ((LeastLoaded(partition) ?? DrainingReplica(partition)) is not { } seat) continue;
            Shift(partition, seat);
            _draft.Assign(partition, seat);
        }
    }

    /// <summary>Names a successor for each partition of a draining member. A partition that nobody can take stays where it is.</summary>
    public void Evacuate()
    {
        HashSet<byte> draining = [.. _draft.Members.Where(member => member.IsDraining).Select(member => member.Seat)];
        if (draining.Count == 0) return;
        foreach (int partition in HeaviestFirst(partition => draining.Contains(FinalOwner(partition))))
        {
            if (LeastLoaded(partition) is { } seat) Move(partition, seat);
        }
    }

    /// <summary>
    /// Plans moves from the most loaded members to the least loaded. A move never leaves the taker with more than the giver,
    /// so no later plan moves it back, and a join moves only the new member's share.
    /// </summary>
    public void Rebalance()
    {
        foreach (int[] loads in (int[][])[_loads, _emptyLoads])
        {
            ILookup<byte, int> settled = HeaviestFirst(partition => LoadsOf(partition) == loads && _draft.Successors[partition] == Nobody)
                .Reverse()
                .ToLookup(partition => _draft.Owners[partition]);
            List<(byte Seat, List<int> Partitions)> givers =
                [.. _takers.Reverse().Select(member => (member.Seat, settled[member.Seat].ToList()))];
            while (givers.Count > 0)
            {
                (byte Seat, List<int> Partitions) giver = givers.MaxBy(each => loads[each.Seat]);
                if (!TryMoveOne(giver.Seat, giver.Partitions, loads)) givers.Remove(giver);
            }
        }
    }

    /// <summary>
    /// Gives a partition whose work fails to the next member of the list, and returns whether there is one. The least loaded
    /// member would not do, because two broken members would keep giving it to each other.
    /// </summary>
    public bool TryPassOn(int partition)
    {
        byte owner = _draft.Owners[partition];
        int index = Array.FindIndex(_takers, member => member.Seat == owner);
        MemberState? next = _takers.Skip(index + 1).Concat(_takers.Take(index)).FirstOrDefault(member => CanTake(partition, member));
        if (next is null) return false;
        Shift(partition, next.Seat);
        _draft.Assign(partition, next.Seat);
        return true;
    }

    private bool TryMoveOne(byte giver, List<int> lightestFirst, int[] loads)
    {
        for (int index = lightestFirst.Count - 1; index >= 0; index--)
        {
            int partition = lightestFirst[index];
            if (LeastLoaded(partition) is not { } taker || loads[giver] - loads[taker] < 2 * Weight(partition)) continue;
            Move(partition, taker);
            lightestFirst.RemoveAt(index);
            return true;
        }

        return false;
    }

    private byte? LeastLoaded(int partition)
    {
        int[] loads = LoadsOf(partition);
        byte? best = null;
        foreach (MemberState member in _takers)
        {
            if ((best is null || loads[member.Seat] < loads[best.Value]) && CanTake(partition, member)) best = member.Seat;
        }

        return best;
    }

    /// <summary>Only an owner can bring other replicas into sync, so without this member the partition would never get one.</summary>
    private byte? DrainingReplica(int partition) =>
        _draft.Layout.Kind == GroupKind.Replicas ? _draft.Members.LastOrDefault(member => _draft.IsInSync(partition, member))?.Seat : null;

    private bool CanTake(int partition, MemberState member) =>
        _draft.IsInSync(partition, member) && (_draft.Layout.Kind != GroupKind.Places || _loads[member.Seat] == 0);

    private void Move(int partition, byte seat)
    {
        Shift(partition, seat);
        _draft.Plan(partition, seat);
    }

    private void Shift(int partition, byte seat)
    {
        LoadsOf(partition)[FinalOwner(partition)] -= Weight(partition);
        LoadsOf(partition)[seat] += Weight(partition);
    }

    private IEnumerable<int> HeaviestFirst(Func<int, bool> isWanted)
    {
        int[] wanted = [.. Enumerable.Range(0, _draft.Owners.Length).Where(isWanted)];
        return _weights is null ? wanted : wanted.OrderByDescending(Weight);
    }

    private byte FinalOwner(int partition) => _draft.Successors[partition] is var seat and not Nobody ? seat : _draft.Owners[partition];

    private int Weight(int partition) => Math.Max(1, _weights?[partition] ?? 1);

    private int[] LoadsOf(int partition) => _weights?[partition] == 0 ? _emptyLoads : _loads;
}
