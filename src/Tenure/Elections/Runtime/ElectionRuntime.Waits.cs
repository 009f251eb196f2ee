namespace Tenure;

// Delays, timeouts and retries. The framework's own overloads use the thread pool and the machine's clock by default.
internal partial class ElectionRuntime
{
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Task.Delay(delay, Time, cancellationToken);

    /// <summary>Returns false if the token was cancelled.</summary>
    public async Task<bool> TryDelayAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        await DelayAsync(delay, cancellationToken).SuppressThrowing();
        return !cancellationToken.IsCancellationRequested;
    }

    /// <summary>Returns when one of the tokens is cancelled.</summary>
    public async Task WaitForCancellationAsync(CancellationToken first, CancellationToken second)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(first, second);
        await DelayAsync(Timeout.InfiniteTimeSpan, either.Token).SuppressThrowing();
    }

    /// <summary>Calls the action once, no earlier than after the delay. The action must not block.</summary>
    public ITimer StartTimer(TimeSpan delay, Action elapsed) =>
        LimitTime.CreateTimer(_ => elapsed(), state: null, delay.RoundUpToMilliseconds(), Timeout.InfiniteTimeSpan);

    /// <summary>Limits several calls together, or a call that must have ended before the caller continues.</summary>
    public TimeoutScope StartTimeout(TimeSpan timeout, CancellationToken cancellationToken) => new(timeout, LimitTime, cancellationToken);

    /// <summary>Limits one call, whether or not it observes its token.</summary>
    /// <exception cref="TimeoutException">The time is over.</exception>
    public async Task<T> WithTimeoutAsync<T>(
        TimeSpan timeout, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using TimeoutScope scope = StartTimeout(timeout, cancellationToken);
        try
        {
            return await call(scope.Token).WaitAsync(scope.Token);
        }
        catch (Exception) when (scope.IsExpired)
        {
            throw new TimeoutException(FormattableString.Invariant($"no response within {timeout.TotalSeconds:0.###} s"));
        }
    }

    /// <summary>Returns the first result. Transient errors are retried with a <see cref="Backoff"/>, and others are thrown.</summary>
    public async Task<T> RetryAsync<T>(
        Func<CancellationToken, Task<T>> attempt, RetryPolicy policy, CancellationToken cancellationToken)
    {
        long began = Time.GetTimestamp();
        Backoff backoff = new(policy.MaxPause, this);
        for (long attempts = 1; ; attempts++)
        {
            try
            {
                return await attempt(cancellationToken);
            }
            catch (LeaderElectionException exception)
                when (exception.IsTransient && attempts < policy.MaxAttempts && Time.GetElapsedTime(began) < policy.MaxTime)
            {
                policy.OnRetry?.Invoke(exception);
            }

            await backoff.PauseAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="RetryAsync{T}"/>
    public Task RetryAsync(Func<CancellationToken, Task> attempt, RetryPolicy policy, CancellationToken cancellationToken)
    {
        return RetryAsync<bool>(AttemptAsync, policy, cancellationToken);

        async Task<bool> AttemptAsync(CancellationToken token)
        {
            await attempt(token);
            return true;
        }
    }

    /// <summary>Repeats the attempt with a <see cref="Backoff"/>, whether it returns or fails, until the token is cancelled.</summary>
    /// <param name="failed">Handles a failure before the pause. Exceptions of other types, and its own, end the repetition.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RepeatAsync<TException>(
        Func<Task> attempt, Func<TException, Task> failed, TimeSpan maxPause, CancellationToken cancellationToken)
        where TException : Exception
    {
        for (Backoff backoff = new(maxPause, this); ; await backoff.PauseAsync(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                await attempt();
            }
            catch (TException exception)
            {
                await failed(exception);
            }
        }
    }
}
