using System.Collections.Concurrent;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Runs the work of one attempt, cancels it after a timeout or on request, and decides how it has ended.
/// </summary>
internal sealed class TickRun : IEndPolicy, IDisposable
{
    /// <summary>Even with a shorter drain timeout, cancelled work gets this time before it is given up.</summary>
    private static readonly TimeSpan MinDrainTime = TimeSpan.FromSeconds(1);

    /// <summary>Completes when the work is aborted or has ended. What remains of the run has a time limit from then on.</summary>
    private readonly TaskCompletionSource _ending = new();

    /// <summary>Completes when a disposal can no longer change the result.</summary>
    private readonly TaskCompletionSource _decided = new();

    private readonly LeaderElection _election;
    private readonly Leadership _leadership;
    private readonly WorkRun _run;
    private readonly ConcurrentQueue<FoundPosition> _positions = [];
    private Task _working = Task.CompletedTask;
    private Task _drained = Task.CompletedTask;
    private string? _abortReason;

    /// <summary>The result before the disposal of the work's scope.</summary>
    private volatile TickResult? _result;

    private volatile bool _isOver;
    private volatile bool _isGivenUp;
    private volatile bool _watchesLoss;

    public TickRun(LeaderElection election, Leadership leadership, CancellationToken stop)
    {
        _election = election;
        _leadership = leadership;
        // A run may finish before a resignation, because by default nobody would repeat it.
        _run = new WorkRun(election, leadership, policy: null, finishTime: election.Options.DrainTimeout, stop) { EndPolicy = this };
    }

    public WorkRun Work => _run;

    /// <summary>Whether the run can no longer succeed. It is true before the work sees its cancellation.</summary>
    /// <remarks>After a success, the token is cancelled only for the disposal, which may still commit.</remarks>
    public bool IsCancelled =>
        _result is { } result ? result.Status != RunStatus.Succeeded || _isOver : IsInterrupted || AbortReason is not null;

    /// <inheritdoc cref="ScheduleRunner.RunsCommands"/>
    public bool IsCommand { get; init; }

    /// <summary>Null unless the job keeps its output.</summary>
    public OutputBuffer? Output { get; set; }

    /// <summary>Whether the job's options give the tick another attempt if this one ends now, with the given status.</summary>
    public Func<RunStatus, bool> IsRetried { private get; set; } = _ => false;

    /// <summary>Whether the application wants no further attempt after a failure.</summary>
    public bool StopsRetries { get; set; }

    /// <summary>Whether the tick gets no further attempt if the work throws now.</summary>
    public bool IsLastAttempt => !IsRetriedAfter(IsInterrupted && AbortReason is null ? RunStatus.Interrupted : RunStatus.Failed);

    /// <summary>One entry for each database in which the work has looked up its tick; null if there is none.</summary>
    public FoundPosition[]? Positions => _positions.IsEmpty
        ? null
        : [.. _positions.GroupBy(found => found.Database, (_, all) => all.MaxBy(each => each.IsCommitted))];

    private string? AbortReason => Volatile.Read(ref _abortReason);

    private bool IsInterrupted => _run.IsCancelled || IsLost;

    /// <summary>
    /// Whether the work may have ended early. A handover cancels <see cref="Leadership.Lost"/> at once but lets the run
    /// finish, so it only cuts short work that uses that token.
    /// </summary>
    private bool IsLost => _leadership.Remaining == TimeSpan.Zero
        || (_leadership.LossReason is { } reason && (reason != LossReason.HandedOver || _watchesLoss));

