namespace Tenure.Store;

/// <summary>
/// Evaluates many comparisons of ranges in one pass over the keys. Every member must evaluate comparisons while it
/// applies the entry, and a pass for each of a thousand comparisons would stall the whole cluster.
/// </summary>
/// <remarks>
/// The ends of the ranges divide the keys into segments, which each comparison covers whole or not at all. Only a few
/// keys of a segment can make a comparison fail: those with the smallest or largest value of a target, and one for each
/// value that a "not equal" forbids.
/// </remarks>
internal static class ComparisonSweep
{
    /// <summary>Returns whether each of the comparisons holds. None of them may be for a single key.</summary>
    public static Dictionary<Comparison, bool> Run(in Keyspace keyspace, IReadOnlyCollection<Comparison> comparisons)
    {
        Dictionary<Comparison, bool> holds = new(ReferenceEqualityComparer.Instance);
        IEnumerable<Bytes> ends = comparisons.Where(comparison => !comparison.Range.IsUnbounded).Select(comparison => comparison.Range.End);
        Bytes[] bounds = [.. comparisons.Select(comparison => comparison.Range.Start).Concat(ends).Distinct().Order()];
        KeyRangeSet compared = new();
        foreach (Comparison comparison in comparisons.OrderBy(comparison => comparison.Range.Start)) compared.Add(comparison.Range);
        for (int i = 0; i < bounds.Length; i++)
        {
            // The keys between the ranges do not count towards the cost of the transaction, so they must not be visited.
            Bytes start = bounds[i];
            if (!compared.Contains(start)) continue;
            KeyRange segment = i + 1 < bounds.Length ? new(start, bounds[i + 1]) : KeyRange.From(start);
            if (!keyspace.Scan(segment, keyspace.Revision).Any()) continue;
            Comparison[] open = [.. comparisons.Where(
                comparison => comparison.Range.Contains(start) && holds.GetValueOrDefault(comparison, true))];
            if (open.Length == 0) continue;

            List<KeyValue> critical = CriticalKeys(keyspace.Scan(segment, keyspace.Revision), open);
            foreach (Comparison comparison in open)
                holds[comparison] = critical.TrueForAll(kv => ComparisonEvaluation.Holds(kv, comparison));
        }

        foreach (Comparison comparison in comparisons) holds.TryAdd(comparison, ComparisonEvaluation.HoldsWithoutKeys(comparison));
        return holds;
    }

    private static List<KeyValue> CriticalKeys(IEnumerable<KeyValue> segment, Comparison[] comparisons)
    {
        ComparisonTarget[] targets = [.. comparisons.Select(comparison => comparison.Target).Distinct()];
        HashSet<Operand> forbidden =
            [.. comparisons.Where(comparison => comparison.Operator == ComparisonOperator.NotEqual).Select(Operand.Of)];
        List<KeyValue> critical = [];
        var smallest = new KeyValue[targets.Length];
        var largest = new KeyValue[targets.Length];
        foreach (KeyValue kv in segment)
        {
            for (int i = 0; i < targets.Length; i++)
            {
                Operand operand = Operand.Of(kv, targets[i]);
                if (smallest[i] is null || operand.CompareTo(Operand.Of(smallest[i], targets[i])) < 0) smallest[i] = kv;
                if (largest[i] is null || operand.CompareTo(Operand.Of(largest[i], targets[i])) > 0) largest[i] = kv;
                if (forbidden.Count > 0 && forbidden.Remove(operand)) critical.Add(kv);
            }
        }

        return [.. smallest, .. largest, .. critical];
    }
}
