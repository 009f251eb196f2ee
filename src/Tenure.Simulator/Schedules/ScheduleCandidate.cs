using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A replica of the job. The library leads the job, and this class is its fence and its work.</summary>
internal abstract class ScheduleCandidate : ScheduleProcess, IWorkSite, IMultiElectionFence
{
    /// <summary>Timers count whole milliseconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(2);

    private readonly CancellationTokenSource _stopping = new();
    private Leadership? _leadership;
    private JobRun? _run;

    /// <summary>When the present leadership was asked to end, by the process's monotonic clock.</summary>
    private long? _stopped;

    /// <summary>Whether all writes that the runner had chosen before the stop or the loss have been sent.</summary>
    private bool _mustNotStart;

    /// <summary>When the last start was sent in the present leadership.</summary>
    private TimeSpan? _startSent;

    /// <summary>When the present run began, by the process's monotonic clock.</summary>
    private long _runBegan;

    protected ScheduleCandidate(
        RecordWorld world, ScheduleScenario job, ScheduleChecker checker, string name, ProcessClock clock,
        string election)
        : base(world, checker, name, clock, election, new JobLog(world, checker.Skips))
    {
        Job = job;
        Cadence = job.Cadence ?? Random.Pick(Cadence.All);
        world.Narrate($"{name} starts as {GetType().Name} with {Cadence}");
    }

    public Cadence Cadence { get; }

    public IReadOnlyList<IFence> Fences => [this];

    public IWorkScopeFactory? Scopes => null;

    public ILogger Logger => Election.Logger;

    protected ScheduleScenario Job { get; }

    protected bool IsWorking => _run is not null;

    /// <summary>Shuts the process down gracefully.</summary>
    public void Stop() => Tasks.Start(() =>
    {
        OnStopping();
        _stopping.Cancel();
        Tasks.Start(() => _mustNotStart = true);
    });

    /// <summary>Ends the leadership for a preferred candidate. The process then campaigns again.</summary>
    public void HandOver() => Tasks.Start(() =>
    {
        if (_leadership is not { LossReason: null } leadership) return;
        OnStopping();
        leadership.HandOver();
    });

