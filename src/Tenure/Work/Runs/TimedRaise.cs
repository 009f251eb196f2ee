using System.Collections.Concurrent;

namespace Tenure;

/// <summary>Raises fences within a time limit. A raise that hangs would keep the lease, so the work would run on no replica.</summary>
internal static class TimedRaise
{
    private const int MaxConcurrentRaises = 16;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>A raise that takes longer no longer counts as concurrent, so those that hang cannot block the rest.</summary>
    private static readonly TimeSpan UsualTime = TimeSpan.FromSeconds(1);

    /// <summary>Raises one fence after the other.</summary>
    public static async Task RaiseAsync(
        IReadOnlyList<IFence> fences, FencingToken token, ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        foreach (IFence fence in fences)
            await RunAsync(token.Scope, limited => fence.RaiseAsync(token, limited), runtime, cancellationToken);
    }

    /// <summary>Raises the fences of several partitions together, and returns the refusals.</summary>
    public static async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IGroupFence fence,
        IReadOnlyList<FencingToken> tokens,
        RaiseProgress progress,
        ElectionRuntime runtime,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<FenceRefusedException> refusals = [];
        await RunAsync(fence.Group, CallAsync, runtime, cancellationToken);
        return refusals;

        async Task CallAsync(CancellationToken limited) => refusals = fence is IReportingGroupFence reporting
            ? await reporting.RaiseAsync(tokens, progress, limited)
            : await fence.RaiseAsync(tokens, limited);
    }

    /// <summary>Raises each token on its own, a few at a time, and waits for all. A raise may block, hang or throw.</summary>
    public static async Task ForEachAsync(
        IReadOnlyList<FencingToken> tokens, Func<FencingToken, Task> raise, ElectionRuntime runtime)
    {
        ConcurrentQueue<FencingToken> waiting = new(tokens);
        ConcurrentQueue<Task> raises = [];
        await Task.WhenAll(Enumerable.Range(0, MaxConcurrentRaises).Select(_ => WorkAsync()));
        await Task.WhenAll(raises);

        async Task WorkAsync()
        {
            while (waiting.TryDequeue(out FencingToken? token))
            {
                Task started = StartAsync(token);
                raises.Enqueue(started);
                await started.WaitAsync(UsualTime, runtime.Time).SuppressThrowing();
            }
        }

        async Task StartAsync(FencingToken token)
        {
            await runtime.SwitchToThreadPool();
            await raise(token);
        }
    }

    /// <exception cref="FenceException">The time is over, whether or not the raise observes its cancellation token.</exception>
    private static async Task RunAsync(
        string scope, Func<CancellationToken, Task> raise, ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        using TimeoutScope timeout = runtime.StartTimeout(Limit, cancellationToken);

        // The fence has its own token, because a callback that blocks would keep the timeout from ending the wait.
        CancellationTokenSource abandoned = new();
        Task raising = StartAsync();
        try
        {
            await raising.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException exception) when (timeout.IsExpired)
        {
            throw new FenceException(
                FenceProblem.Busy,
                $"A fence of '{scope}' was not raised within a minute, so the work did not start. Check that its resource responds.",
                exception);
        }
        finally
        {
            if (!raising.IsCompleted) _ = runtime.CancelWorkAsync(abandoned);
        }

        async Task StartAsync()
        {
            // The fence may block before its first await.
            await runtime.SwitchToThreadPool();
            await raise(abandoned.Token);
        }
    }
}
