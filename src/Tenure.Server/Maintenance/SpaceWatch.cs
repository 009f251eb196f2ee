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
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private bool _hasWarned;

    public SpaceWatch(ClusterNode node, SpaceQuota quota, SizeCompaction? compaction, TimeProvider time, ILogger logger)
    {
        (_node, _quota, _compaction, _logger) = (node, quota, compaction, logger);
        _watching = WatchAsync(time);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task WatchAsync(TimeProvider time)
    {
        for (long seen = _node.Root.Size; ;)
        {
            WarnIfAboveBudget();
            await Task.Delay(Interval, time, _stop.Token);
            long size = _node.Root.Size;
            try
            {
                if (_compaction is not null) await _compaction.CompactIfDueAsync(_quota.Limit, _stop.Token);
                // After an operator has ended the alarm, only a further write raises it again.
                if (size > seen) await _quota.HasRoomAsync(needed: 0, _stop.Token);
            }
            catch (NodeException)
            {
                // There is no quorum, so there are no writes either. The next one is noticed.
            }

            seen = size;
        }
    }

    private void WarnIfAboveBudget()
    {
        long size = _node.Root.Size;
        if (size > _quota.Budget && !_hasWarned) _logger.StoreAboveBudget(size, _quota.Budget, _quota.Limit);
        // A size that moves around the budget does not warn each time.
        _hasWarned = size > (_hasWarned ? _quota.Budget / 2 : _quota.Budget);
    }
}
