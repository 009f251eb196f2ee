using Google.Protobuf;
using Tenure.Node.Watches;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Services;
using Tenure.Server.Watches;
using Tenure.Store;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Access;

/// <summary>Ends an open watch whose caller may no longer read its keys, in a way that the client reports (ADR 76).</summary>
internal static class ForbiddenWatch
{
    /// <exception cref="CallEndedException">The whole stream ends.</exception>
    public static async ValueTask EndAsync(
        WatchForbidden forbidden,
        WatchStream stream,
        ResponseStream<IMessage> responses,
        ResponseHeaders headers,
        CancellationToken cancellationToken)
    {
        GrpcStatus reason = Failures.ToStatus(forbidden.Reason);
        foreach (WatchProgress position in responses.IsForGo ? stream.FinalPositions() : [])
            await responses.BufferAsync(WatchMessages.ToMessage(position, headers), cancellationToken);
        await responses.FlushAsync(cancellationToken);
        // Go's client drops the reason of a cancellation, but reports a refused creation. After this code, it creates all
        // watches of the stream again, each at its next revision.
        if (responses.IsForGo) throw new CallEndedException(reason with { Code = GrpcStatusCode.Unavailable });

        await responses.WriteAsync(WatchMessages.ToMessage(forbidden, headers), cancellationToken);
        // A stream keeps its token, so none of its watches could deliver anything more.
        if (forbidden.Reason == StoreError.InvalidToken) throw new CallEndedException(reason);
    }
}
