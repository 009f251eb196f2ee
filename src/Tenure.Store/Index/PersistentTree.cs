namespace Tenure.Store;

/// <summary>
/// A B+ tree whose versions share their common parts. A change copies one node per level, and does not change any
/// earlier version. So readers need no lock. Use a <see cref="TreeEditor{TKey,TValue,TOrder}"/> to change it.
/// </summary>
internal readonly struct PersistentTree<TKey, TValue, TOrder>(TreeNode<TKey> root, int count)
    where TOrder : struct, IComparer<TKey>
{
    public static readonly PersistentTree<TKey, TValue, TOrder> Empty =
        new(new TreeLeaf<TKey, TValue>(new object(), [], []), 0);

    public TreeNode<TKey> Root { get; } = root;

    public int Count { get; } = count;

    public bool TryFind(TKey key, out TValue value)
    {
        TreeNode<TKey> node = Root;
        while (node is TreeBranch<TKey> branch) node = branch.Children[ChildFor(branch, key)];
        int index = IndexOf(node, key);
        value = index >= 0 ? ((TreeLeaf<TKey, TValue>)node).Values[index] : default!;
        return index >= 0;
    }

    /// <summary>Returns all entries from <paramref name="key"/> on, in order.</summary>
    /// <param name="skips">Gets each subtree after the first leaf before the scan enters it, and may leave it out.</param>
    public TreeScan<TKey, TValue, TOrder> From(TKey key, Func<TreeNode<TKey>, bool>? skips = null) => new(Root, key, skips);

    /// <summary>
    /// Returns the position of the key in a leaf. If the key is missing, returns the complement of the position where
    /// it belongs.
    /// </summary>
    public static int IndexOf(TreeNode<TKey> leaf, TKey key)
    {
        TKey[] keys = leaf.Keys;
        int low = 0;
        int high = keys.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = default(TOrder).Compare(keys[middle], key);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }
        return ~low;
    }

    /// <summary>Returns the child that may contain the key. This is the last child that does not begin after it.</summary>
    public static int ChildFor(TreeBranch<TKey> branch, TKey key)
    {
        TKey[] keys = branch.Keys;
        int low = 1;
        int high = keys.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            if (default(TOrder).Compare(keys[middle], key) <= 0) low = middle + 1;
            else high = middle - 1;
        }
        return low - 1;
    }
}
