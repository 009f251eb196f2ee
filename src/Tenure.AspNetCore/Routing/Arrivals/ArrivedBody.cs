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
    private PipeReader? _pipe;
    private bool _hasStoppedKeeping;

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
            if (_context.Request.Body != this) return _serverPipe!.Reader;
            if (_pipe is not null || Keeps) return _pipe ??= CreatePipe();
            _context.Request.Body = _server;
            IsWhole = false;
            return _serverPipe!.Reader;
        }
    }

    private bool Keeps => IsWhole && !_hasStoppedKeeping && (_context.GetEndpoint() is { } endpoint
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

    /// <summary>The request has passed the middleware.</summary>
    public void StopKeeping() => _hasStoppedKeeping = true;

    /// <summary>Returns the body from its first byte. Until that stream is read, this one stays as it is.</summary>
    public Stream Replay() => new View(() =>
    {
        if (IsWhole) _kept?.Position = 0;
        IsWhole = false;
        return _kept is not null && _kept.Position < _kept.Length ? _kept : _server;
    });

    /// <summary>As with the server's own body, what was only examined in the pipe is still there for a reader of the stream.</summary>
    protected override Stream Source() => _pipe?.AsStream(leaveOpen: true) ?? Unread();

    private Stream Unread()
    {
        IsWhole = Keeps;
        if (!IsWhole) return _server;
        if (_kept is null) _context.Response.RegisterForDisposeAsync(_kept = new(_server, MaxBytesInMemory));
        return _kept;
    }

    private PipeReader CreatePipe()
    {
        PipeReader pipe = PipeReader.Create(new View(Unread));
        _context.Response.OnCompleted(() => pipe.CompleteAsync().AsTask());
        return pipe;
    }

    private sealed class View(Func<Stream> source) : ReadOnlyStream
    {
        protected override Stream Source() => source();
    }
}
