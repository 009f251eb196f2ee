using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace Tenure.AspNetCore;

/// <summary>
/// The body of a request below all middleware. It keeps what middleware reads on the way to a routed endpoint, such as
/// a form with an antiforgery token, so that the whole body can still be forwarded.
/// </summary>
internal sealed class ArrivedBody : ReadOnlyStream, IRequestBodyPipeFeature
{
    /// <summary>Before routing, any request may be a routed one. So only this much of each is kept.</summary>
    private const int MaxBytesBeforeRouting = 1024 * 1024;

    /// <summary>The rest goes to a temporary file. A buffer of up to 1 MiB would be allocated at once.</summary>
    private const int MaxBytesInMemory = 2 * MaxBytesBeforeRouting;

    private readonly HttpContext _context;
    private readonly Stream _server;
    private readonly IRequestBodyPipeFeature? _serverPipe;
    private FileBufferingReadStream? _kept;
    private bool _hasEndpointBegun;
    private bool _hasPipe;

    private ArrivedBody(HttpContext context)
    {
        _context = context;
        _server = context.Request.Body;
        _serverPipe = context.Features.Get<IRequestBodyPipeFeature>();
    }

    /// <summary>False if something was read and not kept.</summary>
    public bool IsWhole { get; private set; } = true;

    /// <summary>Other endpoints get the server's own reader, which does not copy.</summary>
    PipeReader IRequestBodyPipeFeature.Reader
    {
        get
        {
            _hasPipe |= Keeps || _context.Request.Body != this;
            if (_hasPipe) return _serverPipe!.Reader;
            _context.Request.Body = _server;
            IsWhole = false;
            return _serverPipe!.Reader;
        }
    }

    private bool Keeps => IsWhole && !_hasEndpointBegun && (_context.GetEndpoint() is { } endpoint
        ? endpoint.Metadata.GetMetadata<RoutedEndpoint>() is not null
        : (_kept?.Length ?? 0) <= MaxBytesBeforeRouting);

    /// <summary>Returns null if the request has no body.</summary>
    public static ArrivedBody? Wrap(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }) return null;
        ArrivedBody body = new(context);
        context.Request.Body = body;
        if (body._serverPipe is not null) context.Features.Set<IRequestBodyPipeFeature>(body);
        return body;
    }

    /// <summary>The request is served here, so nothing more is kept.</summary>
    public void BeginEndpoint() => _hasEndpointBegun = true;

    /// <summary>Returns the body from its first byte. Until that stream is read, this one stays as it is.</summary>
    public Stream Replay() => new Replayed(this);

    public override int Read(Span<byte> buffer) => Source().Read(buffer);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Source().ReadAsync(buffer, cancellationToken);

    private Stream Source()
    {
        IsWhole = Keeps;
        if (!IsWhole) return _server;
        if (_kept is null) _context.Response.RegisterForDisposeAsync(_kept = new(_server, MaxBytesInMemory));
        return _kept;
    }

    private sealed class Replayed(ArrivedBody body) : ReadOnlyStream
    {
        public override int Read(Span<byte> buffer) => Source().Read(buffer);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Source().ReadAsync(buffer, cancellationToken);

        private Stream Source()
        {
            if (body.IsWhole) body._kept?.Position = 0;
            body.IsWhole = false;
            return body._kept is { } kept && kept.Position < kept.Length ? kept : body._server;
        }
    }
}
