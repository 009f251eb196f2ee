using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore;

/// <summary>Aborts one request that is served here, when its client leaves or its leadership no longer protects it.</summary>
internal sealed class RequestAbort : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _aborted;
    private readonly HttpContext _context;
    private bool _isOver;

    public RequestAbort(HttpContext context, OpenRequests requests, RoutingContext routing)
    {
        _context = context;
        _source = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, requests.Aborted);
        string? endpoint = context.GetEndpoint()?.DisplayName;
        // The last callback runs first, so this one does not depend on those of the endpoint.
        _aborted = requests.Aborted.UnsafeRegister(
            state =>
            {
                _ = CloseLaterAsync();
                if (requests.HasTimedOut)
                    routing.Failures.For(endpoint ?? "").RequestAborted(routing.Election.Name, endpoint, requests.DrainTime);
            },
            state: null);
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        // The server reuses the context for the connection's next request.
        lock (_gate) _isOver = true;
        _aborted.Unregister();
        _source.Dispose();
    }

    /// <summary>A stream or a WebSocket that ignores the token would go on beside the next owner.</summary>
    private async Task CloseLaterAsync()
    {
        while (true)
        {
            await Task.Delay(OpenRequests.AbortTime / 2);
            lock (_gate)
            {
                if (_isOver) return;
                if (!_context.Response.HasStarted) continue;
                _context.Abort();
                return;
            }
        }
    }
}
