using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>The next item from the client: a message, or an error. If both are null, the client has sent everything.</summary>
/// <param name="Parts">How many other messages and unknown fields the message contains.</param>
internal readonly record struct Incoming<T>(T? Message, GrpcStatus? Refusal, int Parts = 0)
    where T : class
{
    public static readonly Incoming<T> End;
}

/// <summary>The messages that a client sends in one call.</summary>
internal abstract class RequestStream<T>
    where T : class
{
    public abstract ValueTask<Incoming<T>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Reads the message of a call that has exactly one.</summary>
    public abstract ValueTask<Incoming<T>> ReadOnlyMessageAsync(CancellationToken cancellationToken);

    /// <summary>Notes how much memory the requests take that were read and have no response yet.</summary>
    public virtual void KeepPipeline(long bytes)
    {
        // A call from inside the process has no limit.
    }

    /// <summary>Notes how much memory the watches take that the messages have requested.</summary>
    public virtual void KeepWatches(long bytes)
    {
        // A call from inside the process has no limit.
    }
}