    /// <summary>The other jobs of a set write nothing.</summary>
    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken)
    {
        if (token.Scope == RecordScenario.Election) Checker.Runs.Database.Raise(token);
        return Task.CompletedTask;
    }

    public Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken) =>
        Task.FromResult<List<FencingToken>>(Checker.Runs.Database.Highest is { } token ? [token] : []);

    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public override void Observe()
    {
        base.Observe();
        if (_run is null) return;
        _run.WasNearLoss |= _run.Leadership.Left <= (Election.Options.LeaseDuration / 10) + Rounding;
        _run.HasTimedOut |= Time.GetElapsedTime(_runBegan) >= Job.Timeout - Rounding;
    }

    protected override void OnWrite(ScheduleWrite write)
    {
        if (write.State.Last is not { Status: RunStatus.Running } run || Checker.Runs.IsStored(run)) return;
        _startSent = World.Scheduler.Now;
        if (_mustNotStart) World.Report("graceful-stop", $"{Name} starts {RunId.Of(run)} while it stops");
    }

    /// <summary>Calls <see cref="CheckLeadingAsync"/> in each leadership of the job, until the stop.</summary>
    protected abstract Task TakePartAsync(CancellationToken stopping);

    protected override async Task RunAsync()
    {
        try
        {
            await TakePartAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // A campaign ends in this way.
        }

        World.Narrate($"{Name} exits");
        Kill();
    }

    /// <summary>Checks a turn that has just begun, and returns after it.</summary>
    protected async Task CheckLeadingAsync(Leadership leadership, Task leading)
    {
        Publish(leadership);
        _leadership = leadership;
        _startSent = null;
        leadership.Lost.Register(() => Tasks.Start(() => _mustNotStart |= _leadership == leadership));
        await leading.SuppressThrowing();

        World.Narrate($"{Name} ends its leadership: {leadership.LossReason ?? LossReason.Resigned}");
        bool couldRun = _startSent is { } sent && IsUndisturbedSince(sent) && leadership.Left > TimeSpan.Zero;
        if (couldRun && Checker.State is { Last.Status: RunStatus.Running } state
            && state.Token == leadership.Token.Number && !Checker.Runs.HasRun(state.Last))
        {
            World.Report("graceful-stop", $"{Name} resigns without running the tick that it has started");
        }

        _leadership = null;
        _run = null;
        _stopped = null;
        _mustNotStart = _stopping.IsCancellationRequested;
    }

    private void OnStopping()
    {
        _stopped ??= Time.GetTimestamp();
        if (_leadership is not null) Checker.Runs.StoppedTokens.Add(_leadership.Token.Number);
        if (_run is null) return;
        World.Reach("stop during a run");
        Checker.Runs.ExpectCancellation(_run, Election.Options.DrainTimeout, "graceful-stop");
    }

    protected async Task WorkAsync(RunContext context, Tick tick, CancellationToken cancelled)
    {
        Leadership leadership = context.Leadership;
        JobRun run = _run = new(Checker.Runs.Identify(tick, leadership.Token.Number), this, leadership, cancelled);
        _runBegan = Time.GetTimestamp();
        if (_stopped is not null) World.Reach("stop between a start and its run");
        Checker.Runs.Began(run);

        // Some works ignore their token, or watch the leadership instead. Some return when they are cancelled.
        CancellationToken watched = Random.Below(10) switch
        {
            < 8 when Job.IsDeploying => leadership.Lost,
            0 or 1 => CancellationToken.None,
            2 => leadership.Lost,
            _ => cancelled,
        };
        try
        {
            await StepAsync(run, watched, cancelled);
            Checker.Runs.Commit(run, tick);
            await StepAsync(run, watched, cancelled);
            run.Status = run.IsCancelled ? RunStatus.Interrupted : RunStatus.Succeeded;
        }
        catch (OperationCanceledException) when (Random.Chance(500))
        {
            World.Reach("work returns on cancellation");
            run.Status = RunStatus.Interrupted;
        }
        finally
        {
            Observe();
            if (run.Status == RunStatus.Running) run.Status = RunStatus.Failed;
            run.WasStopped = _run == run && _stopped is not null && !run.WasNearLoss;
            if (_run == run) _run = null;
            World.Narrate($"{run} ends: {run.Status}");
        }
    }

    private async Task StepAsync(JobRun run, CancellationToken watched, CancellationToken cancelled)
    {
        if (World.IsCalm) return;
        double seconds = Job.IsDeploying || Random.Chance(15) ? 150 : Random.Pick([0, 0.05, 0.05, 0.5, 0.5, 8]);
        TimeSpan duration = World.UntilCalm(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(seconds)));
        Task step = Task.Delay(duration, Time, watched);

        // Callbacks run in reverse order, so this one runs before the work can end.
        await using (cancelled.Register(() => CheckCancellation(run))) await step;
        if (Random.Chance(Job.FailurePermille / 2)) throw new InvalidOperationException("The work has failed.");
    }

    private void CheckCancellation(JobRun run)
    {
        Observe();
        bool isDrained = _stopped is { } stopped && Time.GetElapsedTime(stopped) >= Election.Options.DrainTimeout - Rounding;
        if (isDrained) World.Reach("drain timeout");
        if (isDrained || run.WasNearLoss || run != _run) return;

        run.MustFail |= _stopped is null;
        if (run.HasTimedOut) World.Reach("run times out");
        else if (Checker.Runs.IsCancelled(run.Id)) World.Reach("run cancelled");
        else World.Report(_stopped is null ? "cancel" : "graceful-stop", $"{run} is cancelled although it could go on");
    }
}
