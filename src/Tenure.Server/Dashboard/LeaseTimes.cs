using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>
/// Knows how long leases still last. Only the cluster's leader knows this, so it is queried for each lease that a page shows,
/// every few seconds however many pages show it. In between, the time is counted down here.
/// </summary>
internal sealed class LeaseTimes(ClusterNode node, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>A page does not wait longer, for example because the cluster loses its leader just now.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly Dictionary<LeaseId, (long RequestedAt, Task<LeaseResponse?> Response)> _known = [];

    /// <summary>Returns the responses that there are. A lease that has ended, or whose response is late, has none.</summary>
    public async ValueTask<IReadOnlyDictionary<LeaseId, LeaseResponse>> GetAsync(IReadOnlyCollection<LeaseId> leases)
    {
        if (node.Status.Leader == NodeId.None || leases.Count == 0) return new Dictionary<LeaseId, LeaseResponse>();
        Dictionary<LeaseId, (long RequestedAt, Task<LeaseResponse?> Response)> requests = [];
        lock (_gate)
        {
            foreach (LeaseId old in _known.Where(known => IsOld(known.Value.RequestedAt)).Select(known => known.Key).ToArray())
                _known.Remove(old);
            foreach (LeaseId lease in leases)
            {
                if (!_known.TryGetValue(lease, out (long RequestedAt, Task<LeaseResponse?> Response) known))
                    _known[lease] = known = (time.GetTimestamp(), RequestAsync(lease));
                requests[lease] = known;
            }
        }

        await Task.WhenAny(Task.WhenAll(requests.Values.Select(known => known.Response)), Task.Delay(WaitTimeout, time));
        return requests.Where(entry => entry.Value.Response is { IsCompletedSuccessfully: true, Result: not null })
            .ToDictionary(entry => entry.Key, entry => CountDown(entry.Value.Response.Result!.Value, entry.Value.RequestedAt));
    }

    private LeaseResponse CountDown(LeaseResponse response, long requestedAt) =>
        response with { RemainingSeconds = Math.Max(0, response.RemainingSeconds - (long)time.GetElapsedTime(requestedAt).TotalSeconds) };

    private bool IsOld(long requestedAt) => time.GetElapsedTime(requestedAt) > Interval;

    private async Task<LeaseResponse?> RequestAsync(LeaseId lease)
    {
        try
        {
            return (await node.QueryLeaseAsync(new(LeaseQuestionKind.TimeToLive, lease), CancellationToken.None)).Found;
        }
        catch (NodeException)
        {
            return null;
        }
    }
}
