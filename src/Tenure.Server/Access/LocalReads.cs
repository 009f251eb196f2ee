using Tenure.Node;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>The root for serializable reads and new watches, which usually need no message to another member.</summary>
internal static class LocalReads
{
    /// <summary>
    /// Returns a root whose rules may decide about a read. The member first requests newer ones if its own are old, or if
    /// they refuse the caller, who may have just got the permission at another member.
    /// </summary>
    public static ValueTask<StoreRoot> ReadLocalAsync(this IClusterNode node, KeyRange range, CancellationToken cancellationToken) =>
        node.IsRootRecent && node.Root is var root && root.Rights.RefuseRead(range) is null
            ? ValueTask.FromResult(root)
            : node.ReadOrFallBackAsync(cancellationToken);

    /// <summary>Does the same for all reads and comparisons of a transaction.</summary>
    public static ValueTask<StoreRoot> ReadLocalAsync(
        this IClusterNode node, TransactionCommand transaction, CancellationToken cancellationToken) =>
        node.IsRootRecent && node.Root is var root && root.Refuse(transaction) is null
            ? ValueTask.FromResult(root)
            : node.ReadOrFallBackAsync(cancellationToken);
}
