using Microsoft.Extensions.Logging;

namespace Tenure.Etcd;

/// <summary>This process's leases on one cluster, with one lease for each duration that candidates request.</summary>
internal sealed class EtcdLeases(EtcdClient client, ElectionRuntime runtime, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TimeSpan, EtcdLease> _current = [];

    /// <summary>
    /// Adds a candidate to the lease with that duration, or to a new one if the last one has ended. It sends nothing
    /// yet.
    /// </summary>
    public LeaseShare Join(string election, TimeSpan duration)
    {
        lock (_gate)
        {
            if (_current.TryGetValue(duration, out EtcdLease? current) && current.TryJoin(election) is { } share) return share;
            EtcdLease lease = new(runtime.Random.NextInt64(1, long.MaxValue), duration, client, runtime, logger);
            _current[duration] = lease;
            return lease.TryJoin(election)!;
        }
    }
}
