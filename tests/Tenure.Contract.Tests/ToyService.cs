namespace Tenure.Contract.Tests;

/// <summary>
/// The smallest backend. Each election has one lease, and the first candidate that asks gets it. The
/// service keeps the leases in memory and uses its own clock.
/// </summary>
public sealed class ToyService
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Lease> _leases = [];

    /// <summary>Takes an election's lease.</summary>
    /// <returns>The number of the new leadership, which is higher than all earlier ones, or null if another campaign
    /// has the lease.</returns>
    public long? TryTake(string election, Guid campaign, string candidate, TimeSpan duration)
    {
        lock (_gate)
        {
            Lease? last = _leases.GetValueOrDefault(election);
            if (last is { IsOver: false }) return null;
            LeaderInfo leader = new(candidate, (last?.Leader.TokenNumber ?? 0) + 1);
            _leases[election] = new Lease(campaign, leader, End(duration));
            return leader.TokenNumber;
        }
    }

    /// <summary>Gives the lease its full time again, if the campaign still has it.</summary>
    public bool TryRenew(string election, Guid campaign, TimeSpan duration) => TryChange(election, campaign, End(duration));

    /// <summary>Ends the lease, if the campaign still has it.</summary>
    public void Free(string election, Guid campaign) => TryChange(election, campaign, end: 0);

    /// <summary>Returns who leads, and with which campaign.</summary>
    public (Guid Campaign, LeaderInfo Leader)? Look(string election)
    {
        lock (_gate) return _leases.GetValueOrDefault(election) is { IsOver: false } lease ? (lease.Campaign, lease.Leader) : null;
    }

    private static long End(TimeSpan duration) => Environment.TickCount64 + (long)duration.TotalMilliseconds;

    private bool TryChange(string election, Guid campaign, long end)
    {
        lock (_gate)
        {
            if (_leases.GetValueOrDefault(election) is not { IsOver: false } lease || lease.Campaign != campaign) return false;
            _leases[election] = lease with { End = end };
            return true;
        }
    }

    /// <summary>The service keeps a lease that has ended, because the next leadership's number is one higher.</summary>
    private sealed record Lease(Guid Campaign, LeaderInfo Leader, long End)
    {
        public bool IsOver => Environment.TickCount64 >= End;
    }
}
