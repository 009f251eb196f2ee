using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Tenure.AspNetCore;

/// <summary>Gives a request the body that is forwarded, with the headers that describe it, until it is disposed of.</summary>
internal sealed class ForwardedBody : IDisposable
{
    public static readonly string[] Headers = [HeaderNames.ContentLength, HeaderNames.ContentEncoding, HeaderNames.ContentType];

    private readonly HttpRequest _request;
    private readonly Stream _body;
    private readonly StringValues[] _headers;
    private readonly IHttpResponseBodyFeature? _responseBody;

    /// <param name="request">The request after this process's middleware.</param>
    /// <param name="isGateway">The receiver has other middleware, so it needs the changes that this one's has made.</param>
    public ForwardedBody(HttpRequest request, bool isGateway)
    {
        _request = request;
        _body = request.Body;
        _headers = Array.ConvertAll(Headers, name => request.Headers[name]);
        _responseBody = request.HttpContext.Features.Get<IHttpResponseBodyFeature>();

        Arrival arrival = Arrival.Of(request.HttpContext);
        arrival.Body?.StopKeeping();
        if (arrival.Body is { IsWhole: true } arrived && (!isGateway || _body == arrived))
        {
            request.Body = arrived.Replay();
            if (isGateway) return;
            foreach (string name in Headers) request.Headers[name] = arrival.Header(name);
        }
        else
        {
            // The receiver's middleware reads what this replica's has read.
            if (!isGateway && _body.CanSeek) _body.Position = 0;
            // UseRequestDecompression leaves the length of the compressed body.
            if (request.Headers.ContentEncoding != arrival.Header(HeaderNames.ContentEncoding)) request.ContentLength = null;
        }

        if (!isGateway && arrival.IsGrpcWeb) UndoGrpcWeb(arrival);
    }

    public void Dispose()
    {
        _request.Body = _body;
        _request.HttpContext.Features.Set(_responseBody);
        for (int index = 0; index < Headers.Length; index++) _request.Headers[Headers[index]] = _headers[index];
    }

    /// <summary>
    /// Restores a gRPC-Web call to the form in which it has arrived. The receiver's middleware translates the call, so this replica's
    /// must not encode the response again.
    /// </summary>
    private void UndoGrpcWeb(Arrival arrival)
    {
        _request.Headers.ContentType = arrival.Header(HeaderNames.ContentType);
        bool acceptsText = _request.Headers.Accept.ToString().StartsWith("application/grpc-web-text", StringComparison.OrdinalIgnoreCase);
        if (acceptsText) _request.HttpContext.Features.Set(arrival.ResponseBody);
    }
}
