using System.Threading.Channels;
using Google.Protobuf;
using Tenure.Etcd;
using Tenure.Simulator.Hosts;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Simulator.Clients;

/// <summary>Sends the library's calls to one simulated member over the simulated network.</summary>
internal sealed class SimulatedChannel(ClientTransport transport, NodeMachine member) : IEtcdChannel
{
    private readonly List<ApiCall> _open = [];
    private CancellationTokenSource _dropped = new();

    public Uri Endpoint { get; } = new($"http://n{member.Id}:2379");

    public string Name => $"etcd at {Endpoint.Authority}";

    /// <summary>Called before each request. An exception of it is the member's response.</summary>
    public Action<IMessage>? Sending { get; init; }

    public async Task<TResponse> CallAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, TimeSpan timeout, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        Sending?.Invoke(request);
        await using SimulatedCall<TResponse> call = new(this, parser);
        call.Send(new EtcdCall(method, request.ToByteArray()));
        return (await call.ReadAsync(cancellationToken))!;
    }

    public IEtcdWatch Watch(WatchCreateRequest request) => new SimulatedWatch(new(this, WatchResponse.Parser), request);

    public void Reset()
    {
        CancellationTokenSource dropped = _dropped;
        _dropped = new CancellationTokenSource();
        dropped.Cancel();
    }

    /// <summary>The process has died. The kernel notifies the server that its connections are closed.</summary>
    public void Dispose()
    {
        foreach (ApiCall call in _open.ToArray()) End(call);
    }

    private void End(ApiCall call)
    {
        if (_open.Remove(call)) transport.Cancel(member, call);
    }

    /// <summary>A watch. Each watch has its own call here.</summary>
    private sealed class SimulatedWatch(SimulatedCall<WatchResponse> call, WatchCreateRequest request) : IEtcdWatch
    {
        private bool _isSent;

        public Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken)
        {
            if (!_isSent) call.Send(new WatchCall(new WatchRequest { CreateRequest = request }.ToByteArray()));
            _isSent = true;
            return call.ReadAsync(cancellationToken);
        }

        public ValueTask DisposeAsync() => call.DisposeAsync();
    }

    /// <summary>One call, whose responses can be read one by one.</summary>
    private sealed class SimulatedCall<TResponse>(SimulatedChannel channel, MessageParser<TResponse> parser) : IAsyncDisposable
        where TResponse : IMessage<TResponse>
    {
        private readonly Channel<NodeReply> _replies = Channel.CreateUnbounded<NodeReply>();
        private readonly CancellationToken _dropped = channel._dropped.Token;
        private ApiCall? _call;

        public void Send(ApiCall call)
        {
            _call = call;
            channel._open.Add(call);
            channel.Transport.Call(channel.Member, call, reply => _replies.Writer.TryWrite(reply));
        }

        public async Task<TResponse?> ReadAsync(CancellationToken cancellationToken)
        {
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _dropped);
            try
            {
                return Read(await _replies.Reader.ReadAsync(either.Token));
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw Unavailable("the connection was dropped");
            }
        }

        public ValueTask DisposeAsync()
        {
            if (_call is not null) channel.End(_call);
            return ValueTask.CompletedTask;
        }

        private TResponse Read(NodeReply reply)
        {
            switch (reply)
            {
                case EtcdReply { Status.IsOk: true } succeeded:
                    channel._open.Remove(_call!);
                    return parser.ParseFrom(succeeded.Response);
                case EtcdReply refused:
                    channel._open.Remove(_call!);
                    throw new EtcdException(refused.Status, channel.Name);
                case WatchReply update:
                    return parser.ParseFrom(update.Bytes);
                case RefusedReply:
                    throw Unavailable("the connection was refused");
                default:
                    throw Unavailable("the connection broke");
            }
        }

        private EtcdException Unavailable(string why) => new(new GrpcStatus(GrpcStatusCode.Unavailable, why), channel.Name);
    }

    private ClientTransport Transport => transport;

    private NodeMachine Member => member;
}
