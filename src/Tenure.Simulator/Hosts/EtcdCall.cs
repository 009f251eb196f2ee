using Tenure.Node.Watches;
using Tenure.Store;
using Tenure.Wire.Grpc;

namespace Tenure.Simulator.Hosts;

/// <summary>A call of etcd's API.</summary>
internal abstract record ApiCall : NodeCall;

/// <summary>A call with one request and one response.</summary>
internal sealed record EtcdCall(string Method, byte[] Request) : ApiCall
{
    /// <summary>The user that calls. Without one, the call may do everything.</summary>
    public Caller Caller { get; init; } = Caller.Server;
}

/// <summary>A request in a call of watches, in bytes or as an object. There may be any number of responses.</summary>
internal sealed record WatchCall(byte[] Bytes) : ApiCall
{
    public WatchCall(WatchRequest request)
        : this([]) => Request = request;

    public WatchRequest? Request { get; }
}

/// <summary>Requests the progress of a stream of watches.</summary>
internal sealed record ProgressCall(WatchCall Watch) : ApiCall;

/// <summary>Ends a call. The client sends this, or its machine does so after the process has died. There is no response.</summary>
internal sealed record CancelCall(ApiCall Call) : ApiCall;

/// <summary>The result of a call: its status, and after a success the response in bytes.</summary>
internal sealed record EtcdReply(GrpcStatus Status, byte[] Response) : NodeReply;

/// <summary>A response of a stream of watches. It is also in bytes if the request was.</summary>
internal sealed record WatchReply(WatchResult Response, byte[] Bytes) : NodeReply;
