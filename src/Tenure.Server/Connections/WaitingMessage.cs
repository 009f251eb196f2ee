using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Tenure.Server.Connections;

/// <summary>
/// A message that waits in memory for a client: a response that it has not read, or a request that it has not finished.
/// <see cref="ClientConnections"/> counts it until it is disposed of.
/// </summary>
internal sealed class WaitingMessage(ClientConnection client) : IDisposable
{
    /// <summary>Smaller messages fit into the buffer that each call has anyway.</summary>
    public const int Small = 4096;

    public ClientConnection Client => client;

    public long Bytes { get; set; }

    public LinkedListNode<WaitingMessage>? Place { get; set; }

    /// <summary>When it last made progress, and its length at that time.</summary>
    public (long Timestamp, long Bytes) Progress { get; set; }

    /// <summary>
    /// Counts a message that cannot be refused, and makes room for it. Returns null if it is too small to count.
    /// </summary>
    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public static WaitingMessage? Count(IFeatureCollection call, long bytes)
    {
        WaitingMessage? message = null;
        TryCount(call, bytes, ref message, isForced: true);
        return message;
    }

    /// <summary>
    /// Counts a message of a call, before it takes more memory. Returns false if there is no room for it.
    /// </summary>
    /// <param name="message">The result of the last time, if it has grown since. It stays null if it is too small to
    /// count.</param>
    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public static bool TryCount(IFeatureCollection call, long bytes, ref WaitingMessage? message, bool isForced = false)
    {
        if (bytes <= Small) return true;
        message ??= new(call.GetRequiredFeature<ClientConnection>());
        bool hasRoom = message.Client.All.TryCount(message, bytes, isForced);
        return message.Client.IsDropped ? throw new ClientGoneException() : hasRoom;
    }

    /// <summary>Waits until the client has taken a response, and then no longer counts it.</summary>
    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public static async ValueTask SentAsync(
        WaitingMessage? response, PipeWriter body, byte[]? unwritten, CancellationToken cancellationToken)
    {
        using WaitingMessage? waiting = response;
        // For a cancelled call, both throw before they return a task.
        FlushResult flush = await (unwritten is null ? body.FlushAsync(cancellationToken) : body.WriteAsync(unwritten, cancellationToken));
        // Kestrel reports in this way that the client has disconnected, and does not throw.
        if (flush.IsCompleted || flush.IsCanceled) throw new ClientGoneException();
    }

    public void Dispose() => client.All.Forget(this);
}
