using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Tenure.Node.Tls;

namespace Tenure.Server.Connections;

/// <summary>
/// Limits what the connections of all clients cost together: their number, the memory of their open calls, and that of
/// messages that wait for a client. When memory is used up, the client that keeps most, or has made us wait longest, loses
/// its connection. Refusing the next call or message instead would punish those who are careful.
/// </summary>
internal sealed class ClientConnections(int mostConnections, long mostCallBytes, long mostWaitingBytes, TimeProvider time, ILogger logger)
{
    private readonly CallMemory _calls = new(mostCallBytes, time);
    private readonly RecentWords _warnings = new(time);
    private readonly Lock _gate = new();

    /// <summary>The oldest message comes first.</summary>
    private readonly LinkedList<WaitingMessage> _waiting = new();

    private long _bytes;
    private int _open;

    /// <inheritdoc cref="CallMemory.Room"/>
    public Task Room => _calls.Room;

    /// <summary>Counts a connection until it is closed. Returns false if there are too many.</summary>
    public bool TryAdd(ConnectionContext accepted)
    {
        if (Interlocked.Increment(ref _open) > mostConnections)
        {
            Interlocked.Decrement(ref _open);
            if (_warnings.IsNew(nameof(LogMessages.TooManyConnections))) logger.TooManyConnections(accepted.RemoteEndPoint, mostConnections);
            return false;
        }

        ClientConnection client = new(this, accepted);
        accepted.Features.Set(client);
        Keep(client, CallMemory.OfConnection);
        accepted.ConnectionClosed.Register(() =>
        {
            Interlocked.Decrement(ref _open);
            Keep(client, -CallMemory.OfConnection);
        });
        return true;
    }

    /// <summary>Notes a change in what a client's calls keep, and closes connections if there is no room for it.</summary>
    public void Keep(ClientConnection client, long bytes)
    {
        foreach (ClientConnection greedy in _calls.Keep(client, bytes))
        {
            if (_warnings.IsNew(nameof(LogMessages.GreedyClientDropped))) logger.GreedyClientDropped(greedy.Socket.RemoteEndPoint, mostCallBytes);
            greedy.Socket.Abort();
        }
    }

    /// <summary>Notes the present size of a message, and closes connections until there is room for it.</summary>
    public void Count(WaitingMessage message, long bytes)
    {
        lock (_gate)
        {
            if (message.Client.IsDropped) return;
            // An answer may be larger than the whole limit. It must get through, and leave room for others.
            bytes = Math.Min(bytes, mostWaitingBytes / 2);
            _bytes += bytes - message.Bytes;
            message.Bytes = bytes;
            message.Place ??= _waiting.AddLast(message);
        }

        while (TakeSlowest() is { } slowest)
        {
            if (_warnings.IsNew(nameof(LogMessages.SlowClientDropped))) logger.SlowClientDropped(slowest.Socket.RemoteEndPoint, mostWaitingBytes);
            slowest.Socket.Abort();
        }
    }

    public void Forget(WaitingMessage message)
    {
        lock (_gate)
        {
            if (message.Place?.List is null) return;
            _waiting.Remove(message.Place);
            _bytes -= message.Bytes;
        }
    }

    /// <summary>Returns null if there is room for all messages.</summary>
    private ClientConnection? TakeSlowest()
    {
        lock (_gate)
        {
            if (_bytes <= mostWaitingBytes) return null;
            ClientConnection slowest = _waiting.First!.Value.Client;
            slowest.IsDropped = true;
            foreach (WaitingMessage message in _waiting.Where(message => message.Client == slowest).ToArray()) Forget(message);
            return slowest;
        }
    }
}
