using Tenure.Protocols;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>
/// A member's requests for a record of its group. One is under way at a time: a write, or a wait for the next change. So states
/// arrive in the record's order, and a lower version means a restore. Only the member's loop calls this class.
/// </summary>
/// <param name="record">The record.</param>
/// <param name="runtime">Runs the requests.</param>
/// <param name="responded">Receives each failure, and null for each write that got a response.</param>
/// <param name="wake">Called when a request has ended.</param>
internal sealed class RecordChannel<T>(Document<T> record, ElectionRuntime runtime, Action<Exception?> responded, Action wake) : IDisposable
    where T : class
{
    private readonly Backoff _backoff = new(runtime);
    private Request? _request;

    /// <summary>Null until a read has shown what came of a failed or refused write.</summary>
    private Versioned<T>? _known;

    private long _lastResponse = runtime.Clock.Now.Ticks;

    /// <summary>When the service last returned the record, even an unchanged or a damaged one. It is read once in each lease.</summary>
    public MonotonicTime LastResponse => new(Volatile.Read(ref _lastResponse));

    public bool CanWrite => _known is not null && _request is not { Kind: not RequestKind.Wait };

    /// <summary>Returns the state that the last request has brought, once.</summary>
    public T? Receive()
    {
        if (_request is not { IsDone: true } done) return null;
        _request = null;
        done.Over.Dispose();
        return (_known = done.Result)?.State;
    }

    public void Write(T state)
    {
        string? expected = _known!.Version;
        Send(RequestKind.Write, cancellationToken => record.TryWriteAsync(state, expected, cancellationToken));
    }

    /// <summary>Waits for the next change, unless a request is under way. Returns whether it has begun a request.</summary>
    /// <param name="readsNow">Whether to read the record at once, instead of a wait that may be under way.</param>
    public bool Follow(bool readsNow = false)
    {
        if (_request is not null && !(readsNow && _request.Kind == RequestKind.Wait)) return false;
        RequestKind kind = readsNow || _known is null ? RequestKind.Read : RequestKind.Wait;
        string? version = kind == RequestKind.Read ? RecordVersion.Unknown : _known!.Version;
        Send(kind, async cancellationToken => await record.ReadNextAsync(version, Responded, cancellationToken));
        return true;
    }

    public void Dispose() => Cancel();

    private void Send(RequestKind kind, Func<CancellationToken, Task<Versioned<T>?>> send)
    {
        Cancel();
        Request request = _request = new Request(kind);
        _ = runtime.Run(() => RunAsync(request, send));
    }

    private void Cancel()
    {
        if (_request is not null) _ = runtime.CancelWorkAsync(_request.Over);
    }

    private async Task RunAsync(Request request, Func<CancellationToken, Task<Versioned<T>?>> send)
    {
        CancellationToken over = request.Over.Token;
        try
        {
            request.Result = await send(over);
            Responded();
            if (request.Kind == RequestKind.Write) responded(null);
        }
        catch (Exception exception)
        {
            if (!over.IsCancellationRequested) responded(exception);
            await _backoff.PauseAsync(over).SuppressThrowing();
        }

        request.IsDone = true;
        wake();
    }

    private void Responded() => Volatile.Write(ref _lastResponse, runtime.Clock.Now.Ticks);

    private enum RequestKind
    {
        Wait,
        Read,
        Write,
    }

    private sealed class Request(RequestKind kind)
    {
        private volatile bool _isDone;

        public RequestKind Kind => kind;

        public CancellationTokenSource Over { get; } = new();

        public Versioned<T>? Result { get; set; }

        public bool IsDone
        {
            get => _isDone;
            set => _isDone = value;
        }
    }
}
