using Microsoft.Extensions.Logging;
using Tenure.Node;

namespace Tenure.Server.Maintenance;

/// <summary>
/// Checks the size of this member's data once a second. Other members accept writes without checking this member's quota,
/// which may be lower than theirs.
/// </summary>
internal sealed class SpaceWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ClusterNode _node;
    private readonly SpaceQuota _quota;
    private readonly SizeCompaction? _compaction;
    private readonly ILogger _logger;
    private readonly PeriodicTask _task;
    private long _seen;
    private bool _hasWarned;

    public SpaceWatch(ClusterNode node, SpaceQuota quota, SizeCompaction? compaction, TimeProvider time, ILogger logger)
    {
        (_node, _quota, _compaction, _logger) = (node, quota, compaction, logger);
        _seen = node.Root.Size;
        WarnIfAboveBudget();
        _task = new PeriodicTask("keep the data within its quota", Interval, CheckAsync, node.Observer, time);
    }

    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        long size = _node.Root.Size;
        if (_compaction is not null) await _compaction.CompactIfDueAsync(_quota.Limit, cancellationToken);
        // After an operator has ended the alarm, only a further write raises it again.
        if (size > _seen) await _quota.HasRoomAsync(needed: 0, cancellationToken);
        _seen = size;
        WarnIfAboveBudget();
    }

    private void WarnIfAboveBudget()
    {
        long size = _node.Root.Size;
        if (size > _quota.Budget && !_hasWarned) _logger.StoreAboveBudget(size, _quota.Budget, _quota.Limit);
        // A size that moves around the budget does not warn each time.
        _hasWarned = size > (_hasWarned ? _quota.Budget / 2 : _quota.Budget);
    }
}
