using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Tenure.Server.Connections;

/// <summary>
/// A message that waits in memory for a client: an answer that it has not read, or a request that it has not finished.
/// <see cref="ClientConnections"/> counts it until it is disposed of.
/// </summary>
internal sealed class WaitingMessage(ClientConnection client) : IDisposable
{
    /// <summary>Smaller messages fit into the buffer that each call has anyway.</summary>
    private const int Small = 4096;

    public ClientConnection Client => client;

    public long Bytes { get; set; }

    public LinkedListNode<WaitingMessage>? Place { get; set; }

    /// <summary>Counts a message of a call, before it takes more memory. Returns null if it is too small to count.</summary>
    /// <param name="known">The result of the last time, for a message that has grown since.</param>
    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public static WaitingMessage? Count(IFeatureCollection call, long bytes, WaitingMessage? known = null)
    {
        if (bytes <= Small) return known;
        WaitingMessage message = known ?? new(call.GetRequiredFeature<ClientConnection>());
        message.Client.All.Count(message, bytes);
        return message.Client.IsDropped ? throw new ClientGoneException() : message;
    }

    /// <summary>Waits until the client has taken an answer, and then no longer counts it.</summary>
    /// <exception cref="ClientGoneException">The client has lost its connection.</exception>
    public static async ValueTask SentAsync(WaitingMessage? answer, PipeWriter body, byte[]? unwritten, CancellationToken cancellation)
    {
        using WaitingMessage? waiting = answer;
        // For a cancelled call, both throw before they return a task.
        FlushResult flush = await (unwritten is null ? body.FlushAsync(cancellation) : body.WriteAsync(unwritten, cancellation));
        // Kestrel reports in this way that the client has disconnected, and does not throw.
        if (flush.IsCompleted || flush.IsCanceled) throw new ClientGoneException();
    }

    public void Dispose() => client.All.Forget(this);
}
