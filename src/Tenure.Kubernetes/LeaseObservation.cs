using Microsoft.Extensions.Logging;
using Tenure.Leases;

namespace Tenure.Kubernetes;

/// <summary>Expires a Lease whose record has not changed for the duration that its holder wrote.</summary>
/// <param name="ownDuration">How long to wait for a holder that wrote no duration.</param>
internal sealed class LeaseObservation(string election, TimeSpan ownDuration, LeaseTimer timer, ILogger logger)
{
    private LeaseRecord? _logged;

    public LeaseSnapshot SnapshotOf(LeaseObject? lease) => new(lease, lease is null ? default : Observe(lease.Record));

    /// <summary>Returns how long a record that was just read remains valid; zero if it has no holder.</summary>
    public TimeSpan Observe(LeaseRecord record)
    {
        if (record is { Holder: { } holder, Duration: null } && Interlocked.Exchange(ref _logged, record) != record)
            logger.DurationMissing(election, holder);
        return timer.Observe(record, record.Holder is null ? TimeSpan.Zero : record.Duration ?? ownDuration);
    }
}
