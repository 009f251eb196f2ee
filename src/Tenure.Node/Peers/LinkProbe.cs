using System.Net.Sockets;
using System.Security.Authentication;

namespace Tenure.Node.Peers;

/// <summary>
/// Finds out whether the link to a peer drops large packets, as with a wrong MTU (ADR 92). TCP repeats such a packet for ever,
/// so its connection falls silent, and the replacement seems well until its own first large frame. The probe sends a large
/// question on a connection of its own, again and again until something large has arrived.
/// </summary>
/// <param name="main">Returns the connection for writes while it is alive.</param>
/// <param name="urgent">Returns the connection for urgent frames while it is alive. It shows that small packets pass.</param>
internal sealed class LinkProbe(Func<OutgoingConnection?> main, Func<OutgoingConnection?> urgent, ReachabilityLog log, PeerContext context)
{
    /// <summary>More than a jumbo frame holds.</summary>
    private const int QuestionBytes = 10_000;

    /// <summary>
    /// Five seconds of the peer's responses to keep-alives. They are the probe's only clock, so neither a stall of either process
    /// nor a partition is evidence.
    /// </summary>
    private const int EnoughResponses = 25;

    private readonly HostConnector _hosts = new(context.Sockets, context.ConnectTimeout, context.Time);
    private int _isRunning;

    /// <summary>The ticks in which a question was open, and the urgent connection had a response.</summary>
    private volatile int _openTicks;

    /// <summary>Whether nothing large has arrived for a while in which small packets did.</summary>
    public bool HasFailed => _openTicks >= EnoughResponses;

    /// <summary>Begins to probe, unless that is going on.</summary>
    public void Start(CancellationToken stop)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 0) _ = context.Sockets.Start(() => RunAsync(stop));
    }

    private async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (!await PassesAsync(stop)) await Task.Delay(ConnectionLiveness.Interval, context.Time, stop);
            if (HasFailed) log.LargePacketsPass();
        }
        catch (OperationCanceledException)
        {
            // The peer is no longer a member, or this member stops.
        }
        finally
        {
            _openTicks = 0;
            Volatile.Write(ref _isRunning, 0);
        }
    }

    private async Task<bool> PassesAsync(CancellationToken stop)
    {
        // A peer may wait only two seconds for a question. A very slow link needs longer, as does a kernel that searches for the MTU.
        if (main()?.ResponsesAfterLargeWrite >= EnoughResponses) return true;
        if (urgent() is not { } witness) return false;
        using Socket? socket = await TryConnectAsync(witness, stop);
        if (socket is null) return false;

        bool hasArrived = false;
        Task query = context.Sockets.Start(async () => hasArrived = await QueryAsync(socket, witness.Peer, stop));
        for (int ticks = 0; ticks < EnoughResponses && urgent() == witness; ticks++)
        {
            long responses = witness.Responses;
            if (await Task.WhenAny(query, Task.Delay(ConnectionLiveness.Interval, context.Time, CancellationToken.None)) == query)
                return hasArrived;
            if (witness.Responses > responses && !HasFailed && ++_openTicks == EnoughResponses) log.LargePacketsDropped(witness);
        }

        return false;
    }

    private async Task<Socket?> TryConnectAsync(OutgoingConnection witness, CancellationToken stop)
    {
        try
        {
            return (await _hosts.ConnectAsync([witness.Remote], stop)).Socket;
        }
        catch (ConnectException)
        {
            return null;
        }
    }

    /// <summary>With TLS, the certificates may be the first large packets.</summary>
    private async Task<bool> QueryAsync(Socket socket, PeerAddress peer, CancellationToken stop)
    {
        bool isSent = false;
        try
        {
            await using Stream stream = await context.Streams.ConnectAsync(socket, peer.Host, peer.IsSecure, stop);
            await stream.WriteAsync(Discovery.EncodeQuestion(QuestionBytes), stop);
            isSent = true;
            return await PeerConnection.TryReadExactlyAsync(stream, new byte[1], stop);
        }
        catch (Exception exception) when (exception
            is IOException or SocketException or AuthenticationException or OperationCanceledException or ObjectDisposedException)
        {
            // The peer reads only the head of the question. Its kernel then resets the connection, which can destroy the response.
            return isSent && exception.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionReset };
        }
    }
}
