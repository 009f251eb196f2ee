namespace Tenure;

/// <summary>Raises fences within a time limit. A raise that hangs would keep the lease, so the work would run on no replica.</summary>
internal static class FenceRaise
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>Raises one fence after the other.</summary>
    public static async Task RaiseAsync(
        IReadOnlyList<IFence> fences, FencingToken token, ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        foreach (IFence fence in fences)
            await RunAsync(token.Scope, limited => fence.RaiseAsync(token, limited), runtime, cancellationToken);
    }

    /// <summary>Raises the fences of several partitions together, and returns the refusals.</summary>
    public static async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IGroupFence fence, IReadOnlyList<FencingToken> tokens, ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        IReadOnlyList<FenceRefusedException> refusals = [];
        await RunAsync(fence.Group, async limited => refusals = await fence.RaiseAsync(tokens, limited), runtime, cancellationToken);
        return refusals;
    }

    /// <exception cref="FenceException">The time is over, whether or not the raise observes its cancellation token.</exception>
    private static async Task RunAsync(
        string scope, Func<CancellationToken, Task> raise, ElectionRuntime runtime, CancellationToken cancellationToken)
    {
        using TimeoutScope timeout = runtime.StartTimeout(Limit, cancellationToken);
        try
        {
            await StartAsync().WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException exception) when (timeout.IsExpired)
        {
            throw new FenceException(
                FenceProblem.Busy,
                $"A fence of '{scope}' was not raised within a minute, so the work did not start. Check that its resource responds.",
                exception);
        }

        async Task StartAsync()
        {
            // The fence may block before its first await.
            await runtime.SwitchToThreadPool();
            await raise(timeout.Token);
        }
    }
}
