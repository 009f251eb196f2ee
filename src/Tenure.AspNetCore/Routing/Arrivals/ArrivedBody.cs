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

    /// <summary>The request's body at the last read that was not kept. It is this stream, or a wrapper of it.</summary>
    private Stream? _consumed;

    /// <summary>Where the middleware continues after a replay.</summary>
    private long? _resumeAt;

    private ArrivedBody(HttpContext context)
    {
        _context = context;
        _server = context.Request.Body;
        _serverPipe = context.Features.Get<IRequestBodyPipeFeature>();
    }

    /// <summary>False if something was read and not kept.</summary>
    public bool IsWhole { get; private set; } = true;

    /// <summary>Whether a part is gone, because the middleware that has read it has not kept it either.</summary>
    public bool IsUsedUp => !IsWhole && _context.Request.Body is { CanSeek: false } body && _consumed is not { CanSeek: true }
        && (body == _consumed || _context.Features.Get<IFormFeature>()?.Form is not null);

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

    private bool Keeps => IsWhole && !_hasStoppedKeeping && (SelectedEndpoint.IsRouted(_context.GetEndpoint()) || KeepsBeforeRouting);

    /// <summary>The application's own buffer can be forwarded instead, unless a decompression hides it.</summary>
    private bool KeepsBeforeRouting => SelectedEndpoint.IsUnmatched(_context.GetEndpoint())
        && ((_kept?.Length ?? 0) <= MaxBytesBeforeRouting || (ApplicationBuffer is not null && IsCompressed));

    /// <summary>Null unless middleware has called EnableBuffering.</summary>
    private FileBufferingReadStream? ApplicationBuffer => _context.Request.Body as FileBufferingReadStream;

    private bool IsCompressed => _context.Request.Headers.ContentEncoding.Count > 0;

    private Stream Rest => _kept is not null && _kept.Position < _kept.Length ? _kept : _server;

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
    public Stream Replay()
    {
        // Middleware that buffers may read the body after the endpoint.
        Stream? buffered = ApplicationBuffer is null ? null : Keep();
        return new View(() =>
        {
            if (IsWhole)
            {
                _resumeAt = _kept?.Position ?? 0;
                _kept?.Position = 0;
                IsWhole = false;
            }

            return buffered ?? Rest;
        });
    }

    /// <summary>As with the server's own body, what was only examined in the pipe is still there for a reader of the stream.</summary>
    protected override Stream Source()
    {
        if (!Keeps) _consumed = _context.Request.Body;
        return _pipe?.AsStream(leaveOpen: true) ?? Unread();
    }

    private Stream Unread()
    {
        if (_resumeAt is { } position) _kept?.Position = position;
        _resumeAt = null;
        IsWhole = Keeps;
        return IsWhole ? Keep() : Rest;
    }

    private FileBufferingReadStream Keep()
    {
        // An application without a temporary directory buffers everything in memory.
        int threshold = Math.Max(MaxBytesInMemory, ApplicationBuffer?.MemoryThreshold ?? 0);
        if (_kept is null) _context.Response.RegisterForDisposeAsync(_kept = new(_server, threshold));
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
