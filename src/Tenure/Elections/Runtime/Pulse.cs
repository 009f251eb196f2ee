namespace Tenure;

/// <summary>A repeated event that can be awaited without the thread pool. It costs nothing while nobody waits.</summary>
internal sealed class Pulse(ElectionRuntime runtime)
{
    private CancellationTokenSource? _next;

    /// <summary>Is cancelled by the next <see cref="Raise"/>. Read it before you inspect the state, so that you miss no change.</summary>
    public CancellationToken Next
    {
        get
        {
            CancellationTokenSource created = new();
            return (Interlocked.CompareExchange(ref _next, created, null) ?? created).Token;
        }
    }

    public void Raise()
    {
        if (Interlocked.Exchange(ref _next, null) is { } awaited) _ = runtime.CancelAsync(awaited);
    }
}
