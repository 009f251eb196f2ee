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

    private readonly IClusterNode _node;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public AutoCompaction(IClusterNode node, CompactionPolicy policy, TimeProvider time, ILogger logger)
    {
        (_node, _time, _logger) = (node, time, logger);
        _running = policy switch
        {
            PeriodicCompaction periodic => RunAsync(periodic.Kept),
            RevisionCompaction revisions => RunAsync(revisions.Kept),
            _ => throw new InvariantException($"There is no {policy}."),
        };
    }

    private bool IsLeader => _node.Status.Role == Role.Leader;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    /// <summary>The first compaction waits until the whole time has passed. Then there is one in each interval.</summary>
    private async Task RunAsync(TimeSpan kept)
    {
        TimeSpan interval = kept < LongestInterval ? kept : LongestInterval;
        TimeSpan pause = interval / NotesInInterval;
        int max = (int)(kept / pause) + 1;
        Queue<Revision> noted = new();
        long last = _time.GetTimestamp();
        TimeSpan wait = kept;
        Revision done = Revision.None;
        while (true)
        {
            noted.Enqueue(_node.Root.Revision);
            if (noted.Count > max) noted.Dequeue();
            await Task.Delay(pause, _time, _stop.Token);
            if (!IsLeader || _time.GetElapsedTime(last) < wait || noted.Peek() == done) continue;

            wait = interval;
            if (!await TryCompactAsync(noted.Peek())) continue;
            done = noted.Peek();
            last = _time.GetTimestamp();
        }
    }

    private async Task RunAsync(long kept)
    {
        Revision done = Revision.None;
        while (true)
        {
            await Task.Delay(RevisionInterval, _time, _stop.Token);
            Revision due = new(_node.Root.Revision.Value - kept);
            if (IsLeader && due > Revision.None && due != done && await TryCompactAsync(due)) done = due;
        }
    }

    /// <summary>Returns whether the store is compacted now, by this member or another one.</summary>
    private async Task<bool> TryCompactAsync(Revision at)
    {
        try
        {
            CommandResult result = await _node.ProposeAsync(new CompactCommand(at), _stop.Token);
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
