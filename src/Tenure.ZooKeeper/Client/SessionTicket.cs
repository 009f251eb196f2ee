namespace Tenure.ZooKeeper.Client;

/// <summary>The data that identifies a session at every server of the ensemble.</summary>
/// <param name="Id">The session's id; zero to request a new session.</param>
/// <param name="Password">A client must show it to continue the session.</param>
/// <param name="Timeout">How long the ensemble keeps a silent session.</param>
internal sealed record SessionTicket(long Id, byte[] Password, TimeSpan Timeout)
{
    private const int PasswordLength = 16;

    /// <summary>Requests a new session.</summary>
    public static SessionTicket New(TimeSpan timeout) => new(0, new byte[PasswordLength], timeout);

    /// <param name="lastZxid">The last transaction that the session has seen. A server that is behind refuses the
    /// session, so that the client never reads old data.</param>
    public byte[] ToConnectRequest(long lastZxid) => new JuteWriter()
        .Int(0) // The protocol version; there is only one.
        .Long(lastZxid)
        .Int((int)Timeout.TotalMilliseconds)
        .Long(Id)
        .Buffer(Password)
        .Bool(false) // Do not accept a read-only server, which has no quorum.
        .ToFrame();

    /// <summary>Reads the session that a server created or continued; null if the session has expired.</summary>
    public static SessionTicket? FromConnectResponse(JuteReader reader)
    {
        reader.Int();
        int timeout = reader.Int();
        long id = reader.Long();
        return timeout > 0 ? new SessionTicket(id, reader.Buffer(), TimeSpan.FromMilliseconds(timeout)) : null;
    }
}
