using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Etcd;

/// <summary>
/// A call to an etcd server failed. Either the server reported an error, or it could not be reached, which counts as
/// unavailable.
/// </summary>
/// <param name="server">The server's name in messages: <see cref="IEtcdChannel.Name"/>.</param>
internal sealed class EtcdException(GrpcStatus status, string server, Exception? inner = null)
    : LeaderElectionException($"{server}: {status}{Remedy(status)}", IsWorthRetrying(status), inner)
{
    public GrpcStatus Status => status;

    /// <summary>What the user can do, if etcd's own message does not say so.</summary>
    private static string Remedy(GrpcStatus status)
    {
        if (status == EtcdErrors.UserEmpty) return "; the cluster has users: set UserName and Password, or for `tenure run` ETCDCTL_USER";
        if (status == EtcdErrors.RequestTooLarge) return "; the server's --max-request-bytes sets the limit";
        return status == EtcdErrors.TooManyOperations ? "; the server's --max-txn-ops sets the limit" : "";
    }

    /// <summary>
    /// Whether a retry can help. It can after errors that depend on the moment or the server. etcd reports an unknown
    /// user as an invalid argument. If a call is not authenticated, the member has forgotten the token.
    /// </summary>
    private static bool IsWorthRetrying(GrpcStatus status) => status.Code is
        GrpcStatusCode.Unavailable or GrpcStatusCode.DeadlineExceeded or GrpcStatusCode.Cancelled
        or GrpcStatusCode.Unauthenticated or GrpcStatusCode.Unknown or GrpcStatusCode.Internal or GrpcStatusCode.Aborted
        or GrpcStatusCode.ResourceExhausted
        or GrpcStatusCode.DataLoss
        || status == EtcdErrors.NotForLearners || status == EtcdErrors.NotCapable || status == EtcdErrors.OldAuthRevision;
}
