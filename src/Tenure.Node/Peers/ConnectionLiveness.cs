namespace Tenure.Node.Peers;

/// <summary>
/// Decides whether a connection between members is alive (ADR 24). Each end calls <see cref="Tick"/> once per
/// <see cref="Interval"/>. It counts ticks and reads no clock, so a stall of its own process is a single tick, however
/// long it lasts. The simulator runs this class too.
/// </summary>
/// <param name="electionTimeout">The longest election timeout.</param>
internal sealed class ConnectionLiveness(TimeSpan electionTimeout)
{
    /// <summary>How often each end sends a keep-alive. It is part of the protocol, so members' timeouts may differ.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>One second, which leaves TCP the time to retransmit twice.</summary>
    private const int MinTimeoutTicks = 5;

    /// <summary>The timeout after a hint. The ticks of the two ends drift, so two silent ones can be normal.</summary>
    private const int HintedTimeoutTicks = 3;

    private const int MaxDoublings = 2;
    private const int TimeoutsUntilDead = 5;
    private const int TimeoutsUntilStable = 10;

    private readonly int _timeoutTicks = Math.Max(MinTimeoutTicks, (int)Math.Ceiling(2 * electionTimeout / Interval));
    private int _silentTicks;
    private int _stableTicks;
    private int _recentReplacements;
    private bool _isHinted;

    /// <summary>How long nothing has been received.</summary>
    public TimeSpan Silence => _silentTicks * Interval;

    /// <summary>
    /// Whether the accepting end responds in this tick. It responds only to what it has received, so that the dialer also
    /// notices when nothing but its own direction is lost.
    /// </summary>
    public bool ShouldRespond => _silentTicks == 0;

    /// <param name="hasReceived">Whether any bytes have arrived since the last tick, read or not.</param>
    public ConnectionHealth Tick(bool hasReceived)
    {
        _silentTicks = hasReceived ? 0 : _silentTicks + 1;
        _isHinted &= !hasReceived;
        _stableTicks = _silentTicks < _timeoutTicks ? Math.Min(_stableTicks + 1, TimeoutsUntilStable * _timeoutTicks) : 0;
        if (_stableTicks == TimeoutsUntilStable * _timeoutTicks) _recentReplacements = 0;
        if (_silentTicks >= TimeoutsUntilDead * _timeoutTicks) return ConnectionHealth.Dead;

        // If one new connection after another falls silent, the link is slow, and replacing them only loses frames.
        int doublings = Math.Clamp(_recentReplacements - 1, 0, MaxDoublings);
        return _silentTicks >= (_isHinted ? HintedTimeoutTicks : _timeoutTicks) << doublings
            ? ConnectionHealth.Silent
            : ConnectionHealth.Alive;
    }

    /// <summary>The peer has opened a new connection to this member. It may have moved, or noticed a failure first.</summary>
    public void Hint() => _isHinted = true;

    /// <summary>A new connection is in use.</summary>
    /// <param name="replacesSilent">Whether the previous one was silent, but still open.</param>
    public void Connected(bool replacesSilent)
    {
        (_silentTicks, _isHinted) = (0, false);
        if (replacesSilent) (_recentReplacements, _stableTicks) = (_recentReplacements + 1, 0);
    }
}

internal enum ConnectionHealth
{
    Alive,

    /// <summary>Open a new connection, and use it if this one is still silent then.</summary>
    Silent,

    /// <summary>Close the connection.</summary>
    Dead,
}
