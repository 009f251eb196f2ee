using System.Runtime.ExceptionServices;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Passes the code of one tick to its run.</summary>
internal delegate Task<WorkOutcome> TickWork(TickRun run, Tick tick);

/// <summary>
/// Runs a job's ticks while its candidate leads. It carries out the steps of the pure <see cref="JobScheduler"/>, and is
/// the same for a host, the command line and the simulator.
/// </summary>
internal sealed class ScheduleRunner
{
    /// <summary>A timer does not follow a wall clock that is set, so the clock is read again after this time.</summary>
    private const long MaxWait = TimeSpan.MillisecondsPerMinute;

    private const int MaxTimerRestarts = 10;

    private static readonly TimeSpan MinGrace = TimeSpan.FromMilliseconds(JobVerdict.MinGrace);

    /// <summary>How long the record's requests may go on after the stop, to settle a start or to store a result.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    private readonly IScheduleOwner _owner;
    private readonly LeaderElection _election;
    private readonly TimeProvider _clock;
    private readonly SchedulePlan _plan;
    private readonly ScheduleDocument _record;
    private readonly ScheduleJournal _journal;
    private readonly HistoryWriter? _history;

    /// <summary>The token of work that ignores its cancellation. Nothing else may run under it, even after a restore.</summary>
    private long? _hungToken;

    /// <param name="owner">Follows the steps.</param>
    /// <param name="election">The job's candidate.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="clock">The clock of the ticks. Leases and timeouts follow the election's clock.</param>
    /// <param name="plan">The plan of these options.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public ScheduleRunner(IScheduleOwner owner, LeaderElection election, ScheduleOptions options, TimeProvider clock, SchedulePlan plan)
    {
        _owner = owner;
        _election = election;
        _clock = clock;
        _plan = plan;
        _journal = new ScheduleJournal(election, plan) { NeedsTraceId = options.KeepOutput };
        _history = HistoryWriter.For(election, options);
        _record = new ScheduleDocument(election);
        Health = election.Health;
    }

    /// <summary>Replaces <see cref="SchedulePlan.Since"/> in a plan that was made before the clock was checked.</summary>
    public Moment? Given { get; init; }

    /// <summary>Saves the first read. It may be outdated, because a leader's first step is a conditional write.</summary>
    public Versioned<ScheduleState?>? AlreadyRead { get; init; }

    /// <inheritdoc cref="Tick.ScheduleName"/>
    public string? ScheduleName { get => _journal.ScheduleName; init => _journal.ScheduleName = value; }

    /// <summary>
    /// The last record that existed. It outlasts its leadership, because a store that restarts empty ends that.
    /// </summary>
    public ScheduleState? Remembered { get; private set; }

    /// <summary>Reports work that ignores its cancellation; by default the candidate's own health does.</summary>
    public ElectionHealth Health { get; init; }

    /// <summary>
    /// Whether the work is a guarded process. It always ends when it is cancelled, and reports that itself.
    /// </summary>
    public bool RunsCommands { get; init; }

    /// <summary>The last run that has ended. It outlasts its leadership, because its result may not be stored yet.</summary>
    public RunState? LastEnded { get; set; }

    private long Now => Timetable.Now(_clock);

    /// <summary>How late a tick may start before it counts as missed. A takeover must fit into this time.</summary>
    /// <remarks>A long interval of polls does not count, because users choose it where notifications do the work.</remarks>
    public static TimeSpan GraceOf(LeaderElection candidate)
    {
        TimeSpan grace = (candidate.Options.LeaseDuration * 2).AtLeast(MinGrace);
        return candidate.Backend.Capabilities.ReadersTimeLeases ? grace : grace.AtLeast(candidate.MaxTakeover * 1.1);
    }

