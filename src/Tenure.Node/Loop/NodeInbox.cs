using System.Threading.Channels;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// The events for the loop, in a queue of limited length. The number of the last durable write is stored separately. It
/// must arrive even if the queue is full, because the loop may be waiting for it.
/// </summary>
internal sealed class NodeInbox
{
    /// <summary>
    /// The length of the queue. When it is full, callers must wait: peers stop reading from their connections, and
    /// clients wait in line.
    /// </summary>
    private const int Capacity = 8192;

    private readonly Channel<NodeEvent> _events = Channel.CreateBounded<NodeEvent>(
        new BoundedChannelOptions(Capacity) { FullMode = BoundedChannelFullMode.Wait });

    private ulong _durable;

    public WriteId Durable
    {
        get => new(Volatile.Read(ref _durable));
        set => Volatile.Write(ref _durable, value.Value);
    }

    /// <exception cref="ChannelClosedException">The node accepts no more events.</exception>
    public ValueTask PutAsync(NodeEvent happened, CancellationToken cancellationToken) =>
        _events.Writer.TryWrite(happened) ? ValueTask.CompletedTask : _events.Writer.WriteAsync(happened, cancellationToken);

    /// <summary>
    /// Adds a rare event whose sender cannot wait. If the queue is full, the event is added as soon as there is room.
    /// </summary>
    public void Put(NodeEvent happened)
    {
        if (!_events.Writer.TryWrite(happened)) _ = _events.Writer.WriteAsync(happened).AsTask();
    }

    public bool TryTake(out NodeEvent? happened) => _events.Reader.TryRead(out happened);

    /// <summary>Accepts no more events.</summary>
    public void Close() => _events.Writer.TryComplete();
}
