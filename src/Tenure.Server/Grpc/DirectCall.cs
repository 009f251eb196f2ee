using Google.Protobuf;

namespace Tenure.Server.Grpc;

/// <summary>
/// A call from the server's own process, with one request, one response and no connection. Both are bytes, so that the
/// caller and the server share no object.
/// </summary>
internal sealed class DirectCall(byte[] request) : ServerCall
{
    /// <summary>The response; empty if the method gave none.</summary>
    public byte[] Response { get; private set; } = [];

    public override RequestStream<T> Requests<T>() => new OneRequest<T>(request);

    public override ResponseStream<T> Responses<T>() => new OneResponse<T>(this);

    public override ValueTask RespondAsync(IMessage message)
    {
        Response = message.ToByteArray();
        return ValueTask.CompletedTask;
    }

    private sealed class OneRequest<T>(byte[] request) : RequestStream<T>
        where T : class, IMessage<T>, new()
    {
        private bool _isRead;

        public override ValueTask<Incoming<T>> ReadAsync(CancellationToken cancellationToken)
        {
            if (_isRead) return ValueTask.FromResult(Incoming<T>.End);
            _isRead = true;
            return ReadOnlyMessageAsync(cancellationToken);
        }

        public override ValueTask<Incoming<T>> ReadOnlyMessageAsync(CancellationToken cancellationToken)
        {
            T message = new();
            message.MergeFrom(request);
            return ValueTask.FromResult(new Incoming<T>(message, null));
        }
    }

    private sealed class OneResponse<T>(DirectCall call) : ResponseStream<T>
        where T : class, IMessage
    {
        public override ValueTask WriteAsync(T message, CancellationToken cancellationToken) => call.RespondAsync(message);
    }
}
