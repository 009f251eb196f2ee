using Tenure.Server.Grpc;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;
using static Tenure.Wire.Protos.HealthCheckResponse.Types;

namespace Tenure.Server.Services;

/// <summary>
/// gRPC's own health checks, as etcd serves them: a member that responds is healthy, whether it has a leader or not.
/// Only the server as a whole has a status. <see cref="Http.HealthPages"/> say more.
/// </summary>
internal static class HealthService
{
    private static GrpcStatus UnknownService => new(GrpcStatusCode.NotFound, "unknown service");

    public static ValueTask<GrpcReply<HealthCheckResponse>> CheckAsync(HealthCheckRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult<GrpcReply<HealthCheckResponse>>(
            IsServer(request) ? new HealthCheckResponse { Status = ServingStatus.Serving } : UnknownService);

    /// <summary>Sends the status, which never changes, and leaves it to the client or the server's stop to end the call.</summary>
    public static async ValueTask<GrpcStatus> WatchAsync(
        HealthCheckRequest request, ResponseStream<HealthCheckResponse> responses, CancellationToken cancellationToken)
    {
        ServingStatus status = IsServer(request) ? ServingStatus.Serving : ServingStatus.ServiceUnknown;
        await responses.WriteAsync(new HealthCheckResponse { Status = status }, cancellationToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        return GrpcStatus.Ok;
    }

    private static bool IsServer(HealthCheckRequest request) => request.Service.Length == 0;
}