    /// <summary>Returns when the leadership has ended or <paramref name="stopping"/> is cancelled, and no run is left.</summary>
    /// <param name="leadership">The caller resigns afterwards.</param>
    /// <param name="work">Runs one tick.</param>
    /// <param name="stopping">No tick starts after this. The present run may go on for the drain timeout.</param>
    /// <exception cref="LeaderElectionException">The record cannot be used, and a retry cannot help.</exception>
    public async Task RunAsync(Leadership leadership, TickWork work, CancellationToken stopping)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(stopping, leadership.Lost);
        if (!await CheckClockAsync(leadership, stop.Token)) return;
        SchedulePlan plan = Given is null ? _plan : _plan with { Since = Given.Instant };
        JobScheduler scheduler = new(plan, leadership.Token.Number, leadership.Token.Holder, LastEnded)
        {
            IsJobNew = _owner.IsJobNew,
        };
        Versioned<ScheduleState?>? seen = AlreadyRead;
        Exception? refusal = null;
        MarkIdle(leadership);
        if (!await _owner.MayBeginAsync(stop.Token)) return;
        while (true)
        {
            (ScheduleStep step, seen) = await SettleAsync(scheduler, seen, leadership, stop.Token);
            switch (step)
            {
                case ScheduleStep.Run:
                    leadership.IdleSince = null;
                    (TickResult result, bool isHung, seen) = await RunTickAsync(scheduler, seen!, leadership, work, stop.Token);
                    if (!isHung) MarkIdle(leadership);
                    if (!isHung) _owner.OnWorkEnded();
                    // The host explains a refused token, and resigns. The result is stored first.
                    if (result.Outcome is WorkOutcome.Refused) refusal = result.Outcome.Thrown;
                    // Only under a new token do the fences refuse the writes of work that still runs.
                    if (isHung) leadership.HandOver();
                    if (isHung) _hungToken = leadership.Token.Number;
                    if (refusal is not null || isHung) await _election.Runtime.CancelAsync(stop);
                    break;
                case ScheduleStep.Wait(var until):
                    if (await WaitForChangeAsync(seen!, until, stop.Token)) seen = null;
                    break;
                case ScheduleStep.Yield(long higher):
                    if (await _election.Runtime.TryDelayAsync(_election.Options.LeaseDuration, stop.Token)) scheduler.Outlasted(higher);
                    seen = null;
                    break;
                default:
                    if (leadership.LossReason is not (null or LossReason.HandedOver or LossReason.Resigned)) _owner.OnLeaseLost();
                    if (_history is not null) await _history.FlushAsync();
                    if (refusal is not null) ExceptionDispatchInfo.Throw(refusal);
                    return;
            }
        }
    }

    /// <summary>Returns when the job is not paused. It needs no leadership: see <see cref="PauseKeeper"/>.</summary>
    public async Task KeepPauseAsync(CancellationToken stopping)
    {
        while (true)
        {
            Versioned<ScheduleState?> seen = await _record.ReadAsync(stopping);
            if (await TryCorrectRestoredAsync(seen, stopping)) continue;
            Remembered = seen.State ?? Remembered;
            if (Remembered is not { IsPaused: true, AliasOf: null } paused) return;
            if (seen.State is null)
            {
                _journal.RecordLost(paused);
                await _record.TryWriteAsync(JobScheduler.Initial(_plan, paused, Now), expected: null, stopping);
            }

            await _record.WaitForChangeAsync(seen.Version, stopping);
        }
    }

    /// <summary>Reads and writes the record until the scheduler has something else to do.</summary>
    private async Task<(ScheduleStep Step, Versioned<ScheduleState?>? Seen)> SettleAsync(
        JobScheduler scheduler, Versioned<ScheduleState?>? seen, Leadership leadership, CancellationToken stop)
    {
        using CancellationTokenSource givenUp = new(Timeout.InfiniteTimeSpan, _election.Runtime.Time);
        await using CancellationTokenRegistration stopped = stop.Register(() => givenUp.CancelAfter(SettleTime));
        Backoff backoff = new(_election.Options.RetryDelay, _election.Runtime);
        try
        {
            for (int refused = 0; ;)
            {
                try
                {
                    seen ??= await _record.ReadAsync(givenUp.Token);
                    await CheckClockAsync(leadership, stop);
                    if (await TryCorrectRestoredAsync(seen, givenUp.Token))
                    {
                        seen = null;
                        continue;
                    }

                    Observe(seen.State, leadership);
                    // The watch of a pause may have seen its end before this loop has.
                    scheduler.Remembered = Remembered;
                    ScheduleStep step = scheduler.Decide(seen.State, Now, PhaseOf(leadership, stop));
                    if (step is not ScheduleStep.Write(ScheduleState state))
                    {
                        _journal.Settled();
                        return (step, seen);
                    }

                    if (seen.State is { } stored && state.Last is { Status: RunStatus.Running } start)
                        state = await _owner.HoldBackAsync(stored, start.Tick, givenUp.Token) ?? state;
                    seen = await _record.TryWriteAsync(state, seen.Version, givenUp.Token);
                    // One conflict is normal: an operator has written during the run.
                    if (seen is null && ++refused > 2) await backoff.PauseAsync(givenUp.Token);
                }
                catch (LeaderElectionException exception) when (exception.IsTransient)
                {
                    seen = null;
                    _journal.RequestFailed(exception);
                    await backoff.PauseAsync(givenUp.Token);
                }
            }
        }
        catch (OperationCanceledException) when (givenUp.IsCancellationRequested)
        {
            return (new ScheduleStep.Stop(), null);
        }
    }

    /// <summary>Hands the job over unless the date may be used. It returns false only after the stop, so no tick starts then.</summary>
    private async Task<bool> CheckClockAsync(Leadership leadership, CancellationToken stop)
    {
        try
        {
            if (await _election.Clock.CheckAsync(stop) is not { } objection) return true;
            stop.ThrowIfCancellationRequested();
            if (!_election.Clock.IsWrong) _election.Health.WorkFailed(objection, ran: ClockCheck.ProbeTimeout);
            leadership.HandOver(new EndCause("work_failed") { LogEnd = log => log.ClockUnusable(_election.Name, objection) });
            await _election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The result of the last run must still be stored.
        }

        return false;
    }

    /// <summary>Returns whether the record lacks something that this candidate remembers. The caller then reads it again.</summary>
    private async Task<bool> TryCorrectRestoredAsync(Versioned<ScheduleState?> seen, CancellationToken cancellationToken)
    {
        if (seen.State is null || RestoredRecord.Correct(seen.State, Remembered, Now) is not { } corrected) return false;

        // The watch of a pause may only have seen a later state than the caller, and then the write is refused.
        if (await _record.TryWriteAsync(corrected, seen.Version, cancellationToken) is not null) _journal.Restored(seen.State, corrected);
        return true;
    }

    /// <summary>Notes that the leadership of a set's job has no run now.</summary>
    private void MarkIdle(Leadership leadership)
    {
        if (_plan.Set is not null) leadership.IdleSince = _election.Runtime.Clock.Now;
    }

    private void Observe(ScheduleState? state, Leadership leadership)
    {
        if (state is null && Remembered is not null) _journal.RecordLost(Remembered);
        Remembered = state ?? Remembered;
        _journal.Observed(state, leadership.Token.Number);
        _history?.Record = state;
        _owner.OnObserved(state, leadership);
    }

    /// <summary>Runs the record's last run. It also returns the record as it was last read.</summary>
    private async Task<(TickResult Result, bool IsHung, Versioned<ScheduleState?> Seen)> RunTickAsync(
        JobScheduler scheduler, Versioned<ScheduleState?> seen, Leadership leadership, TickWork work,
        CancellationToken stop)
    {
        RunState run = seen.State!.Last!;
        Tick tick = Tick.Of(_election.Name, run) with
        {
            ScheduleName = ScheduleName,
            UndoneBefore = OwedTicks.UndoneBefore(seen.State, run.Tick),
        };
        bool isStopped = false;
        using TickRun tickRun = new(_election, leadership, stop) { IsCommand = RunsCommands };
        using RunWatch watch = new(_election, _record, seen);
        tickRun.IsRetried = IsRetried;
        watch.Watch(CheckForConflict, () => tickRun.Abort(RunText.Cancellation));
        if (_plan.NeedsHeartbeat) watch.SendHeartbeats(_clock);
        using RunScope scope = _journal.Started(run, leadership.Token.Number);
        using OutputWriter? output = _history?.StartOutput(seen.State);
        tickRun.Output = output?.Buffer;
        await using CancellationTokenRegistration draining = stop.Register(OnStop);
        TickResult result = await tickRun.ExecuteAsync(work, tick, _plan.Timeout);

        seen = watch.Seen;
        RunState stored = WithStop(seen.State!.Last!) with { IsFinal = tickRun.StopsRetries };
        LastEnded = scheduler.Ended(stored with { Positions = tickRun.Positions }, result.Status, result.Error, Now);
        Exception? thrown = result.Outcome.Thrown;
        bool isRepeated = scheduler.RetryAt(seen.State, LastEnded) is not null;
        _journal.Ended(scope, LastEnded, thrown, isRepeated, seen.State.IsRemoved);
        _history?.Add(LastEnded with { Positions = null }, thrown, output);
        Task? hung = await tickRun.FindHungAsync();
        if (hung is not null) _ = _journal.ReportHungAsync(run, hung, Health);
        return (result, IsHung: hung is not null, seen);

        // The work may have ended before the callback of the stop.
        RunState WithStop(RunState last) => last with { IsStopped = isStopped || IsPlannedStop(leadership, stop) };

        bool IsRetried(RunStatus status)
        {
            ScheduleState state = watch.Seen.State!;
            return scheduler.WouldRetry(state, WithStop(state.Last!), status, Now);
        }

        void OnStop()
        {
            if (!IsPlannedStop(leadership, stop)) return;
            isStopped = true;
            _journal.Draining(tick, _election.Options.DrainTimeout);
            if (scheduler.HasFreeStop(run)) watch.MarkStopped();
        }
    }

    private void CheckForConflict(ScheduleState state)
    {
        if (ScheduleConflict.Differs(_plan, state) || state.Rival is { IsAcknowledged: false }) _owner.OnConflict();
    }

    private static bool IsPlannedStop(Leadership leadership, CancellationToken stop) =>
        leadership.LossReason is { } reason ? reason == LossReason.HandedOver : stop.IsCancellationRequested;

    private LeadershipPhase PhaseOf(Leadership leadership, CancellationToken stop)
    {
        if (leadership.Remaining == TimeSpan.Zero || leadership.Token.Number == _hungToken) return LeadershipPhase.Lost;
        bool isStopping = stop.IsCancellationRequested || _owner.Yielding.IsCancellationRequested;
        return isStopping ? LeadershipPhase.Stopping : LeadershipPhase.Leading;
    }

    /// <summary>Waits until the instant, the stop or a change of the record. Returns whether the record has changed.</summary>
    private async Task<bool> WaitForChangeAsync(Versioned<ScheduleState?> seen, long? until, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop, _owner.Yielding, _election.Clock.FoundWrong);
        Task changed = _record.WaitForChangeAsync(seen.Version, over.Token);
        long end = until ?? long.MaxValue;
        int restarts = 0;
        for (long now = Now; !changed.IsCompleted && !over.IsCancellationRequested && now < end; now = Now)
        {
            TaskCompletionSource due = new();
            TimeSpan delay = TimeSpan.FromMilliseconds(Math.Min(end, now + MaxWait) - now);
            await using ITimer timer = _clock.CreateTimer(_ => due.TrySetResult(), state: null, delay, Timeout.InfiniteTimeSpan);
            // If the clock has moved since it was read, as a fake clock does, this timer would be late. But some fake
            // clocks move with every read.
            if (Now > now + 1 && ++restarts < MaxTimerRestarts) continue;
            restarts = 0;
            await Task.WhenAny(changed, due.Task);
        }

        bool hasChanged = changed.IsCompleted && !changed.IsCanceled;
        // The tick must not wait for the end of the watch. The next request reports an error of the service again.
        _ = changed.ContinueWith(ended => ended.Exception, default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);
        over.Cancel();
        return hasChanged;
    }
}
