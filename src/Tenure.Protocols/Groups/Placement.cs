using static Tenure.Protocols.Groups.GroupState;

namespace Tenure.Protocols.Groups;

/// <summary>
/// Decides which member gets which partition. The result depends only on the constructor's arguments. Safety does not depend on
/// it, because it takes no partition from an owner: it only names successors.
/// </summary>
internal sealed class Placement
{
    private readonly GroupDraft _draft;
    private readonly int[]? _weights;
    private readonly ListCoverage? _lists;

    /// <summary>For each seat, the weight that it has after the planned moves.</summary>
    private readonly int[] _loads = new int[Nobody + 1];

    /// <summary>Partitions without names are spread by their number, so that new names are spread too.</summary>
    private readonly int[] _emptyLoads = new int[Nobody + 1];

    /// <summary>The members that take partitions, the newest first. In a rolling restart, the newest stop last.</summary>
    private readonly MemberState[] _takers;

    /// <param name="draft">Is changed by the methods. Do not change its members or owners while you use this object.</param>
    /// <param name="weights">The number of names in each partition; null if all partitions weigh the same.</param>
    /// <param name="lists">Null unless the members have different lists of names.</param>
    public Placement(GroupDraft draft, int[]? weights, ListCoverage? lists = null)
    {
        (_draft, _weights, _lists) = (draft, weights, lists);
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
    /// <param name="leaving">The seat of a member that cannot keep its partitions, even if no other lists all their names.</param>
    public void Evacuate(byte? leaving = null)
    {
        HashSet<byte> draining = [.. _draft.Members.Where(member => member.IsDraining).Select(member => member.Seat)];
        if (draining.Count == 0) return;
        foreach (int partition in HeaviestFirst(partition => draining.Contains(FinalOwner(partition))))
        {
            if (LeastLoaded(partition) is { } seat && (Covers(partition, seat) || FinalOwner(partition) == leaving)) Move(partition, seat);
        }
    }

    /// <summary>Names a successor for each partition in which another member lists the owner's names and more.</summary>
    public void MoveToLongerLists(IEnumerable<int> partitions)
    {
        foreach (int partition in partitions)
        {
            MemberState? taker = _takers.Where(member => _lists!.ListsMore(partition, member.Seat) && Covers(partition, member.Seat))
                .MinBy(member => LoadsOf(partition)[member.Seat]);
            if (taker is not null) Move(partition, taker.Seat);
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
        MemberState? next = _takers.Skip(index + 1).Concat(_takers.Take(index))
            .FirstOrDefault(member => CanTake(partition, member) && Covers(partition, member.Seat));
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

    /// <summary>Chooses among the members whose lists fit best. While the owner takes partitions, these have just its names.</summary>
    private byte? LeastLoaded(int partition)
    {
        int[] loads = LoadsOf(partition);
        byte? best = null;
        (int, int) bestRank = (int.MaxValue, 0);
        foreach (MemberState member in _takers)
        {
            (int Distance, int Load) rank = (_lists?.Distance(partition, member.Seat) ?? 0, loads[member.Seat]);
            if (rank.CompareTo(bestRank) >= 0 || !CanTake(partition, member)) continue;
            best = member.Seat;
            bestRank = rank;
        }

        return best;
    }

    private bool Covers(int partition, byte seat) => _lists?.Covers(partition, seat) != false;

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
