using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>
/// The time until a call must end: the client disconnects, its deadline passes, the server stops or can no longer
/// serve (for long calls), or there is no leader (for calls that need one). Most calls have only the first condition,
/// which costs almost nothing.
/// </summary>
internal sealed class CallLifetime : IDisposable
{
    // The longest time that a timer can wait. Nobody will notice the difference to a longer deadline.
    public static readonly TimeSpan LongestTimer = TimeSpan.FromDays(40);

    private readonly CancellationToken _aborted;
    private readonly CancellationToken _stopping;
    private readonly CancellationToken _leaderAbsent;
    private readonly CancellationToken _refusal;
    private readonly CancellationTokenSource? _deadline;
    private readonly CancellationTokenSource? _any;

    public CallLifetime(
        TimeSpan? timeout,
        TimeProvider time,
        CancellationToken aborted,
        CancellationToken stopping,
        CancellationToken leaderAbsent,
        CancellationToken refusal)
    {
        _aborted = aborted;
        _stopping = stopping;
        _leaderAbsent = leaderAbsent;
        _refusal = refusal;
        if (timeout < LongestTimer) _deadline = new CancellationTokenSource(timeout.Value, time);
        if (_deadline is not null || stopping.CanBeCanceled || leaderAbsent.CanBeCanceled || refusal.CanBeCanceled)
        {
            _any = CancellationTokenSource.CreateLinkedTokenSource(
                [aborted, stopping, leaderAbsent, refusal, _deadline?.Token ?? CancellationToken.None]);
        }
    }

    /// <summary>The status of a call whose client is gone.</summary>
    public static GrpcStatus Cancelled => new(GrpcStatusCode.Cancelled, "context canceled");

    public static GrpcStatus DeadlineExceeded => new(GrpcStatusCode.DeadlineExceeded, "context deadline exceeded");

    public CancellationToken Token => _any?.Token ?? _aborted;

    /// <summary>The status of a call that was ended from outside; null if nothing has ended it.</summary>
    public GrpcStatus? Ended =>
        _aborted.IsCancellationRequested ? Cancelled
        : _deadline is { IsCancellationRequested: true } ? DeadlineExceeded
        : _stopping.IsCancellationRequested ? EtcdErrors.Stopped
        : _leaderAbsent.IsCancellationRequested ? EtcdErrors.NoLeader
        : _refusal.IsCancellationRequested ? EtcdErrors.MemberUnavailable
        : null;

    public void Dispose()
    {
        _any?.Dispose();
        _deadline?.Dispose();
    }
}
