namespace Tenure.Local;

/// <summary>
/// The files of one campaign: a claim without a number, the lease that only this campaign writes, and its beacon. All
/// of them are created before the campaign waits. So taking the election needs only one new file name and one flush.
/// Renewals need no lock, so a paused process cannot block them.
/// </summary>
internal sealed class Tenancy : IDisposable
{
    private readonly ElectionFolder _folder;
    private readonly Claim _claim;
    private readonly Beacon _beacon;
    private readonly LeaseFile _lease;
    private TimeSpan _end;

    private Tenancy(ElectionFolder folder, Claim claim, Beacon beacon, LeaseFile lease)
    {
        _folder = folder;
        _claim = claim;
        _beacon = beacon;
        _lease = lease;
    }

    /// <summary>The token's number, or 0 before this campaign has taken the election.</summary>
    public long Number { get; private set; }

    public TimeSpan Remaining => _end - MachineClock.Now;

    /// <summary>Whether the lease exists and nobody has claimed a higher number.</summary>
    public bool IsCurrent => File.Exists(_folder.LeasePath(_claim.Mark)) && _folder.Highest() == Number;

    public static Tenancy Prepare(ElectionFolder folder, Claim claim, ElectionRuntime runtime)
    {
        folder.Prepare();
        Beacon beacon = Beacon.Light(folder.BeaconPath(claim.Mark), runtime);
        LeaseFile? lease = null;
        bool isPrepared = false;
        try
        {
            lease = LeaseFile.Create(folder.LeasePath(claim.Mark));
            folder.Draft(claim);
            isPrepared = true;
            return new Tenancy(folder, claim, beacon, lease);
        }
        finally
        {
            if (!isPrepared) Leave(folder, claim, lease, beacon);
        }
    }

    /// <summary>
    /// Takes the election. Returns false if another candidate was faster. The lease and the beacon exist before the
    /// claim becomes visible. So a claim without a lease is over, and a beacon that refuses belongs to a process that
    /// has ended.
    /// </summary>
    public bool TryTake(long number)
    {
        _end = MachineClock.Now + _claim.Duration;
        _lease.Write(_end);
        if (!_folder.TryClaim(number, _claim)) return false;
        Number = number;
        return true;
    }

    /// <summary>
    /// Renews the lease. Returns false if it has ended. A renewal is valid only if it was written before the old end,
    /// because after that another candidate may have seen the end.
    /// </summary>
    public bool Renew()
    {
        TimeSpan end = MachineClock.Now + _claim.Duration;
        _lease.Write(end);
        if (MachineClock.Now >= _end || !IsCurrent) return false;
        _end = end;
        return true;
    }

    /// <summary>Gives the election back. The beacon wakes the next candidate, which sees that the lease has ended.</summary>
    public void Dispose() => Leave(_folder, _claim, _lease, _beacon);

    private static void Leave(ElectionFolder folder, Claim claim, LeaseFile? lease, Beacon beacon)
    {
        lease?.Dispose();
        try
        {
            folder.Discard(claim.Mark);
        }
        finally
        {
            beacon.Dispose();
        }
    }
}
