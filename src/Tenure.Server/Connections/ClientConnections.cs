using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Tenure.Node.Tls;
using Tenure.Store;

namespace Tenure.Server.Connections;

/// <summary>
/// Limits what the connections of all clients cost together: their number, the memory of their open calls, and that of
/// messages that wait for a client. When memory is used up, the client that keeps most, or has stalled for longest,
/// loses its connection. Refusing the next call or message instead would punish those who are careful. Only if nobody
/// has stalled, a large request is refused, and a large response waits for its turn.
/// </summary>
/// <param name="root">Returns the newest root of the store.</param>
internal sealed class ClientConnections(EtcdServerOptions options, Func<StoreRoot> root, TimeProvider time, ILogger logger)
{
    /// <summary>How long a client may keep a message waiting while others need the memory.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A request that grows by less than this has stalled, although some bytes still arrive.</summary>
    private const int MinProgress = 32 << 10;

    private readonly CallMemory _calls = new(options.MaxCallBytes, time);
    private readonly RecentWords _warnings = new(time);
    private readonly Lock _gate = new();

    /// <summary>The message that has made no progress for longest comes first.</summary>
    private readonly LinkedList<WaitingMessage> _waiting = new();

    private long _bytes;
    private int _open;
    private ResponseMemory? _responses;

    /// <inheritdoc cref="CallMemory.Room"/>
    public Task Room => _calls.Room;

    /// <summary>A third of the memory for messages is for long responses.</summary>
    public ResponseMemory Responses => _responses ?? LazyInitializer.EnsureInitialized(
        ref _responses, () => new(options.MaxWaitingBytes / 3, options.StoreBytes, root, time, Drop));

    public SpareBuffers SpareBuffers { get; } = new(options.MaxWaitingBytes / 32);

    private long MaxWholeBytes => options.MaxWaitingBytes / 3 * 2;

    /// <summary>Counts a connection until it is closed. Returns false if there are too many.</summary>
    public bool TryAdd(ConnectionContext accepted)
    {
        if (Interlocked.Increment(ref _open) > options.MaxConnections)
        {
            Interlocked.Decrement(ref _open);
            if (_warnings.IsNew(nameof(LogMessages.TooManyConnections)))
                logger.TooManyConnections(accepted.RemoteEndPoint, options.MaxConnections);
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
            if (_warnings.IsNew(nameof(LogMessages.GreedyClientDropped)))
                logger.GreedyClientDropped(greedy.Socket.RemoteEndPoint, options.MaxCallBytes);
            greedy.Socket.Abort();
        }
    }

    /// <summary>
    /// Notes the present size of a message, and closes stalled connections until there is room for it. If that is not
    /// enough, it forgets the message, and returns false.
    /// </summary>
    /// <param name="isForced">Whether connections that have not stalled are closed too.</param>
    public bool TryCount(WaitingMessage message, long bytes, bool isForced)
    {
        lock (_gate)
        {
            if (message.Client.IsDropped) return false;
            // A message may be larger than the whole limit. It must get through, and leave room for others.
            bytes = Math.Min(bytes, MaxWholeBytes / 2);
            _bytes += bytes - message.Bytes;
            message.Bytes = bytes;
            if (message.Place is null || bytes - message.Progress.Bytes >= MinProgress)
            {
                if (message.Place is not null) _waiting.Remove(message.Place);
                (message.Place, message.Progress) = (_waiting.AddLast(message), (time.GetTimestamp(), bytes));
            }

            if (_bytes <= MaxWholeBytes) return true;
        }

        while (TakeSlowest(isForced ? TimeSpan.Zero : StallTimeout) is { } slowest) Drop(slowest, hasOldRoot: false);
        lock (_gate)
        {
            if (isForced || _bytes <= MaxWholeBytes) return true;
            Forget(message);
            return false;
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

    private void Drop(ClientConnection client, bool hasOldRoot)
    {
        client.Socket.Abort();
        if (hasOldRoot && _warnings.IsNew(nameof(LogMessages.StaleReaderDropped))) logger.StaleReaderDropped(client.Socket.RemoteEndPoint);
        if (!hasOldRoot && _warnings.IsNew(nameof(LogMessages.SlowClientDropped)))
            logger.SlowClientDropped(client.Socket.RemoteEndPoint, options.MaxWaitingBytes);
    }

    /// <summary>Returns null if there is room for all messages, or if none has waited so long.</summary>
    private ClientConnection? TakeSlowest(TimeSpan minWait)
    {
        lock (_gate)
        {
            if (_bytes <= MaxWholeBytes || time.GetElapsedTime(_waiting.First!.Value.Progress.Timestamp) < minWait) return null;
            ClientConnection slowest = _waiting.First.Value.Client;
            slowest.IsDropped = true;
            foreach (WaitingMessage message in _waiting.Where(message => message.Client == slowest).ToArray()) Forget(message);
            return slowest;
        }
    }
}
