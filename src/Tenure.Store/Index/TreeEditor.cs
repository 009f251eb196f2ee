namespace Tenure.Store;

/// <summary>
/// Changes a tree. Between two calls of <see cref="Freeze"/>, each node is copied at most once. The editor can change
/// its own new nodes directly, because nobody else has seen them yet.
/// </summary>
internal sealed class TreeEditor<TKey, TValue, TOrder>(PersistentTree<TKey, TValue, TOrder> tree)
    where TOrder : struct, IComparer<TKey>
{
    /// <summary>The most entries of a node. With more, copies would be expensive; with fewer, searches would be deep.</summary>
    public const int MaxEntries = 32;

    /// <summary>A node with fewer entries is merged with a neighbour, if the result has room to grow.</summary>
    private const int MinEntries = MaxEntries / 4;
    private const int MaxJoined = MaxEntries * 3 / 4;

    private TreeNode<TKey> _root = tree.Root;
    private int _count = tree.Count;
    private object? _edit;

    /// <summary>
    /// The present tree. It is valid only until the next change; <see cref="Freeze"/> returns one that stays valid.
    /// </summary>
    public PersistentTree<TKey, TValue, TOrder> Current => new(_root, _count);

    /// <summary>Returns the present tree, which stays valid.</summary>
    public PersistentTree<TKey, TValue, TOrder> Freeze()
    {
        _edit = null;
        return Current;
    }

    /// <summary>
    /// Returns a reference to the key's value. A new key is added with the default value. The reference is valid only
    /// until the next change.
    /// </summary>
    public ref TValue Slot(TKey key, out bool existed)
    {
        _root = Owned(_root);
        if (_root.Count >= MaxEntries) _root = SplitRoot();
        TreeNode<TKey> node = _root;
        while (node is TreeBranch<TKey> branch) node = OwnedChild(branch, key);
        return ref LeafSlot((TreeLeaf<TKey, TValue>)node, key, out existed);
    }

    public bool Remove(TKey key)
    {
        if (!Current.TryFind(key, out _)) return false;
        _root = Owned(_root);
        RemoveBelow(_root, key);
        if (_root is TreeBranch<TKey> branch) _root = Collapsed(branch);
        _count--;
        return true;
    }

    private object Edit => _edit ??= new object();

    private ref TValue LeafSlot(TreeLeaf<TKey, TValue> leaf, TKey key, out bool existed)
    {
        int index = PersistentTree<TKey, TValue, TOrder>.IndexOf(leaf, key);
        existed = index >= 0;
        if (existed) return ref leaf.Values[index];
        index = ~index;
        leaf.Keys = Inserted(leaf.Keys, index, key);
        leaf.Values = Inserted(leaf.Values, index, default!);
        _count++;
        return ref leaf.Values[index];
    }

    /// <summary>
    /// Returns the child for this key, ready to be changed. A full child is split on the way down, so there is always
    /// room for a split below it.
    /// </summary>
    private TreeNode<TKey> OwnedChild(TreeBranch<TKey> branch, TKey key)
    {
        int index = PersistentTree<TKey, TValue, TOrder>.ChildFor(branch, key);
        TreeNode<TKey> child = branch.Children[index] = Owned(branch.Children[index]);
        if (child.Count < MaxEntries) return child;

        TreeNode<TKey> right = Split(child);
        branch.Keys = Inserted(branch.Keys, index + 1, right.Keys[0]);
        branch.Children = Inserted(branch.Children, index + 1, right);
        return default(TOrder).Compare(right.Keys[0], key) <= 0 ? right : child;
    }

    private TreeBranch<TKey> SplitRoot()
    {
        TreeNode<TKey> left = _root;
        TreeNode<TKey> right = Split(left);
        return new(Edit, [left.Keys[0], right.Keys[0]], [left, right]);
    }

    /// <summary>Moves the upper half of a node into a new one. The first key of the new node separates the two.</summary>
    private TreeNode<TKey> Split(TreeNode<TKey> node)
    {
        int middle = node.Count / 2;
        TKey[] upper = node.Keys[middle..];
        node.Keys = node.Keys[..middle];
        if (node is TreeBranch<TKey> branch)
        {
            TreeNode<TKey>[] children = branch.Children;
            branch.Children = children[..middle];
            return new TreeBranch<TKey>(Edit, upper, children[middle..]);
        }
        var leaf = (TreeLeaf<TKey, TValue>)node;
        TValue[] values = leaf.Values;
        leaf.Values = values[..middle];
        return new TreeLeaf<TKey, TValue>(Edit, upper, values[middle..]);
    }

    /// <summary>Removes an existing key below this node.</summary>
    private void RemoveBelow(TreeNode<TKey> node, TKey key)
    {
        if (node is TreeBranch<TKey> branch)
        {
            int index = PersistentTree<TKey, TValue, TOrder>.ChildFor(branch, key);
            TreeNode<TKey> child = branch.Children[index] = Owned(branch.Children[index]);
            RemoveBelow(child, key);
            if (child.Count < MinEntries) Shrink(branch, index);
            return;
        }
        var leaf = (TreeLeaf<TKey, TValue>)node;
        int at = PersistentTree<TKey, TValue, TOrder>.IndexOf(leaf, key);
        leaf.Keys = Removed(leaf.Keys, at);
        leaf.Values = Removed(leaf.Values, at);
    }

    /// <summary>Removes an empty child, or merges a small one with a neighbour that has room.</summary>
    private void Shrink(TreeBranch<TKey> branch, int index)
    {
        if (branch.Children[index].Count == 0)
        {
            RemoveChild(branch, index);
            return;
        }
        if (branch.Count == 1) return;
        int left = Math.Max(index - 1, 0);
        if (branch.Children[left].Count + branch.Children[left + 1].Count > MaxJoined) return;
        Join(branch.Children[left] = Owned(branch.Children[left]), branch.Children[left + 1], branch.Keys[left + 1]);
        RemoveChild(branch, left + 1);
    }

    private static void Join(TreeNode<TKey> left, TreeNode<TKey> right, TKey separator)
    {
        if (left is TreeBranch<TKey> branch)
        {
            // A branch never uses its first key, so only the parent knows where the right half begins.
            branch.Keys = [.. left.Keys, separator, .. right.Keys.AsSpan(1)];
            branch.Children = [.. branch.Children, .. ((TreeBranch<TKey>)right).Children];
            return;
        }
        var leaf = (TreeLeaf<TKey, TValue>)left;
        var other = (TreeLeaf<TKey, TValue>)right;
        leaf.Keys = [.. leaf.Keys, .. other.Keys];
        leaf.Values = [.. leaf.Values, .. other.Values];
    }

    private static void RemoveChild(TreeBranch<TKey> branch, int index)
    {
        branch.Keys = Removed(branch.Keys, index);
        branch.Children = Removed(branch.Children, index);
    }

    private static TreeNode<TKey> Collapsed(TreeBranch<TKey> root) => root.Count switch
    {
        0 => PersistentTree<TKey, TValue, TOrder>.Empty.Root,
        1 => root.Children[0],
        _ => root,
    };

    /// <summary>Returns the node or its copy, ready to be changed. Each change passes here for all nodes on its path.</summary>
    private TreeNode<TKey> Owned(TreeNode<TKey> node)
    {
        if (node.Owner == _edit)
        {
            node.Tally = null;
            return node;
        }

        return node is TreeBranch<TKey> branch
            ? new TreeBranch<TKey>(Edit, branch.Keys, branch.Children.AsSpan().ToArray())
            : new TreeLeaf<TKey, TValue>(Edit, node.Keys, ((TreeLeaf<TKey, TValue>)node).Values.AsSpan().ToArray());
    }

    private static T[] Inserted<T>(T[] array, int index, T item)
    {
        var result = new T[array.Length + 1];
        array.AsSpan(0, index).CopyTo(result);
        result[index] = item;
        array.AsSpan(index).CopyTo(result.AsSpan(index + 1));
        return result;
    }

    private static T[] Removed<T>(T[] array, int index)
    {
        var result = new T[array.Length - 1];
        array.AsSpan(0, index).CopyTo(result);
        array.AsSpan(index + 1).CopyTo(result.AsSpan(index));
        return result;
    }
}
