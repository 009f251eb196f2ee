using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Server.Maintenance;

/// <summary>
/// Compacts when the history needs the space, however young it is. No retention time can promise that, because it does
/// not know how fast clients write.
/// </summary>
internal sealed class SizeCompaction(ClusterNode node, ILogger logger)
{
    /// <summary>The smallest size since the last compaction that was due.</summary>
    private long _minSize;

    /// <summary>
    /// Compacts if half of the space that was free after the last compaction is used. Under steady writes, the history
    /// then takes between one and two thirds of the space that the present keys leave.
    /// </summary>
    /// <exception cref="NodeException">There is no quorum.</exception>
    public async Task CompactIfDueAsync(long limit, CancellationToken cancellationToken)
    {
        long size = node.Root.Size;
        _minSize = Math.Min(_minSize, size);
        if (node.Status.Role != Role.Leader || size <= _minSize + (Math.Max(limit - _minSize, 0) / 2)) return;
        await TryHalveHistoryAsync(cancellationToken);
        _minSize = node.Root.Size;
    }

    /// <summary>Drops the older half of the revisions, and returns when their space is free. False if there are none.</summary>
    /// <exception cref="NodeException">There is no quorum.</exception>
    public async Task<bool> TryHalveHistoryAsync(CancellationToken cancellationToken)
    {
        StoreRoot root = node.Root;
        if (root.CompactRevision >= root.Revision) return false;
        Revision at = new(root.Revision.Value - ((root.Revision.Value - root.CompactRevision.Value) / 2));
        CommandResult result = await node.ProposeAsync(new CompactCommand(at), cancellationToken);
        if (result is CompactResult) logger.Compacted(at.Value);
        await node.SweepAsync(cancellationToken);
        return result is CompactResult or CommandFailure { Error: StoreError.Compacted };
    }
}
