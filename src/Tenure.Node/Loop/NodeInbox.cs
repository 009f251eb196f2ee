using System.Threading.Channels;
using Tenure.Raft;

namespace Tenure.Node.Loop;

/// <summary>
/// The events for the loop, in two queues of limited length: urgent events wait for no others. The number of the last
/// durable write is stored separately. It must arrive even if the queues are full, because the loop may be waiting for it.
/// </summary>
internal sealed class NodeInbox
{
    /// <summary>
    /// The length of each queue. When it is full, callers must wait: peers stop reading from their connections, and
    /// clients wait in line.
    /// </summary>
    private const int Capacity = 8192;

    /// <summary>The most events in one batch that are not urgent.</summary>
    private const int MaxInBatch = 1024;

    private readonly Channel<NodeEvent> _urgent = Channel.CreateBounded<NodeEvent>(Capacity);
    private readonly Channel<NodeEvent> _others = Channel.CreateBounded<NodeEvent>(Capacity);
    private ulong _durable;

    public WriteId Durable
    {
        get => new(Volatile.Read(ref _durable));
        set => Volatile.Write(ref _durable, value.Value);
    }

    /// <exception cref="ChannelClosedException">The node accepts no more events.</exception>
    public ValueTask PutAsync(NodeEvent happened, CancellationToken cancellationToken) =>
        QueueOf(happened).TryWrite(happened) ? ValueTask.CompletedTask : QueueOf(happened).WriteAsync(happened, cancellationToken);

    /// <summary>
    /// Adds a rare event whose sender cannot wait. If the queue is full, the event is added as soon as there is room.
    /// </summary>
    public void Put(NodeEvent happened)
    {
        if (!QueueOf(happened).TryWrite(happened)) _ = QueueOf(happened).WriteAsync(happened).AsTask();
    }

    /// <summary>
    /// Adds the events of the next batch to a list. It gets all urgent ones, so that no lease ends while its renewal waits here.
    /// </summary>
    /// <returns>Whether further events may be waiting.</returns>
    public bool Take(List<NodeEvent> batch, bool onlyUrgent)
    {
        // Count these first. The report of a peer's death must not overtake an urgent frame that arrived before it.
        int waiting = _others.Reader.Count;
        int others = onlyUrgent ? 0 : Math.Min(waiting, MaxInBatch);
        int urgent = _urgent.Reader.Count;
        Move(_urgent, urgent, batch);
        Move(_others, others, batch);
        return others < waiting || urgent == Capacity;
    }

    /// <summary>Accepts no more events.</summary>
    /// <returns>The events that were waiting.</returns>
    public List<NodeEvent> Close()
    {
        _urgent.Writer.TryComplete();
        _others.Writer.TryComplete();
        List<NodeEvent> left = [];
        Move(_urgent, Capacity, left);
        Move(_others, Capacity, left);
        return left;
    }

    private ChannelWriter<NodeEvent> QueueOf(NodeEvent happened) => happened.IsUrgent ? _urgent.Writer : _others.Writer;

    private static void Move(Channel<NodeEvent> queue, int count, List<NodeEvent> batch)
    {
        for (; count > 0 && queue.Reader.TryRead(out NodeEvent? happened); count--) batch.Add(happened);
    }
}
