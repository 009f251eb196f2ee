using Google.Protobuf;
using Tenure.Etcd;
using Tenure.Node;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Embedded;

/// <summary>
/// Passes the library's calls to the node in the same process, without a socket. The node itself forwards requests to
/// the leader if necessary.
/// </summary>
internal sealed class LocalChannel(EmbeddedNode node) : IEtcdChannel
{
    private readonly CancellationTokenSource _disposed = new();

    public Uri Endpoint { get; } = new("http://embedded.invalid");

    public string Name { get; } = $"the embedded member '{node.Options.Name}'";

    public async Task<TResponse> CallAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, TimeSpan timeout, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _disposed.Token);
        new CallDeadline(timeout, TimeProvider.System, either.Token).Enter();
        try
        {
            RunningNode running = await RunningAsync(either.Token);
            (GrpcStatus status, byte[] response) = await running.Api.CallAsync(method, request.ToByteArray(), either.Token);
            return status.IsOk ? parser.ParseFrom(response) : throw new EtcdException(status, Name);
        }
        catch (OperationCanceledException) when (_disposed.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw Closed();
        }
    }

    public IEtcdWatch Watch(WatchCreateRequest request) => new LocalWatch(this, request);

    /// <summary>Does nothing, because there is no connection that could hang. Each call has its own timeout.</summary>
    public void Reset()
    {
    }

    public void Dispose() => _disposed.Cancel();

    /// <summary>Returns the node, and starts it if necessary.</summary>
    public async Task<RunningNode> RunningAsync(CancellationToken cancellationToken)
    {
        RunningNode running = await node.RunningAsync().WaitAsync(cancellationToken);
        ThrowIfOutage(running);
        return running;
    }

    public void ThrowIfOutage(RunningNode running)
    {
        if (running.Outage is { } outage) throw new EtcdException(new GrpcStatus(GrpcStatusCode.Unavailable, $"it {outage}"), Name);
    }

    public CancellationToken Disposed => _disposed.Token;

    public EtcdException Closed() =>
        new(new GrpcStatus(GrpcStatusCode.Unavailable, $"{CandidateLifetime.DisposedMessage}, or the node has stopped"), Name);
}
