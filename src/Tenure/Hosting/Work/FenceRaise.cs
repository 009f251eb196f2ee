namespace Tenure;

/// <summary>Limits the raise of a fence. One that hangs would keep the lease, so the work would run on no replica.</summary>
internal static class FenceRaise
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>Raises the fence as a task of its own, because it may block before its first await.</summary>
    public static Task RaiseAsync(IFence fence, FencingToken token, TimeProvider time, CancellationToken cancellationToken) => RunAsync(
        token.Scope, limited => Task.Run(() => fence.RaiseAsync(token, limited), CancellationToken.None), time, cancellationToken);

    /// <exception cref="FenceException">The time is over, whether or not the raise observes its cancellation token.</exception>
    public static async Task RunAsync(
        string scope, Func<CancellationToken, Task> raise, TimeProvider time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(Limit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await raise(either.Token).WaitAsync(either.Token);
        }
        catch (OperationCanceledException exception) when (timeout.IsCancellationRequested)
        {
            throw new FenceException(
                FenceProblem.Busy,
                $"A fence of '{scope}' was not raised within a minute, so the work did not start. Check that its resource responds.",
                exception);
        }
    }
}
