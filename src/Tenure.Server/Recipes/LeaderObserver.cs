using Tenure.Node;
using Tenure.Node.Watches;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Responses;
using Tenure.Server.Services;
using Tenure.Store;
using Tenure.Wire.Grpc;
using LeaderResponse = Tenure.Wire.Protos.LeaderResponse;

namespace Tenure.Server.Recipes;

/// <summary>
/// One Observe call. It follows the history and not the newest root, so it sends each leader and each of its values, however
/// many of them this member applies at once. If a compaction overtakes it, it continues at the compact revision. It keeps no
/// root while it waits for a change, which may be for days.
/// </summary>
internal sealed class LeaderObserver(IClusterNode node, Contest contest, ResponseHeaders headers, ResponseStream<LeaderResponse> responses)
{
    private readonly ChangeSignal _news = new();

    /// <summary>The revision up to which the election was followed.</summary>
    private Revision _at;

    /// <summary>The leader's key at that revision.</summary>
    private KeyValue? _leader;

    public async ValueTask<GrpcStatus> RunAsync(CancellationToken cancellationToken)
    {
        _at = (await node.ReadAsync(cancellationToken)).Revision;
        while (true)
        {
            await Turns.Events;
            await ShowAsync(FindLeader(), cancellationToken);
            // Those who wait behind a leader do not concern an observer.
            KeyRange keys = _leader is null ? contest.Contenders : KeyRange.Single(_leader.Key);
            using WatchStream stream = new(node, _news.Raise);
            bool isSameLeader = await FollowAsync(stream.Create(new WatchRequest(0, keys, _at.Next)), cancellationToken);
            while (isSameLeader)
            {
                await _news.WaitAsync(cancellationToken);
                await Turns.Events;
                await responses.BeginSeriesAsync(0, cancellationToken);
                isSameLeader = await FollowAsync(stream.ProcessWoken(), cancellationToken);
                responses.EndSeries();
            }
        }
    }

    private KeyValue? FindLeader()
    {
        StoreRoot root = node.Root;
        if (_at < root.CompactRevision) _at = root.CompactRevision;
        return contest.First(root, _at);
    }

    /// <summary>Sends the leader's values. Returns false as soon as somebody else may lead.</summary>
    private async ValueTask<bool> FollowAsync(IEnumerable<WatchResult> results, CancellationToken cancellationToken)
    {
        foreach (WatchResult result in results)
        {
            if (result is WatchForbidden forbidden) throw new AccessException(forbidden.Reason);
            if (result is WatchCompacted) return false;
            if (result is LongReadAhead) await Turns.Backlogs;
            foreach ((KeyValue change, _) in (result as WatchChanges)?.Events ?? [])
            {
                _at = change.ModRevision;
                if (_leader is null || change.IsTombstone) return false;
                await Turns.Events;
                await ShowAsync(change, cancellationToken);
            }
        }

        return true;
    }

    private async ValueTask ShowAsync(KeyValue? leader, CancellationToken cancellationToken)
    {
        if (leader == _leader) return;
        _leader = leader;
        if (leader is not null)
            await responses.WriteAsync(new() { Header = headers.At(_at), Kv = KvMessages.ToMessage(leader) }, cancellationToken);
    }
}
