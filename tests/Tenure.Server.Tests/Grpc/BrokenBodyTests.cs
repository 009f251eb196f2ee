using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Grpc;

/// <summary>The pipe stands in for Kestrel, whose read fails before the call is cancelled about once in a thousand resets.</summary>
public sealed class BrokenBodyTests
{
    [Fact]
    public async Task A_body_that_the_client_has_reset_is_no_failure_of_the_server()
    {
        Pipe body = new();
        GrpcRequestStream<WatchRequest> requests = new(body.Reader, new FeatureCollection(), new GrpcTraffic(1000));

        await body.Writer.CompleteAsync(new IOException("The client reset the request stream."));

        (await Record.ExceptionAsync(() => requests.ReadAsync(default).AsTask())).ShouldBeOfType<ClientGoneException>();
    }
}
