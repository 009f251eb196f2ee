using System.Threading.Channels;
using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;
using static Tenure.Wire.Protos.HealthCheckResponse.Types;

namespace Tenure.Server.Services;

/// <summary>
/// gRPC's own health checks. As in etcd, a member serves whether it has a leader or not, unless it refuses all keys.
/// Only the server as a whole has a status. <see cref="Http.HealthPages"/> say more.
/// </summary>
internal sealed class HealthService(ClusterNode node)
{
    private static GrpcStatus UnknownService => new(GrpcStatusCode.NotFound, "unknown service");

    private ServingStatus Status => node.Status.ServesData ? ServingStatus.Serving : ServingStatus.NotServing;

    public ValueTask<GrpcReply<HealthCheckResponse>> CheckAsync(HealthCheckRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult<GrpcReply<HealthCheckResponse>>(
            IsServer(request) ? new HealthCheckResponse { Status = Status } : UnknownService);

    /// <summary>Sends the status and its changes, and leaves it to the client or the server's stop to end the call.</summary>
    public async ValueTask<GrpcStatus> WatchAsync(
        HealthCheckRequest request, ResponseStream<HealthCheckResponse> responses, CancellationToken cancellationToken)
    {
        Channel<bool> changes = Channel.CreateBounded<bool>(1);
        void Changed() => changes.Writer.TryWrite(true);
        node.StatusChanged += Changed;
        try
        {
            for (ServingStatus? sent = null; ; await changes.Reader.ReadAsync(cancellationToken))
            {
                ServingStatus status = IsServer(request) ? Status : ServingStatus.ServiceUnknown;
                if (status != sent) await responses.WriteAsync(new HealthCheckResponse { Status = status }, cancellationToken);
                sent = status;
            }
        }
        finally
        {
            node.StatusChanged -= Changed;
        }
    }

    private static bool IsServer(HealthCheckRequest request) => request.Service.Length == 0;
}
