namespace Tenure.Local;

/// <summary>
/// The files of one campaign: a claim without a number, the lease that only this campaign writes, and its liveness socket. All
/// of them are created before the campaign waits. So taking the election needs only one new file name and one flush.
/// Renewals need no lock, so a paused process cannot block them.
/// </summary>
internal sealed class OwnClaim : IDisposable
{
    private readonly ElectionFolder _folder;
    private readonly Claim _claim;
    private readonly LivenessSocket _liveness;
    private readonly LeaseFile _lease;
    private TimeSpan _end;

    private OwnClaim(ElectionFolder folder, Claim claim, LivenessSocket liveness, LeaseFile lease)
    {
        _folder = folder;
        _claim = claim;
        _liveness = liveness;
        _lease = lease;
    }

    /// <summary>The token's number, or 0 before this campaign has taken the election.</summary>
    public long Number { get; private set; }

    public TimeSpan Remaining => _end - MachineClock.Now;

    /// <summary>Whether the lease exists and nobody has claimed a higher number.</summary>
    public bool IsCurrent => File.Exists(_folder.LeasePath(_claim.Mark)) && _folder.Highest() == Number;

    public static OwnClaim Prepare(ElectionFolder folder, Claim claim, ElectionRuntime runtime)
    {
        folder.Prepare();
        LivenessSocket liveness = LivenessSocket.Light(folder.SocketPath(claim.Mark), runtime);
        LeaseFile? lease = null;
        bool isPrepared = false;
        try
        {
            lease = LeaseFile.Create(folder.LeasePath(claim.Mark));
            folder.Draft(claim);
            isPrepared = true;
            return new OwnClaim(folder, claim, liveness, lease);
        }
        finally
        {
            if (!isPrepared) Leave(folder, claim, lease, liveness);
        }
    }

    /// <summary>
    /// Takes the election. Returns false if another candidate was faster. The lease and the socket exist before the
    /// claim becomes visible. So a claim without a lease is over, and a socket that refuses belongs to a process that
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

    /// <summary>Gives the election back. The socket wakes the next candidate, which sees that the lease has ended.</summary>
    public void Dispose() => Leave(_folder, _claim, _lease, _liveness);

    private static void Leave(ElectionFolder folder, Claim claim, LeaseFile? lease, LivenessSocket liveness)
    {
        lease?.Dispose();
        try
        {
            folder.Discard(claim.Mark);
        }
        finally
        {
            liveness.Dispose();
        }
    }
}
