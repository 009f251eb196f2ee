using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Calls a hosted service as a host does, for one leadership. The disposal stops it, because a stop may wait for the token that
/// the start got, and must not delay the report of a failure.
/// </summary>
internal sealed class HostedServiceRun(IHostedService service, HostedServiceOrder order, TimeSpan drainTimeout, IEndPolicy? policy)
    : IAsyncDisposable
{
    private readonly IHostedLifecycleService? _lifecycle = service as IHostedLifecycleService;
    private Task _running = Task.CompletedTask;
    private bool _needsStop;

    public IHostedService Service => service;

    public async Task StartAsync(CancellationToken lost)
    {
        await CallAsync(LifecyclePhase.Starting, _lifecycle is null ? null : _lifecycle.StartingAsync, lost);
        await CallAsync(LifecyclePhase.Start, service.StartAsync, lost);
        _running = (service as BackgroundService)?.ExecuteTask ?? _running;
        await CallAsync(LifecyclePhase.Started, _lifecycle is null ? null : _lifecycle.StartedAsync, lost);
    }

    /// <summary>Throws if the service fails. One that has finished does not end the wait, as it would not end a host.</summary>
    public async Task WaitAsync(TimeSpan time, CancellationToken lost)
    {
        Task elapsed = Task.Delay(time, lost);
        await Task.WhenAny(_running, elapsed);

        // The disposal must not throw the same exception again.
        if (_running.IsCompleted) await Interlocked.Exchange(ref _running, Task.CompletedTask);
        await elapsed;
    }

    /// <summary>Ends only with an exception. A service that returns is reported, and not stopped: it may work on in callbacks.</summary>
    public async Task WaitForEndAsync(CancellationToken lost)
    {
        await _running.WaitAsync(lost).SuppressThrowing();
        if (service is BackgroundService { ExecuteTask.IsCompletedSuccessfully: true }) policy?.OnReturned(service.GetType().DisplayName());
        await WaitAsync(Timeout.InfiniteTimeSpan, lost);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_needsStop) return;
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

    /// <summary>
    /// Calls each phase of the service's stop, also after one has failed. A service that is not stopped would keep running beside the
    /// next leader's.
    /// </summary>
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        try
        {
            await CallAsync(LifecyclePhase.Stopping, _lifecycle is null ? null : _lifecycle.StoppingAsync, cancellationToken);
        }
        finally
        {
            Task stop = CallAsync(LifecyclePhase.Stop, service.StopAsync, cancellationToken);
            await stop.SuppressThrowing();
            await CallAsync(LifecyclePhase.Stopped, _lifecycle is null ? null : _lifecycle.StoppedAsync, cancellationToken);
            await stop;
        }
    }

    private Task CallAsync(LifecyclePhase phase, Func<CancellationToken, Task>? method, CancellationToken cancellationToken) =>
        order.CallAsync(phase, method is null ? null : () =>
        {
            _needsStop = phase < LifecyclePhase.Stopping;
            return method(cancellationToken);
        });
}