    /// <summary>Returns a failure before the disposal of the work's scope, so call <see cref="FindHungAsync"/> afterwards.</summary>
    public async Task<TickResult> ExecuteAsync(TickWork work, Tick tick, long? timeout)
    {
        await using ITimer? timer = timeout is null ? null : StartTimeout(TimeSpan.FromMilliseconds(timeout.Value));
        Task<TickResult> working = WorkAsync(work, tick);
        if (IsCommand || await Task.WhenAny(working, _ending.Task) == working) return await working;

        TimeSpan limit = _isGivenUp ? MinDrainTime : _election.Options.DrainTimeout.AtLeast(MinDrainTime);
        _working = working;
        _drained = working.WaitAsync(limit, _election.Runtime.LimitTime);
        await Task.WhenAny(_drained, _decided.Task);
        if (working.IsCompleted) return await working;
        if (_result is { Status: not RunStatus.Succeeded } result) return result;

        // A disposal that has not ended may still owe the work's last write.
        RunFailedException failure =
            new(_result is null ? $"{AbortReason ?? "a cancellation"}, which the work ignored" : "a disposal that did not end in time");
        return new TickResult(RunStatus.Failed, failure.Message, new WorkOutcome.Failed(failure));
    }

    /// <summary>Waits for the end of the work and of its disposal. Returns their task if they have outlasted their time.</summary>
    public async Task<Task?> FindHungAsync()
    {
        await _drained.SuppressThrowing();
        return _working.IsCompleted ? null : _working;
    }

    /// <summary>Cancels the work. The run then fails with this error, unless it was interrupted before.</summary>
    public void Abort(string error)
    {
        if (!IsInterrupted) Interlocked.CompareExchange(ref _abortReason, error, null);
        _ = _run.CancelAsync();
        _ending.TrySetResult();
    }

    public bool IsRetriedAfter(RunStatus status) => !(StopsRetries && status == RunStatus.Failed) && IsRetried(status);

    public void OnPosition(FoundPosition found) => _positions.Enqueue(found);

    Task IEndPolicy.OnEndedAsync(WorkOutcome outcome)
    {
        _result = Decide(outcome, IsInterrupted, AbortReason);
        if (_result.Status != RunStatus.Succeeded) _decided.SetResult();
        _ending.TrySetResult();
        return Task.CompletedTask;
    }

    bool IEndPolicy.TryGiveUp(string error)
    {
        _isGivenUp = true;
        Abort(error);
        return true;
    }

    public void Dispose()
    {
        _isOver = true;
        _leadership.LostRead = null;
        _run.Dispose();
    }

    private ITimer StartTimeout(TimeSpan limit) =>
        _election.Runtime.StartTimer(
            limit, () => Abort(FormattableString.Invariant($"a timeout of {limit.TotalSeconds} s")));

    private async Task<TickResult> WorkAsync(TickWork work, Tick tick)
    {
        if (!IsCommand) _leadership.LostRead = OnLostRead;
        WorkOutcome outcome = await work(this, tick);
        if (_result is not { } result) return Decide(outcome, IsInterrupted, AbortReason);
        bool hasDisposalFailed = result.Status == RunStatus.Succeeded && outcome is not WorkOutcome.Returned;
        if (hasDisposalFailed) result = Decide(outcome, IsLost, abortReason: null);
        _run.Context?.End(hasSucceeded: result.Status == RunStatus.Succeeded && !_isOver);
        return result;
    }

    private TickResult Decide(WorkOutcome outcome, bool isInterrupted, string? abortReason)
    {
        if (abortReason is not null) return new(RunStatus.Failed, abortReason, outcome);

        // After a loss, errors are to be expected: the next leader ends this one's database connections.
        isInterrupted |= outcome.Thrown is RunFailedException { IsInterruption: true };
        return outcome switch
        {
            WorkOutcome.Returned when IsCommand || !isInterrupted => new(RunStatus.Succeeded, Error: null, outcome),
            WorkOutcome.Failed(Exception failure) when !isInterrupted =>
                new(RunStatus.Failed, RunFailedException.Describe(failure), outcome),
            _ => new(RunStatus.Interrupted, Error: null, outcome),
        };
    }

    /// <summary>Notes that this run has read <see cref="Leadership.Lost"/>. Reads outside its flow do not count.</summary>
    private void OnLostRead()
    {
        if (RunContext.Current?.Caller == _run) _watchesLoss = true;
    }
}

/// <summary>How an attempt has ended.</summary>
internal sealed record TickResult(RunStatus Status, string? Error, WorkOutcome Outcome);
