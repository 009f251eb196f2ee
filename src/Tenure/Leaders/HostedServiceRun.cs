using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Calls a hosted service as a host does, for one leadership. The disposal stops it, because a stop may wait for the token that
/// the start got, and must not delay the report of a failure.
/// </summary>
internal sealed class HostedServiceRun(IHostedService service, TimeSpan drainTimeout) : IAsyncDisposable
{
    private readonly IHostedLifecycleService? _lifecycle = service as IHostedLifecycleService;
    private Task _running = Task.CompletedTask;

    /// <summary>A service that has finished does not end the leadership, as it would not end a host.</summary>
    public async Task RunAsync(CancellationToken lost)
    {
        if (_lifecycle is not null) await _lifecycle.StartingAsync(lost);
        await service.StartAsync(lost);
        _running = (service as BackgroundService)?.ExecuteTask ?? _running;
        if (_lifecycle is not null) await _lifecycle.StartedAsync(lost);
        await _running.WaitAsync(lost).SuppressThrowing();

        // The disposal must not throw the same exception again.
        if (_running.IsCompleted) await Interlocked.Exchange(ref _running, Task.CompletedTask);
        await Task.Delay(Timeout.InfiniteTimeSpan, lost);
    }

    public async ValueTask DisposeAsync()
    {
        using CancellationTokenSource timeout = new(drainTimeout);
        try
        {
            await StopAsync(timeout.Token);
        }
        finally
        {
            // StopAsync also returns when its token is cancelled. The next leadership must not start the service a second time.
            await _running.SuppressThrowing();
        }

        await _running;
    }

    /// <summary>A service that is not stopped would keep running beside the next leader's.</summary>
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_lifecycle is not null) await _lifecycle.StoppingAsync(cancellationToken);
        }
        finally
        {
            await service.StopAsync(cancellationToken);
            if (_lifecycle is not null) await _lifecycle.StoppedAsync(cancellationToken);
        }
    }
}
