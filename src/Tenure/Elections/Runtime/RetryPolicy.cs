namespace Tenure;

/// <summary>How <see cref="ElectionRuntime.RetryAsync{T}"/> retries transient errors.</summary>
internal sealed record RetryPolicy
{
    /// <summary>The longest pause between two attempts.</summary>
    public TimeSpan MaxPause { get; init; } = Backoff.DefaultMaxPause;

    /// <summary>An error after this time is thrown; by default none is.</summary>
    public TimeSpan MaxTime { get; init; } = TimeSpan.MaxValue;

    /// <summary>The error of this attempt is thrown; by default none is.</summary>
    public long MaxAttempts { get; init; } = long.MaxValue;

    /// <summary>Gets each error that will be retried.</summary>
    public Action<LeaderElectionException>? OnRetry { get; init; }
}
