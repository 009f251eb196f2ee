using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Tests.Client;

/// <summary>A gRPC client that says what it is told to, right or wrong, so that tests see what the server makes of it.</summary>
internal sealed class GrpcTestClient : IDisposable
{
    private readonly HttpClient _http;

    public GrpcTestClient(IPEndPoint server)
    {
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new Uri($"http://{server}"),
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    public static byte[] Frame(IMessage message)
    {
        ArrayBufferWriter<byte> writer = new();
        GrpcFrame.Write(writer, message);
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>The response to one request, which must go well.</summary>
    public async Task<TResponse> CallAsync<TResponse>(
        string path, IMessage request, MessageParser<TResponse> parser, CancellationToken cancellationToken = default)
        where TResponse : class, IMessage<TResponse>
    {
        GrpcOutcome outcome = await SendAsync(path, Frame(request), cancellationToken: cancellationToken);
        outcome.Status.ShouldBe(GrpcStatus.Ok);
        return parser.ParseFrom(outcome.OnlyMessage());
    }

    /// <summary>How one request ends, whatever that is.</summary>
    public async Task<GrpcStatus> StatusOfAsync(string path, IMessage request, CancellationToken cancellationToken = default) =>
        (await SendAsync(path, Frame(request), cancellationToken: cancellationToken)).Status;

    public async Task<GrpcOutcome> SendAsync(
        string path,
        byte[] body,
        Action<HttpRequestMessage>? change = null,
        CancellationToken cancellationToken = default)
    {
        using HttpRequestMessage request = Post(path, new ByteArrayContent(body));
        change?.Invoke(request);
        using HttpResponseMessage response =
            await _http.SendAsync(request, cancellationToken).WaitAsync(TestDeadline.Length, CancellationToken.None);
        byte[] answer = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return GrpcOutcome.Of(response, answer);
    }

    /// <summary>Opens a call with messages both ways. Response headers are waited for by the first read, not here.</summary>
    public GrpcTestCall Open(string path, params (string Name, string Value)[] headers)
    {
        PushContent content = new();
        HttpRequestMessage request = Post(path, content);
        foreach ((string name, string value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return new GrpcTestCall(content, cancellationToken =>
            _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken));
    }

    public void Dispose() => _http.Dispose();

    private static HttpRequestMessage Post(string path, HttpContent content)
    {
        content.Headers.ContentType = new MediaTypeHeaderValue(GrpcHeaders.ContentType);
        HttpRequestMessage request = new(HttpMethod.Post, path)
        {
            Content = content,
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Headers.TE.ParseAdd(GrpcHeaders.Trailers);
        return request;
    }
}

/// <summary>What came back.</summary>
internal sealed record GrpcOutcome(HttpStatusCode Http, GrpcStatus Status, byte[] Body)
{
    public static GrpcOutcome Of(HttpResponseMessage response, byte[] body) => new(response.StatusCode, StatusOf(response), body);

    public static GrpcStatus StatusOf(HttpResponseMessage response)
    {
        string? code = Header(response, GrpcHeaders.Status);
        return code is null
            ? new GrpcStatus(GrpcStatusCode.Unknown, $"HTTP {(int)response.StatusCode} without a grpc-status")
            : new GrpcStatus((GrpcStatusCode)int.Parse(code), Uri.UnescapeDataString(Header(response, GrpcHeaders.Message) ?? ""));
    }

    public ReadOnlySequence<byte> OnlyMessage()
    {
        ReadOnlySequence<byte> buffer = new(Body);
        GrpcFrame.TryRead(ref buffer, int.MaxValue, out ReadOnlySequence<byte> message, out _).ShouldBe(FrameRead.Message);
        buffer.IsEmpty.ShouldBeTrue();
        return message;
    }

    private static string? Header(HttpResponseMessage response, string name) =>
        response.TrailingHeaders.TryGetValues(name, out IEnumerable<string>? values)
        || response.Headers.TryGetValues(name, out values)
            ? values.Single()
            : null;
}
