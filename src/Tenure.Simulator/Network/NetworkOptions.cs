namespace Tenure.Simulator.Network;

/// <summary>The behaviour of a network without cuts.</summary>
internal sealed record NetworkOptions
{
    /// <summary>
    /// Whether two machines use connections, as with TCP. Messages then arrive in order, and a broken connection loses
    /// its last ones. Otherwise every message is independent, and may be lost, repeated, or overtaken.
    /// </summary>
    public bool IsOrdered { get; init; } = true;

    /// <summary>Whether urgent frames between members have connections of their own, and so overtake the others.</summary>
    public bool HasUrgentConnections { get; init; } = true;

    public TimeSpan MinDelay { get; init; } = TimeSpan.FromMicroseconds(100);

    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>How many of a thousand messages take up to <see cref="TailDelay"/>.</summary>
    public int TailPermille { get; init; }

    /// <summary>How many more of a thousand bulk frames between members do so.</summary>
    public int BulkTailPermille { get; init; }

    public TimeSpan TailDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How many of a thousand messages are lost. On a connection, these are messages that found a full queue.</summary>
    public int LossPermille { get; init; }

    /// <summary>How many of a thousand messages arrive twice. This never happens on a connection.</summary>
    public int DuplicatePermille { get; init; }

    /// <summary>
    /// How many of a thousand messages arrive again after up to <see cref="EchoDelay"/>. Several leaders may have come
    /// and gone by then. This never happens on a connection.
    /// </summary>
    public int EchoPermille { get; init; }

    public TimeSpan EchoDelay { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// Whether a cut delays messages until it ends, as retransmission does, and does not lose them. This is only
    /// possible on connections.
    /// </summary>
    public bool CutsHold { get; init; }

    /// <summary>Returns the same network without delays and losses.</summary>
    public NetworkOptions Calm() =>
        this with { TailPermille = 0, BulkTailPermille = 0, LossPermille = 0, DuplicatePermille = 0, EchoPermille = 0 };
}
