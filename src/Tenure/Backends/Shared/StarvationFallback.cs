using System.Diagnostics;

namespace Tenure.Connections;

/// <summary>
/// Gets a renewal through while the thread pool is starved. The framework's HTTP client needs the pool for every new
/// connection and every response. So if a request is still open and the pool does not run work, the same request is
/// also sent with blocking I/O, on a thread and a connection of its own. The first response counts.
/// </summary>
internal static class StarvationFallback
{
    /// <summary>A request needs the pool several times, and the sum of these delays must fit into one attempt.</summary>
    private static readonly TimeSpan LongestPoolDelay = TimeSpan.FromMilliseconds(50);

    private static readonly ElectionRuntime Machine = ElectionRuntime.Of(time: null);

    /// <summary>Sends a request that the service may safely receive twice.</summary>
    /// <param name="usual">Sends it through the usual client. Only its failures are reported.</param>
    /// <param name="blocking">Sends it with blocking I/O.</param>
    /// <param name="cancellationToken">Must carry the attempt's timeout.</param>
    public static async Task<T> SendAsync<T>(
        Func<CancellationToken, Task<T>> usual, Func<CancellationToken, T> blocking, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        CancellationToken token = over.Token;
        Task<T> first = usual(token);
        Task<T>? second = null;
        try
        {
            if (await WaitsForPoolAsync(first, cancellationToken))
            {
                second = Machine.RunBlocking(() =>
                {
                    using Activity untraced = Untraced.Start();
                    return blocking(token);
                });
                await Task.WhenAny(first, second).WaitAsync(cancellationToken);
                if (second.IsCompletedSuccessfully) return await second;
            }

            return await first.WaitAsync(cancellationToken);
        }
        finally
        {
            if (!first.IsCompleted || second is { IsCompleted: false }) await Machine.CancelAsync(over);
            IgnoreFailure(first);
            IgnoreFailure(second);
        }
    }

    /// <summary>Returns false when the request has completed.</summary>
    private static async Task<bool> WaitsForPoolAsync(Task request, CancellationToken cancellationToken)
    {
        while (!request.IsCompleted)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ThreadPoolProbe probe = ThreadPoolProbe.Start();
            await Task.WhenAny(request, Task.Delay(LongestPoolDelay, Machine.Time, CancellationToken.None));
            if (!request.IsCompleted && !probe.HasRun) return true;
        }

        return false;
    }

    private static void IgnoreFailure(Task? task) => _ = task?.ContinueWith(
        static failed => failed.Exception,
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}
