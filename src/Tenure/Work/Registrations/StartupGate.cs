using System.Collections.Concurrent;

namespace Tenure;

/// <summary>
/// Holds back all workloads of a host until each of its elections has passed its startup checks. Otherwise, a
/// host that fails to start would first take leaderships, and use up the attempts of ticks.
/// </summary>
internal sealed class StartupGate
{
    /// <summary>Another service may wait in its <c>StartAsync</c> for the leader's work, which then begins after this time.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<bool> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<Action> _checks = [];
    private int _pending;
    private volatile int _delays;

    /// <summary>For a part that is configured after the container is built. An exception fails the host's startup.</summary>
    public void AddCheck(Action check) => _checks.Enqueue(check);

    /// <summary>Announces an election's checks. The host announces all of them before it runs the first.</summary>
    public void Expect() => Interlocked.Increment(ref _pending);

    public void Pass()
    {
        while (_checks.TryDequeue(out Action? check)) check();
        if (Interlocked.Decrement(ref _pending) == 0) _result.TrySetResult(true);
    }

    public void Fail() => _result.TrySetResult(false);

    /// <summary>A check that has not passed is being repeated, so the workloads wait for another period.</summary>
    public void Delay() => Interlocked.Increment(ref _delays);

    /// <summary>Returns whether the workloads may run.</summary>
    public async Task<bool> WaitAsync(CancellationToken cancellationToken)
    {
        int delays = _delays;
        try
        {
            return await _result.Task.WaitAsync(MaxWait, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return _delays == delays || await WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
