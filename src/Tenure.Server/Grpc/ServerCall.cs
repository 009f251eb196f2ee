using Google.Protobuf;

namespace Tenure.Server.Grpc;

/// <summary>One call of a method, in any format.</summary>
internal abstract class ServerCall
{
    /// <summary>Cancelled when the call is over for any reason. It is set before the method runs.</summary>
    public CancellationToken Cancellation { get; set; }

    public abstract RequestStream<T> Requests<T>()
        where T : class, IMessage<T>, new();

    /// <summary>Returns a stream that sends each response as soon as it is written.</summary>
    public abstract ResponseStream<T> Responses<T>()
        where T : class, IMessage;

    /// <summary>Sends the response of a call that has exactly one.</summary>
    public abstract ValueTask RespondAsync(IMessage message);

    /// <summary>
    /// Says that the call may work on one root for long. The server limits how old that root may become.
    /// </summary>
    public virtual void HoldRoot()
    {
        // A call from inside the process has no limit.
    }
}
