using System.Diagnostics;

namespace Tenure.AspNetCore;

/// <summary>A call in the background on behalf of requests. However many need it, there is one at a time, and then a pause.</summary>
internal sealed class PacedCall(TimeSpan pause)
{
    /// <summary>The pause between two reads of the backend.</summary>
    public static readonly TimeSpan ReadPause = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private Task<bool>? _current;

    /// <summary>Starts the call, unless one runs or has just ended. Returns whether that call succeeds.</summary>
    public Task<bool> RequestAsync(Func<CancellationToken, Task> call)
    {
        lock (_gate)
        {
            // The call is shared, and must not keep the context of one request.
            using (ExecutionContext.SuppressFlow()) return _current ??= Task.Run(() => RunAsync(call));
        }
    }

    private async Task<bool> RunAsync(Func<CancellationToken, Task> call)
    {
        using Activity untraced = Untraced.Start();
        using CancellationTokenSource timeout = new(CallTimeout);
        Task running = call(timeout.Token).WaitAsync(timeout.Token);
        // The host's own requests report an outage.
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = PauseAsync();
        return running.IsCompletedSuccessfully;
    }

    private async Task PauseAsync()
    {
        await Task.Delay(pause);
        lock (_gate) _current = null;
    }
}
