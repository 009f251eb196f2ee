using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Server.Http;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>
/// Receives Kestrel's HTTP/2 requests. Each is a gRPC call, or it is refused. With TLS, browsers and curl choose HTTP/2 for
/// the pages, too.
/// </summary>
internal sealed class GrpcApplication(CallDispatcher calls, GrpcTraffic traffic, HttpApplication pages) : IHttpApplication<GrpcCall>
{
    public GrpcCall CreateContext(IFeatureCollection contextFeatures) => new(contextFeatures, traffic);

    public void DisposeContext(GrpcCall context, Exception? exception) => RequestHeaders.Free(context.Request, context.SizeOfHeaders);

    public async Task ProcessRequestAsync(GrpcCall context)
    {
        if (context.IsSecure && !GrpcHeaders.IsGrpc(context.ContentType))
        {
            await context.PassToAsync(pages);
        }
        else if (!HttpMethods.IsPost(context.HttpMethod))
        {
            context.RefuseHttp(StatusCodes.Status405MethodNotAllowed);
        }
        else if (!GrpcHeaders.IsGrpc(context.ContentType))
        {
            context.RefuseHttp(StatusCodes.Status415UnsupportedMediaType);
        }
        else
        {
            context.Begin();
            context.End(calls.Find(context.Path) is { } method ? await calls.RunAsync(context, method) : Unknown(context.Path));
        }
    }

    private static GrpcStatus Unknown(string path) =>
        new(GrpcStatusCode.Unimplemented, $"this server does not have the method {path}");
}
