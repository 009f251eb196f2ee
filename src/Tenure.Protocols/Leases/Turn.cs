namespace Tenure.Protocols.Leases;

/// <summary>Why a leader has given its leadership up.</summary>
internal enum GiveUp
{
    /// <summary>It was asked to, or a fence has refused it. Nothing suggests that the replica is sick.</summary>
    SteppedDown = 1,

    /// <summary>Its work has thrown, or has made no progress.</summary>
    Failed,

    /// <summary>Its service has returned, and that of another replica may not have.</summary>
    Finished,
}

/// <summary>
/// Whoever gives up goes last: see docs/dev/adr/0106. Most backends cannot say who waits, so such a candidate leaves a free election to
/// the others for longer than they need, and campaigns only then. The rule decides who should lead, and safety never depends on it.
/// </summary>
/// <param name="terms">How long the others need.</param>
/// <param name="isPreferred">Whether a campaign would make the next leader hand over.</param>
/// <param name="maxPause">Limits the <see cref="Pause"/> further.</param>
internal sealed class Turn(TurnTerms terms, bool isPreferred, TimeSpan maxPause)
{
    /// <summary>A candidate that has failed or stepped down is an ordinary one again after this time.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>A leadership that has made progress for this long shows that the replica can do the work.</summary>
    public static readonly TimeSpan SoundLeadership = TimeSpan.FromMinutes(1);

    private MonotonicTime _lastUntil = MonotonicTime.LongAgo;
    private MonotonicTime _vacantSince = MonotonicTime.Never;
    private long _ownToken;
    private long _lastToken;

    /// <summary>Why the candidate's last leadership has ended; null if it did not give that up.</summary>
    public GiveUp? Reason { get; private set; }

    /// <summary>How long the candidate stays out because it keeps failing, even if nobody leads. Zero after a sound leadership.</summary>
    public TimeSpan Pause { get; private set; }

    /// <summary>The end of that pause.</summary>
    public MonotonicTime NotBefore { get; private set; } = MonotonicTime.LongAgo;

    /// <summary>When the candidate may campaign, unless it sees a change before.</summary>
    public MonotonicTime Due => MonotonicTime.Earlier(
        _lastUntil, MonotonicTime.Later(NotBefore, _vacantSince + (HasSuccessor ? terms.AfterSuccessor : terms.AfterOwn)));

    private bool HasSuccessor => _lastToken != _ownToken;

    /// <summary>Call it once for each leadership, when its work has ended.</summary>
    /// <param name="token">The leadership's number.</param>
    /// <param name="reason">Null if it was lost, or released as a lock is.</param>
    /// <param name="worked">How long it made progress.</param>
    /// <param name="now">The time.</param>
    public void Led(long token, GiveUp? reason, TimeSpan worked, MonotonicTime now)
    {
        Reason = reason;
        _ownToken = _lastToken = token;
        _vacantSince = MonotonicTime.Never;
        if (worked >= SoundLeadership) Pause = TimeSpan.Zero;
        if (reason == GiveUp.Failed)
        {
            long longer = Math.Max(terms.AfterOwn.Ticks, Math.Min(Pause.Ticks * 2, maxPause.Ticks));
            Pause = new TimeSpan(Math.Min(longer, MaxWait.Ticks));
        }

        // After a single failure, it may follow a successor that fails at once.
        NotBefore = reason == GiveUp.Failed && Pause > terms.AfterOwn ? now + Pause : now;
        _lastUntil = reason switch
        {
            null => now,
            GiveUp.Finished => MonotonicTime.Never,
            _ => now + MaxWait,
        };
    }

    /// <summary>Reports a read of the election.</summary>
    /// <param name="isHeld">Whether anybody leads. The backend may still list the candidate's own leadership.</param>
    /// <param name="token">The number of the present or the last leadership; null if the backend does not show it.</param>
    /// <param name="now">The time.</param>
    public void Saw(bool isHeld, long? token, MonotonicTime now)
    {
        // A leader can come and go between two reads.
        bool isNewVacancy = _vacantSince == MonotonicTime.Never || (token ?? _lastToken) != _lastToken;
        if (isHeld) _vacantSince = MonotonicTime.Never;
        else if (isNewVacancy) _vacantSince = now;

        _lastToken = token ?? _lastToken;
        if (HasSuccessor && Reason == GiveUp.SteppedDown && !isPreferred) _lastUntil = MonotonicTime.Earlier(_lastUntil, now);
    }
}
