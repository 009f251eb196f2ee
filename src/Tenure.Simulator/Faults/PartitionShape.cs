namespace Tenure.Simulator.Faults;

internal enum PartitionShape : byte
{
    /// <summary>The victim is alone.</summary>
    Isolate,

    /// <summary>The victim is on the smaller side, which is as large as possible without a quorum.</summary>
    Minority,

    /// <summary>Nobody receives from the victim.</summary>
    OneWayOut,

    /// <summary>The victim receives from nobody.</summary>
    OneWayIn,

    /// <summary>Two sides that are connected only through the victim.</summary>
    Bridge,

    /// <summary>Only the victim and its neighbour cannot reach each other.</summary>
    Pair,
}

internal static class PartitionShapes
{
    public static string Name(this PartitionShape shape) => shape switch
    {
        PartitionShape.Isolate => "isolate",
        PartitionShape.Minority => "minority",
        PartitionShape.OneWayOut => "one-way-out",
        PartitionShape.OneWayIn => "one-way-in",
        PartitionShape.Bridge => "bridge",
        _ => "pair",
    };

    /// <summary>Returns the directions that are cut.</summary>
    public static IEnumerable<(int From, int To)> Directions(this PartitionShape shape, int machines, int victim)
    {
        int[] others = [.. Enumerable.Range(1, machines - 1).Select(step => (victim + step) % machines)];
        return shape switch
        {
            PartitionShape.Isolate => BothWays([victim], others),
            PartitionShape.Minority =>
                BothWays([victim, .. others.Take(Math.Max(0, (machines - 1) / 2 - 1))], others.Skip(Math.Max(0, (machines - 1) / 2 - 1))),
            PartitionShape.OneWayOut => others.Select(other => (victim, other)),
            PartitionShape.OneWayIn => others.Select(other => (other, victim)),
            PartitionShape.Bridge => BothWays(others.Take(others.Length / 2), others.Skip(others.Length / 2)),
            _ => BothWays([victim], others.Take(1)),
        };
    }

    private static IEnumerable<(int From, int To)> BothWays(IEnumerable<int> left, IEnumerable<int> right) =>
        from one in left
        from other in right
        from direction in new[] { (one, other), (other, one) }
        select direction;
}
