namespace Tenure.Local;

/// <summary>The state of an election at the moment when it was read.</summary>
/// <param name="Number">The last claimed number, or 0.</param>
/// <param name="Claim">The last claim.</param>
/// <param name="Remaining">The remaining time of the lease; zero if the election is free.</param>
internal sealed record ClaimStatus(long Number, Claim? Claim, TimeSpan Remaining)
{
    public bool IsHeld => Remaining > TimeSpan.Zero;

    public LeaderInfo? Leader => IsHeld ? new LeaderInfo(Claim!.Holder, Number) : null;
}

/// <summary>
/// Determines how long an election's lease is still valid, for one candidate or observer. Once a lease has ended, it stays
/// ended. A leader accepts its own renewal only if it wrote it before the old end. And this class reads the clock first
/// and the lease after that.
/// </summary>
internal sealed class ElectionView(ElectionFolder folder, MachineClock clock)
{
    private (long Number, TimeSpan? End) _seen;
    private TimeSpan _since;

    public ClaimStatus ReadStatus()
    {
        TimeSpan now = MachineClock.Now;
        (long number, Claim? claim, TimeSpan? end) = folder.Read();
        if (claim is null || end is null) return new ClaimStatus(number, claim, TimeSpan.Zero);

        if (_seen != (number, end))
        {
            _seen = (number, end);
            _since = MachineClock.Now;
        }

        return new ClaimStatus(number, claim, End(claim, end.Value) - now);
    }

    /// <summary>
    /// When a lease ends for this observer. If the clocks of the two processes differ, the written end means nothing
    /// here, and if somebody edited the file, the end may never come. So a lease is valid for at most its duration
    /// after we last saw it change. This also applies to a lease from another boot. The machine may have restarted, but
    /// a container can also have its own boot id, and its leader may still live. The leader's socket shows which is
    /// true.
    /// </summary>
    private TimeSpan End(Claim claim, TimeSpan written)
    {
        TimeSpan unchanged = _since + claim.Duration;
        return claim.Clock == clock && written < unchanged ? written : unchanged;
    }
}
