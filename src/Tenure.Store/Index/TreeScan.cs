namespace Tenure.Store;

/// <summary>Visits the entries of a tree in order, beginning at a key. Nobody may edit the tree at the same time.</summary>
internal struct TreeScan<TKey, TValue, TOrder>
    where TOrder : struct, IComparer<TKey>
{
    // With 32 entries per node, a tree with six levels has more keys than any machine can store.
    private readonly List<(TreeBranch<TKey> Branch, int Child)> _path = new(6);
    private readonly Func<TreeNode<TKey>, bool>? _skips;
    private TreeLeaf<TKey, TValue> _leaf;
    private int _index;

    public TreeScan(TreeNode<TKey> root, TKey from, Func<TreeNode<TKey>, bool>? skips)
    {
        _skips = skips;
        TreeNode<TKey> node = root;
        while (node is TreeBranch<TKey> branch)
        {
            int child = PersistentTree<TKey, TValue, TOrder>.ChildFor(branch, from);
            _path.Add((branch, child));
            node = branch.Children[child];
        }
        _leaf = (TreeLeaf<TKey, TValue>)node;
        int index = PersistentTree<TKey, TValue, TOrder>.IndexOf(node, from);
        _index = (index < 0 ? ~index : index) - 1;
    }

    public readonly TKey Key => _leaf.Keys[_index];

    public readonly ref readonly TValue Value => ref _leaf.Values[_index];

    public bool MoveNext()
    {
        while (++_index >= _leaf.Count)
        {
            if (!NextLeaf()) return false;
        }
        return true;
    }

    private bool NextLeaf()
    {
        while (_path.Count > 0)
        {
            (TreeBranch<TKey> branch, int child) = _path[^1];
            if (++child == branch.Count)
            {
                _path.RemoveAt(_path.Count - 1);
                continue;
            }

            _path[^1] = (branch, child);
            TreeNode<TKey> node = branch.Children[child];
            if (_skips?.Invoke(node) == true) continue;
            if (node is TreeBranch<TKey> below)
            {
                _path.Add((below, -1));
                continue;
            }

            _leaf = (TreeLeaf<TKey, TValue>)node;
            _index = -1;
            return true;
        }
        return false;
    }
}
