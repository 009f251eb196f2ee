namespace Tenure;

/// <summary>
/// Pauses between failed attempts. Each pause is random, within an interval that doubles up to a limit, so that
/// candidates that failed together do not retry together. An attempt that went well for longer than the longest pause
/// resets the interval.
/// </summary>
internal sealed class Backoff(TimeSpan maxPause, ElectionRuntime runtime)
{
    /// <summary>A candidate soon notices that the service works again, and does not flood it with requests before.</summary>
    public static readonly TimeSpan DefaultMaxPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(50);

    private TimeSpan _next = First.AtMost(maxPause);
    private long _resumed = runtime.Time.GetTimestamp();

    public Backoff(ElectionRuntime runtime)
        : this(DefaultMaxPause, runtime)
    {
    }

    /// <summary>Waits for a random time between half of the present interval and all of it.</summary>
    public async Task PauseAsync(CancellationToken cancellationToken)
    {
        await runtime.DelayAsync(NextPause(), cancellationToken);
        Begin();
    }

    /// <summary>Returns the pause for a caller that waits by itself, and then calls <see cref="Begin"/>.</summary>
    public TimeSpan NextPause()
    {
        if (runtime.Time.GetElapsedTime(_resumed) > maxPause) Reset();
        TimeSpan pause = _next * (0.5 + (runtime.Random.NextDouble() / 2));
        _next = (_next * 2).AtMost(maxPause);
        return pause;
    }

    /// <summary>Starts to measure how long the next attempt goes well. The time before this call was only waiting.</summary>
    public void Begin() => _resumed = runtime.Time.GetTimestamp();

    /// <summary>Resets the interval after a successful attempt.</summary>
    public void Reset() => _next = First.AtMost(maxPause);
}
