using Google.Protobuf;

namespace Tenure.Server.Grpc;

/// <summary>Writes messages to the body of a response, in the call's format.</summary>
internal sealed class HttpResponseStream<T>(HttpCall call) : ResponseStream<T>
    where T : class, IMessage
{
    public override bool IsForGo => call.IsFromGo;

    public override ValueTask WriteAsync(T message, CancellationToken cancellationToken) =>
        call.SendAsync(message, isOnly: false, cancellationToken);

    public override ValueTask BufferAsync(T message, CancellationToken cancellationToken) => call.BufferAsync(message, cancellationToken);

    public override ValueTask FlushAsync(CancellationToken cancellationToken) => call.FlushAsync(cancellationToken);

    public override ValueTask BeginSeriesAsync(long bytes, CancellationToken cancellationToken) =>
        call.Hold.BeginSeriesAsync(bytes, cancellationToken);

    public override void EndSeries() => call.Hold.Release();
}
