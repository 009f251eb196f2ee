namespace Tenure.Records;

/// <summary>
/// Lets one call of an adapter continue after its timeout. It may be waiting for a credential or a connection that all
/// calls need, and that would never arrive if each of them cancelled it.
/// </summary>
/// <remarks>
/// The call may also hang, on a connection that the next call needs. So after a response, the first call that times out is
/// cancelled at once, and the grace period doubles from there.
/// </remarks>
/// <param name="timeout">The timeout of each call.</param>
/// <param name="disposed">Cancelled when the candidate is disposed of.</param>
internal sealed class OverdueCall(TimeSpan timeout, ElectionRuntime runtime, CancellationToken disposed)
{
    private static readonly TimeSpan FirstGrace = TimeSpan.FromSeconds(30), MaxGrace = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private TimeSpan _grace = FirstGrace;
    private Kept? _kept;

    /// <summary>Lets a call that has timed out continue, or cancels it.</summary>
    /// <param name="call">The call.</param>
    /// <param name="ended">Cancels the call.</param>
    /// <returns>The error of the previous overdue call, if it has failed. It names a cause that a timeout hides.</returns>
    public LeaderElectionException? TimedOut(Task call, CancellationTokenSource ended)
    {
        // Nobody may read the error, and it would then count as unobserved.
        _ = call.ContinueWith(
            done => done.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        lock (_gate)
        {
            if (_kept is { Call.IsCompleted: false } && runtime.Time.GetElapsedTime(_kept.Since) < _kept.Grace)
            {
                Cancel(ended);
                return null;
            }

            var failure = _kept?.Call.Exception?.InnerException as LeaderElectionException;
            CancelKept();
            if (_grace == TimeSpan.Zero) Cancel(ended);
            else _kept = new(call, ended, runtime.Time.GetTimestamp(), _grace, disposed.UnsafeRegister(_ => Cancel(ended), null));
            _grace = (2 * _grace.AtLeast(timeout)).AtMost(MaxGrace);
            return failure;
        }
    }

    /// <summary>The store has responded in time, so the overdue call is no longer of use.</summary>
    public void Responded()
    {
        lock (_gate)
        {
            _grace = TimeSpan.Zero;
            CancelKept();
        }
    }

    private void CancelKept()
    {
        if (_kept is not { } kept) return;
        _kept = null;
        kept.Disposal.Unregister();
        Cancel(kept.Ended);
    }

    private void Cancel(CancellationTokenSource ended) => _ = runtime.CancelAsync(ended);

    private sealed record Kept(
        Task Call, CancellationTokenSource Ended, long Since, TimeSpan Grace, CancellationTokenRegistration Disposal);
}
