namespace Tenure.Server.Grpc;

/// <summary>
/// The messages that the server sends in one call. A write completes when the connection has accepted the message. So a
/// client that does not read delays only its own call. Only one write may run at a time.
/// </summary>
internal abstract class ResponseStream<T>
    where T : class
{
    /// <inheritdoc cref="HttpCall.IsFromGo"/>
    public virtual bool IsForGo => false;

    public abstract ValueTask WriteAsync(T message, CancellationToken cancellationToken);

    /// <summary>Does the same, but a short message may wait for <see cref="FlushAsync"/>, and share a packet with the next.</summary>
    public virtual ValueTask BufferAsync(T message, CancellationToken cancellationToken) => WriteAsync(message, cancellationToken);

    public virtual ValueTask FlushAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>
    /// Says that the following writes come from one root, until <see cref="EndSeries"/> or the end of the call. That
    /// root stays in memory while the client is slow, so the server limits how old it may become.
    /// </summary>
    /// <param name="bytes">The memory that creating the messages needs. The task waits until there is room for
    /// it.</param>
    public virtual ValueTask BeginSeriesAsync(long bytes, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public virtual void EndSeries()
    {
        // A call from inside the process has no limit.
    }
}
