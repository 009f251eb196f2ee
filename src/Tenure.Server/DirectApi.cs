using System.Collections.Frozen;
using System.Net;
using Tenure.Node;
using Tenure.Node.Watches;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Services;
using Tenure.Server.Watches;
using Tenure.Store;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server;

/// <summary>
/// etcd's API for callers in the process of the node, without a connection. The embedded node and the simulator use it.
/// </summary>
internal sealed class DirectApi(IClusterNode node, TimeSpan longestElectionTimeout)
{
    private readonly FrozenDictionary<string, GrpcMethod> _methods =
        MethodTable.Of(node, longestElectionTimeout).ToFrozenDictionary(method => method.Path, StringComparer.Ordinal);

    private readonly ResponseHeaders _headers = new(node);

    /// <summary>
    /// Runs a call with one request and one response. The response is empty if the status is an error. If nobody says who calls,
    /// it is the server itself, because its process has all data anyway.
    /// </summary>
    /// <exception cref="KeyNotFoundException">The method does not exist.</exception>
    public async Task<(GrpcStatus Status, byte[] Response)> CallAsync(
        string path, byte[] request, CancellationToken cancellationToken, Caller? caller = null)
    {
        new CallIdentity(IPAddress.None, _ => caller ?? Caller.Server).Enter();
        DirectCall call = new(request) { Cancellation = cancellationToken };
        try
        {
            return (await _methods[path].RunAsync(call), call.Response);
        }
        catch (Exception exception) when (Failures.ToStatus(exception) is { } status)
        {
            return (status, []);
        }
    }

    /// <summary>
    /// A stream of watches, of which the caller reads the responses itself. See <see cref="WatchStream"/> for
    /// <paramref name="news"/>.
    /// </summary>
    public WatchStream Watch(Action news) => new(node, news);

    public WatchResponse ToMessage(WatchResult response) => WatchMessages.ToMessage(response, _headers);
}
