using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Runs the work of one attempt, cancels it after a timeout or on request, and decides how it has ended.
/// </summary>
internal sealed class TickRun : IDisposable
{
    /// <summary>Even with a shorter drain timeout, cancelled work gets this time before it is given up.</summary>
    private static readonly TimeSpan MinDrainTime = TimeSpan.FromSeconds(1);

    private static readonly AsyncLocal<TickRun?> Current = new();

    private readonly TaskCompletionSource _aborted = new();
    private readonly LeaderElection _election;
    private readonly Leadership _leadership;
    private readonly WorkRun _run;
    private string? _abortReason;
    private volatile bool _watchesLoss;

    public TickRun(LeaderElection election, Leadership leadership, CancellationToken stop)
    {
        _election = election;
        _leadership = leadership;
        // A run may finish before a resignation, because by default nobody would repeat it.
        _run = new WorkRun(election, leadership, policy: null, finishTime: election.Options.DrainTimeout, stop);
    }

    /// <summary>The run whose work calls.</summary>
    public static TickRun? OfCaller => Current.Value;

    /// <summary>Whether the run can no longer succeed. It is true before the work sees its cancellation.</summary>
    public bool IsCancelled => IsInterrupted || Volatile.Read(ref _abortReason) is not null;

    /// <inheritdoc cref="ScheduleRunner.RunsCommands"/>
    public bool IsCommand { get; init; }

    /// <summary>
    /// Whether the work may have ended early. A handover cancels <see cref="Leadership.Lost"/> at once but lets the run
    /// finish, so it only cuts short work that uses that token.
    /// </summary>
    private bool IsInterrupted => _run.IsCancelled || _leadership.Remaining == TimeSpan.Zero
        || (_leadership.LossReason is { } reason && (reason != LossReason.HandedOver || _watchesLoss));

    public async Task<TickResult> ExecuteAsync(TickWork work, Tick tick, long? timeout)
    {
        ElectionRuntime runtime = _election.Runtime;
        await using ITimer? timer = timeout is null ? null : StartTimeout(TimeSpan.FromMilliseconds(timeout.Value));
        Task<TickResult> working = WorkAsync(work, tick);
        if (IsCommand || await Task.WhenAny(working, _aborted.Task) == working) return await working;

        try
        {
            return await working.WaitAsync(_election.Options.DrainTimeout.AtLeast(MinDrainTime), runtime.Time);
        }
        catch (TimeoutException)
        {
            RunFailedException failure = new($"{_abortReason ?? "a cancellation"}, which the work ignored");
            return new TickResult(RunStatus.Failed, failure.Message, new WorkOutcome.Failed(failure))
            {
                Hung = working,
            };
        }
    }

    /// <summary>Cancels the work. The run then fails with this error, unless it was interrupted before.</summary>
    public void Abort(string error)
    {
        if (!IsInterrupted) Interlocked.CompareExchange(ref _abortReason, error, null);
        _ = _run.CancelAsync();
        _aborted.TrySetResult();
    }

    public void Dispose()
    {
        _leadership.LostRead = null;
        _run.Dispose();
    }

    private ITimer StartTimeout(TimeSpan limit) =>
        _election.Runtime.StartTimer(
            limit, () => Abort(FormattableString.Invariant($"a timeout of {limit.TotalSeconds} s")));

    private async Task<TickResult> WorkAsync(TickWork work, Tick tick)
    {
        Current.Value = this;
        if (!IsCommand) _leadership.LostRead = OnLostRead;
        WorkOutcome outcome = await work(_run, tick);

        // After a loss, errors are to be expected: the next leader ends this one's database connections.
        bool isInterrupted = IsInterrupted || outcome.Thrown is RunFailedException { IsInterruption: true };
        if (Volatile.Read(ref _abortReason) is { } error) return new(RunStatus.Failed, error, outcome);
        return outcome switch
        {
            WorkOutcome.Returned when IsCommand || !isInterrupted => new(RunStatus.Succeeded, Error: null, outcome),
            WorkOutcome.Failed(Exception failure) when !isInterrupted =>
                new(RunStatus.Failed, RunFailedException.Describe(failure), outcome),
            _ => new(RunStatus.Interrupted, Error: null, outcome),
        };
    }

    /// <summary>The election's other works share the leadership.</summary>
    private void OnLostRead()
    {
        if (Current.Value == this) _watchesLoss = true;
    }
}

/// <summary>How an attempt has ended.</summary>
internal sealed record TickResult(RunStatus Status, string? Error, WorkOutcome Outcome)
{
    /// <summary>The work, if it has ignored its cancellation and still runs.</summary>
    public Task? Hung { get; init; }
}
