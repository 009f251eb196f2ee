using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Protocols.Raft;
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
    private readonly Dictionary<LeaseId, (long AskedAt, Task<LeaseResponse?> Answer)> _known = [];

    /// <summary>Returns the responses that there are. A lease that has ended, or whose response is late, has none.</summary>
    public async ValueTask<IReadOnlyDictionary<LeaseId, LeaseResponse>> GetAsync(IReadOnlyCollection<LeaseId> leases)
    {
        if (node.Status.Leader == NodeId.None || leases.Count == 0) return new Dictionary<LeaseId, LeaseResponse>();
        Dictionary<LeaseId, (long AskedAt, Task<LeaseResponse?> Answer)> asked = [];
        lock (_gate)
        {
            foreach (LeaseId old in _known.Where(known => IsOld(known.Value.AskedAt)).Select(known => known.Key).ToArray())
                _known.Remove(old);
            foreach (LeaseId lease in leases)
            {
                if (!_known.TryGetValue(lease, out (long AskedAt, Task<LeaseResponse?> Answer) known))
                    _known[lease] = known = (time.GetTimestamp(), AskAsync(lease));
                asked[lease] = known;
            }
        }

        await Task.WhenAny(Task.WhenAll(asked.Values.Select(known => known.Answer)), Task.Delay(WaitTimeout, time));
        return asked.Where(entry => entry.Value.Answer is { IsCompletedSuccessfully: true, Result: not null })
            .ToDictionary(entry => entry.Key, entry => CountDown(entry.Value.Answer.Result!.Value, entry.Value.AskedAt));
    }

    private LeaseResponse CountDown(LeaseResponse answer, long askedAt) =>
        answer with { RemainingSeconds = Math.Max(0, answer.RemainingSeconds - (long)time.GetElapsedTime(askedAt).TotalSeconds) };

    private bool IsOld(long askedAt) => time.GetElapsedTime(askedAt) > Interval;

    private async Task<LeaseResponse?> AskAsync(LeaseId lease)
    {
        try
        {
            return await node.TimeToLiveAsync(lease, CancellationToken.None);
        }
        catch (NodeException)
        {
            return null;
        }
    }
}
