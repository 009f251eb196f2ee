using Google.Protobuf;
using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Server.Watches;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Sends changes of keys as they happen.</summary>
/// <param name="progressInterval">How often a quiet watch gets a progress report, if it requested them.</param>
internal sealed class WatchService(
    IClusterNode node, ResponseHeaders headers, TimeSpan progressInterval, TimeProvider time, WatchCounts counts)
{
    private readonly PipelineLimit _limit = new();

    public async ValueTask<GrpcStatus> WatchAsync(
        RequestStream<WatchRequest> requests, ResponseStream<IMessage> responses, CancellationToken cancellationToken)
    {
        using PeriodicTimer progress = new(progressInterval, time);
        counts.Opened();
        try
        {
            return await new WatchSession(node, headers, requests, responses, progress, _limit, counts).RunAsync(cancellationToken);
        }
        finally
        {
            counts.Closed();
        }
    }
}
