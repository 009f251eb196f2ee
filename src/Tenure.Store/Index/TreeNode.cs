namespace Tenure.Store;

/// <summary>
/// A node of a <see cref="PersistentTree{TKey,TValue,TOrder}"/>. The length of its arrays is the number of its entries.
/// The array of keys is replaced and never written to, so that a node and its copy can share it. Only the edit that
/// owns the node writes to the other array.
/// </summary>
/// <param name="owner">The edit that created this node and may change it.</param>
/// <param name="keys">In a leaf, these are the keys. In a branch there is one key for each child. It is not greater
/// than any key in that child, and greater than all keys in the previous child. The first one is never used.</param>
internal abstract class TreeNode<TKey>(object owner, TKey[] keys)
{
    public object Owner { get; } = owner;

    public TKey[] Keys { get; set; } = keys;

    public int Count => Keys.Length;

    /// <summary>The greatest key below this node, which must not be empty.</summary>
    public TKey LastKey => this is TreeBranch<TKey> branch ? branch.Children[^1].LastKey : Keys[^1];

    /// <summary>Null until a reader of keys needs it, and again after each change below this node.</summary>
    public KeyTally? Tally { get; set; }
}

internal sealed class TreeLeaf<TKey, TValue>(object owner, TKey[] keys, TValue[] values) : TreeNode<TKey>(owner, keys)
{
    public TValue[] Values { get; set; } = values;
}

internal sealed class TreeBranch<TKey>(object owner, TKey[] keys, TreeNode<TKey>[] children) : TreeNode<TKey>(owner, keys)
{
    public TreeNode<TKey>[] Children { get; set; } = children;
}
