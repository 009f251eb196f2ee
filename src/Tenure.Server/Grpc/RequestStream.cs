using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>The next item from the client: a message, or an error. If both are null, the client has sent everything.</summary>
internal readonly record struct Incoming<T>(T? Message, GrpcStatus? Refusal)
    where T : class
{
    public static readonly Incoming<T> End;
}

/// <summary>The messages that a client sends in one call.</summary>
internal abstract class RequestStream<T>
    where T : class
{
    public abstract ValueTask<Incoming<T>> ReadAsync(CancellationToken cancellation);

    /// <summary>Reads the message of a call that has exactly one.</summary>
    public abstract ValueTask<Incoming<T>> ReadOnlyMessageAsync(CancellationToken cancellation);

    /// <summary>Notes how much memory the messages keep that were read until now. Zero must be the last word of a call.</summary>
    public virtual void Keep(long bytes)
    {
        // A call from inside the process has no limit.
    }
}
