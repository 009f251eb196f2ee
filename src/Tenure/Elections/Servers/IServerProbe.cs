namespace Tenure;

/// <summary>A backend or a fence whose server can report its time and its identity.</summary>
internal interface IServerProbe
{
    /// <summary>Returns null if there is no server, or if it does not reveal its time.</summary>
    /// <exception cref="TimeRefusedException">A SQL server refuses the request.</exception>
    Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken);
}

/// <summary>What a server has reported about itself.</summary>
/// <param name="Time">Its clock, at some moment between the request and the response.</param>
/// <param name="Identity">Differs between a server and its copies, and may change at a restart. Null if it is unknown.</param>
/// <param name="Place">The hosts, ports and database in the connection's settings, in a form that can be compared.</param>
/// <param name="User">The user in the connection's settings. A proxy may choose the server by it.</param>
internal sealed record ServerStatus(DateTimeOffset Time, string? Identity = null, string? Place = null, string? User = null);
