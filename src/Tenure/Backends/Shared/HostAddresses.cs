using System.Net;

namespace Tenure.Connections;

/// <summary>
/// The order in which new connections try the addresses of one name. Left to itself, a socket always takes the first
/// address that accepts a connection, even if the server there hangs or has no quorum.
/// </summary>
internal sealed class HostAddresses
{
    private volatile IPAddress[] _known = [];
    private int _turn;

    /// <summary>How many addresses the name had when it was last resolved; at least one.</summary>
    public int Count => Math.Max(_known.Length, 1);

    /// <summary>How often the first address was skipped. Read it before an attempt.</summary>
    public int Turn => Volatile.Read(ref _turn);

    /// <summary>Begins later connections at the next address, once for all failures of a turn. Returns whether it has done so.</summary>
    public bool Skip(int failedTurn) => Count > 1 && Interlocked.CompareExchange(ref _turn, failedTurn + 1, failedTurn) == failedTurn;

    /// <summary>Known addresses keep their order, because a name server may shuffle them in each response.</summary>
    public IPAddress[] Order(IPAddress[] resolved)
    {
        IPAddress[] all = _known = [.. _known.Intersect(resolved).Union(resolved)];
        int first = Turn % Math.Max(all.Length, 1);
        return [.. all[first..], .. all[..first]];
    }
}
