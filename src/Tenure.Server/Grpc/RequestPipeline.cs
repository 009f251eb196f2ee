using Google.Protobuf;
using Tenure.Server.Connections;

namespace Tenure.Server.Grpc;

/// <summary>
/// Runs the requests of one stream, and returns their results in order. While the oldest one waits for a quorum, it
/// starts those behind it, so that they share the next round. Beyond its window, requests stay at the client.
/// </summary>
/// <remarks>It starts no work on the thread pool, which the simulator does not have.</remarks>
internal sealed class RequestPipeline<TRequest, TResult>(
    RequestStream<TRequest> requests,
    Func<TRequest, CancellationToken, ValueTask<TResult>> run,
    PipelineLimit limit,
    CancellationToken cancellationToken) : IAsyncDisposable
    where TRequest : class, IMessage
    where TResult : class
{
    private const int MaxRequests = 2048;
    private const int MaxBytes = 2 << 20;

    /// <summary>About what a request costs in tasks and in the node, beside its message.</summary>
    private const int OfRequest = 768;

    /// <summary>Memory is reported in steps, because all connections share the lock of that count.</summary>
    private const int ReportedStep = 8 << 10;

    private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly Queue<(Task<TResult> Result, long Bytes)> _window = new();
    private Task<Incoming<TRequest>>? _reading;
    private Task<Incoming<TResult>>? _next;
    private Incoming<TResult>? _end;
    private long _bytes;

    private bool MayStart => _window.Count == 0 || (_window.Count < MaxRequests && _bytes < MaxBytes && limit.HasRoom);

    /// <summary>Returns the next result, and after the last one how the requests ended. Only one call may run at a time.</summary>
    public Task<Incoming<TResult>> NextAsync() => _next = TakeAsync();

    /// <summary>Cancels what still runs, and waits for it, because Kestrel reuses the body of a call that has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        _ended.Cancel();
        // The call already has its status, so further failures have no recipient.
        const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;
        await (_next ?? Task.CompletedTask).ConfigureAwait(Quietly);
        await (_reading ?? Task.CompletedTask).ConfigureAwait(Quietly);
        foreach ((Task result, _) in _window) await result.ConfigureAwait(Quietly);
        _ended.Dispose();
    }

    private async Task<Incoming<TResult>> TakeAsync()
    {
        while (_end is null && MayStart)
        {
            Task? oldest = _window.Count > 0 ? _window.Peek().Result : null;
            if (oldest is { IsCompleted: true }) break;
            _reading ??= requests.ReadAsync(_ended.Token).AsTask();
            if (oldest is null || _reading.IsCompleted) Start(await _reading);
            else await Task.WhenAny(oldest, _reading);
        }

        if (!_window.TryDequeue(out (Task<TResult> Result, long Bytes) first)) return _end!.Value;
        Keep(-first.Bytes);
        return new(await first.Result, null);
    }

    private void Start(Incoming<TRequest> incoming)
    {
        _reading = null;
        if (incoming.Message is not { } request)
        {
            _end = new(null, incoming.Refusal);
            return;
        }

        long bytes = OfRequest + CallShare.SizeOf(request.CalculateSize(), incoming.Parts);
        Keep(bytes);
        _window.Enqueue((limit.CountAsync(run(request, _ended.Token)), bytes));
    }

    private void Keep(long bytes)
    {
        _bytes += bytes;
        requests.KeepPipeline(_bytes - (_bytes % ReportedStep));
    }
}
