using Tenure.Node.Observation;

namespace Tenure.Server.Maintenance;

/// <summary>Runs a step of maintenance again and again. A failure is logged and counted, and does not end the task.</summary>
internal sealed class PeriodicTask : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    /// <inheritdoc cref="NodeObserver.TaskFailed" path="/param"/>
    public PeriodicTask(string action, TimeSpan interval, Func<CancellationToken, Task> step, NodeObserver observer, TimeProvider time)
    {
        _running = RunAsync();

        async Task RunAsync()
        {
            while (true)
            {
                await Task.Delay(interval, time, _stop.Token);
                try
                {
                    await step(_stop.Token);
                }
                catch (Exception exception) when (!_stop.IsCancellationRequested)
                {
                    observer.TaskFailed(action, exception);
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }
}
