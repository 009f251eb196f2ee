using Google.Protobuf;
using Tenure.Node.Watches;
using Tenure.Server;
using Tenure.Server.Watches;
using Tenure.Simulator.World;
using Tenure.Wire.Grpc;
using WatchRequest = Tenure.Wire.Protos.WatchRequest;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// The open calls of etcd's API at a simulated member. In production this is the work of the web server. If the process
/// dies, the connections of all open calls break.
/// </summary>
internal sealed class EtcdHandler
{
    private readonly ProcessTasks _tasks;
    private readonly DirectApi _api;
    private readonly Dictionary<object, OpenCall> _open = new(ReferenceEqualityComparer.Instance);

    public EtcdHandler(NodeProcess process, NodeSettings settings, Scheduler scheduler, RandomStream random)
    {
        _tasks = new ProcessTasks(scheduler, random);
        _api = new DirectApi(new ServedNode(process, settings), settings.RaftOptions(process.Core.Id).ElectionTimeoutMax);
    }

    public void Stop() => _tasks.Stop();

    public void Continue() => _tasks.Continue();

    public void End()
    {
        _tasks.End();
        foreach (OpenCall open in _open.Values) open.OnReply(new BrokenReply());
        _open.Clear();
    }

    public void Serve(ApiCall call, Action<NodeReply> onReply)
    {
        switch (call)
        {
            case EtcdCall unary:
                Call(unary, onReply);
                break;
            case WatchCall watch:
                Watch(watch, onReply);
                break;
            case ProgressCall { Watch: var watch } when _open.TryGetValue(watch, out OpenCall? open):
                open.Pump?.Enqueue(stream => stream.RespondWithProgress());
                break;
            case CancelCall cancellationToken when _open.Remove(cancellationToken.Call, out OpenCall? cancelled):
                _tasks.Start(cancelled.Cancellation.Cancel);
                break;
        }
    }

    private void Call(EtcdCall call, Action<NodeReply> onReply)
    {
        OpenCall open = new(onReply);
        _open.Add(call, open);
        _tasks.Start(async () =>
        {
            (GrpcStatus status, byte[] response) = await _api.CallAsync(call.Method, call.Request, open.Cancellation.Token, call.Caller);
            if (_open.Remove(call)) onReply(new EtcdReply(status, response));
        });
    }

    /// <summary>Sends the responses of a stream of watches one after another, until somebody ends it.</summary>
    private void Watch(WatchCall call, Action<NodeReply> onReply)
    {
        OpenCall open = new(onReply);
        _open.Add(call, open);
        WatchPump pump = new(_tasks, news => _api.Watch(news), response =>
        {
            if (_open.ContainsKey(call))
                onReply(new WatchReply(response, call.Request is null ? _api.ToMessage(response).ToByteArray() : []));
        });
        open.Cancellation.Token.Register(pump.End);
        pump.Enqueue(stream => call.Request is null ? Create(stream, call.Bytes) : stream.Create(call.Request));
        open.Pump = pump;
    }

    private static IEnumerable<WatchResult> Create(WatchStream stream, byte[] request) =>
        WatchRequest.Parser.ParseFrom(request).CreateRequest is { } create ? stream.Create(WatchMessages.ToRequest(create)) : [];

    private sealed class OpenCall(Action<NodeReply> onReply)
    {
        public Action<NodeReply> OnReply => onReply;

        public CancellationTokenSource Cancellation { get; } = new();

        public WatchPump? Pump { get; set; }
    }
}
