namespace Tenure.Store;

/// <summary>
/// What a subtree of keys holds, so that a reader need not visit it. A deleted key stays in the tree until a compaction, and
/// each page of a list counts all remaining keys. The first reader that needs a tally leaves it in the node for all later
/// ones, so writers pay nothing for it. Two threads may do that at once, and get equal tallies.
/// </summary>
/// <param name="Live">How many of the keys are not deleted.</param>
/// <param name="Newest">The revision of the last change. The tally says nothing about earlier revisions.</param>
internal sealed record KeyTally(long Live, Revision Newest)
{
    public static KeyTally Of(TreeNode<Bytes> node) => node.Tally ??= Add(node);

    /// <summary>Whether all keys below the node were deleted by this revision. It looks no further than the first live one.</summary>
    public static bool IsDeleted(TreeNode<Bytes> node, Revision revision) => !HasLive(node) && Of(node).Newest <= revision;

    private static bool HasLive(TreeNode<Bytes> node)
    {
        if (node.Tally is { } known) return known.Live > 0;
        return node is TreeBranch<Bytes> branch
            ? Array.Exists(branch.Children, HasLive)
            : Array.Exists(((TreeLeaf<Bytes, KeyHistory>)node).Values, history => !history.Latest.IsTombstone);
    }

    private static KeyTally Add(TreeNode<Bytes> node)
    {
        long live = 0;
        long newest = 0;
        if (node is TreeBranch<Bytes> branch)
        {
            foreach (TreeNode<Bytes> child in branch.Children)
            {
                KeyTally below = Of(child);
                live += below.Live;
                newest = Math.Max(newest, below.Newest.Value);
            }
        }
        else
        {
            foreach (KeyHistory history in ((TreeLeaf<Bytes, KeyHistory>)node).Values)
            {
                if (!history.Latest.IsTombstone) live++;
                newest = Math.Max(newest, history.Latest.ModRevision.Value);
            }
        }

        return new(live, new Revision(newest));
    }
}
