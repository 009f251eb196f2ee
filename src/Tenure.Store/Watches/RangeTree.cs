namespace Tenure.Store;

/// <summary>
/// Ranges of keys that may overlap, each with a value. It is an interval tree: ranges are sorted by their starts, and each
/// node knows the latest end below it. Scattered priorities keep it balanced, as in a treap. No range is a single key.
/// </summary>
internal sealed class RangeTree<TValue>
{
    private Node? _root;
    private ulong _priority;

    public bool IsEmpty => _root is null;

    /// <summary>Adds a range that is not in the tree.</summary>
    public void Add(KeyRange range, TValue value)
    {
        // This is a linear congruential generator, so the tree has the same shape in each simulation.
        _priority = unchecked((_priority * 6364136223846793005) + 1442695040888963407);
        (Node? before, Node? after) = Split(_root, range);
        _root = Join(Join(before, new Node(range, value, _priority)), after);
    }

    public void Remove(KeyRange range)
    {
        (Node? before, Node? after) = Split(_root, range);
        _root = Join(before, after);
    }

    /// <summary>Adds the value of each range that contains one of the keys. Returns how many ranges it has checked.</summary>
    public int Find(ReadOnlySpan<Bytes> sortedKeys, List<TValue> found) => Find(_root, sortedKeys, found);

    private static int Find(Node? node, ReadOnlySpan<Bytes> keys, List<TValue> found)
    {
        if (node is null || keys.IsEmpty) return 0;
        if (!node.EndsLast.Range.IsBeforeEnd(keys[0])) return 1;

        int cost = 1 + Find(node.Left, keys, found);
        int start = keys.BinarySearch(node.Range.Start);
        keys = keys[(start < 0 ? ~start : start)..];
        if (!keys.IsEmpty && node.Range.IsBeforeEnd(keys[0])) found.Add(node.Value);
        return cost + Find(node.Right, keys, found);
    }

    /// <summary>Neither part contains the range itself.</summary>
    private static (Node? Before, Node? After) Split(Node? node, KeyRange range)
    {
        if (node is null) return (null, null);
        int order = (range.Start, range.End).CompareTo((node.Range.Start, node.Range.End));
        if (order == 0) return (node.Left, node.Right);
        (Node? before, Node? after) = Split(order < 0 ? node.Left : node.Right, range);
        return order < 0 ? (before, node.Link(after, node.Right)) : (node.Link(node.Left, before), after);
    }

    private static Node? Join(Node? before, Node? after)
    {
        if (before is null || after is null) return before ?? after;
        return before.Priority > after.Priority
            ? before.Link(before.Left, Join(before.Right, after))
            : after.Link(Join(before, after.Left), after.Right);
    }

    private sealed class Node(KeyRange range, TValue value, ulong priority)
    {
        public KeyRange Range => range;

        public TValue Value => value;

        public ulong Priority => priority;

        public Node? Left { get; private set; }

        public Node? Right { get; private set; }

        /// <summary>The node of this subtree whose range has the latest end.</summary>
        public Node EndsLast { get => field ?? this; private set; }

        public Node Link(Node? left, Node? right)
        {
            Left = left;
            Right = right;
            EndsLast = Later(Later(this, left?.EndsLast), right?.EndsLast);
            return this;
        }

        private static Node Later(Node one, Node? other) =>
            other is not null && !one.Range.IsUnbounded && other.Range.IsBeforeEnd(one.Range.End) ? other : one;
    }
}
