using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Server.Maintenance;

/// <summary>
/// Compacts the store without an operator. All members note the revisions, so that a new leader can go on, but only the
/// leader compacts.
/// </summary>
internal sealed class AutoCompaction : IAsyncDisposable
{
    /// <summary>How often the revision is noted in each interval.</summary>
    private const int NotesInInterval = 10;

    private static readonly TimeSpan LongestInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RevisionInterval = TimeSpan.FromMinutes(5);

    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly PeriodicTask _task;
    private Revision _done = Revision.None;

    public AutoCompaction(ClusterNode node, CompactionPolicy policy, TimeProvider time, ILogger logger)
    {
        (_node, _time, _logger) = (node, time, logger);
        _task = policy switch
        {
            PeriodicCompaction periodic => Start(periodic.Kept),
            RevisionCompaction revisions => Start(revisions.Kept),
            _ => throw new InvariantException($"There is no {policy}."),
        };
    }

    private bool IsLeader => _node.Status.Role == Role.Leader;

    public ValueTask DisposeAsync() => _task.DisposeAsync();

    /// <summary>The first compaction waits until the whole time has passed. Then there is one in each interval.</summary>
    private PeriodicTask Start(TimeSpan kept)
    {
        TimeSpan interval = kept < LongestInterval ? kept : LongestInterval;
        TimeSpan pause = interval / NotesInInterval;
        int max = (int)(kept / pause) + 1;
        Queue<Revision> noted = new([_node.Root.Revision]);
        long last = _time.GetTimestamp();
        TimeSpan wait = kept;
        return Every(pause, async cancellationToken =>
        {
            Revision due = noted.Peek();
            noted.Enqueue(_node.Root.Revision);
            if (noted.Count > max) noted.Dequeue();
            if (!IsLeader || _time.GetElapsedTime(last) < wait || due == _done) return;

            wait = interval;
            if (!await TryCompactAsync(due, cancellationToken)) return;
            _done = due;
            last = _time.GetTimestamp();
        });
    }

    private PeriodicTask Start(long kept) => Every(RevisionInterval, async cancellationToken =>
    {
        Revision due = new(_node.Root.Revision.Value - kept);
        if (IsLeader && due > Revision.None && due != _done && await TryCompactAsync(due, cancellationToken)) _done = due;
    });

    private PeriodicTask Every(TimeSpan interval, Func<CancellationToken, Task> step) =>
        new("compact the history", interval, step, _node.Observer, _time);

    /// <summary>Returns whether the store is compacted now, by this member or another one.</summary>
    private async Task<bool> TryCompactAsync(Revision at, CancellationToken cancellationToken)
    {
        try
        {
            CommandResult result = await _node.ProposeAsync(new CompactCommand(at), cancellationToken);
            if (result is CompactResult) _logger.Compacted(at.Value);
            return result is CompactResult or CommandFailure { Error: StoreError.Compacted };
        }
        catch (NodeException exception)
        {
            _logger.CompactionFailed(at.Value, exception);
            return false;
        }
    }
}
