using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Tenure.BareKestrel;

/// <summary>The least that a gRPC server on Kestrel must do: it reads the request, and sends a message and a status.</summary>
internal sealed class ConstantApplication : IHttpApplication<IFeatureCollection>
{
    /// <summary>About the length of the response to the benchmark's read.</summary>
    private const int Length = 340;

    private static readonly byte[] Message = [0, 0, 0, Length >> 8, Length & 0xFF, .. new byte[Length]];

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public void DisposeContext(IFeatureCollection context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(IFeatureCollection context)
    {
        PipeReader body = context.GetRequiredFeature<IRequestBodyPipeFeature>().Reader;
        ReadResult read;
        do
        {
            read = await body.ReadAsync();
            body.AdvanceTo(read.Buffer.End);
        }
        while (!read.IsCompleted);

        context.GetRequiredFeature<IHttpResponseFeature>().Headers.ContentType = "application/grpc";
        context.GetRequiredFeature<IHttpResponseBodyFeature>().Writer.Write(Message);
        context.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers.GrpcStatus = "0";
    }
}
