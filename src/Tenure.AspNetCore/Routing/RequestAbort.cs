using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore;

/// <summary>Aborts one request that is served here, when its client leaves or its leadership no longer protects it.</summary>
internal sealed class RequestAbort : IDisposable
{
    private readonly Lock _gate = new();

    // Never disposed of: that would drop the callbacks which have not run yet.
    private readonly CancellationTokenSource _source = new();
    private readonly CancellationTokenRegistration _left;
    private readonly CancellationTokenRegistration _aborted;
    private readonly HttpContext _context;
    private bool _isOver;

    public RequestAbort(HttpContext context, OpenRequests requests, RoutingContext routing)
    {
        _context = context;
        _left = context.RequestAborted.UnsafeRegister(_ => _source.Cancel(), state: null);
        string endpoint = RoutingContext.EndpointName(context);
        _aborted = requests.Aborted.UnsafeRegister(
            state =>
            {
                // An endpoint may block in its callbacks, and must not delay the abort of the other requests.
                _ = _source.CancelAsync();
                _ = CloseLaterAsync();
                if (requests.HasTimedOut)
                    routing.Failures.For(endpoint).RequestAborted(routing.Election.Name, endpoint, requests.DrainTime);
            },
            state: null);
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        // The server reuses the context for the connection's next request.
        lock (_gate) _isOver = true;
        _aborted.Unregister();
        _left.Unregister();
    }

    /// <summary>
    /// Closes the connection of an aborted request once its response has begun. A stream or a WebSocket that ignores the token would go
    /// on beside the next owner.
    /// </summary>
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
