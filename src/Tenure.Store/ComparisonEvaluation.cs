namespace Tenure.Store;

/// <summary>Evaluates the comparisons of a transaction.</summary>
internal static class ComparisonEvaluation
{
    /// <summary>The version that represents a missing key in comparisons.</summary>
    private static readonly KeyValue Missing = KeyValue.Tombstone(Bytes.Empty, Revision.None);

    /// <summary>Whether the comparison holds for every key of its range.</summary>
    public static bool Holds(in Keyspace keyspace, Comparison comparison)
    {
        if (comparison.Range.IsSingleKey)
            return keyspace.Find(comparison.Range.Start) is { } only ? Holds(only, comparison) : HoldsWithoutKeys(comparison);

        bool hasKeys = false;
        foreach (KeyValue kv in keyspace.Scan(comparison.Range, keyspace.Revision))
        {
            if (!Holds(kv, comparison)) return false;
            hasKeys = true;
        }

        return hasKeys || HoldsWithoutKeys(comparison);
    }

    /// <summary>
    /// For a missing key, numbers count as 0, and a comparison of the value fails, whatever its operator is.
    /// </summary>
    public static bool HoldsWithoutKeys(Comparison comparison) => comparison.Target != ComparisonTarget.Value && Holds(Missing, comparison);

    public static bool Holds(KeyValue kv, Comparison comparison)
    {
        int order = Operand.Of(kv, comparison.Target).CompareTo(Operand.Of(comparison));
        return comparison.Operator switch
        {
            ComparisonOperator.Equal => order == 0,
            ComparisonOperator.NotEqual => order != 0,
            ComparisonOperator.Greater => order > 0,
            _ => order < 0,
        };
    }
}

/// <summary>One side of a comparison: a number, or bytes if the target is the value.</summary>
internal readonly record struct Operand(ComparisonTarget Target, long Number, Bytes Value)
{
    public static Operand Of(Comparison comparison) => comparison.Target == ComparisonTarget.Value
        ? new(comparison.Target, 0, comparison.Value)
        : new(comparison.Target, comparison.Number, default);

    public static Operand Of(KeyValue kv, ComparisonTarget target) => target switch
    {
        ComparisonTarget.Version => new(target, kv.Version, default),
        ComparisonTarget.CreateRevision => new(target, kv.CreateRevision.Value, default),
        ComparisonTarget.ModRevision => new(target, kv.ModRevision.Value, default),
        ComparisonTarget.Lease => new(target, kv.Lease.Value, default),
        _ => new(target, 0, kv.Value),
    };

    public int CompareTo(Operand other) => Target == ComparisonTarget.Value ? Value.CompareTo(other.Value) : Number.CompareTo(other.Number);
}
