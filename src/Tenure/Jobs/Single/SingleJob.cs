using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>One replica of a job that campaigns all the time: that of <c>RunOnSchedule</c> or <c>tenure run</c>.</summary>
internal sealed class SingleJob : IScheduleOwner, IDisposable
{
    private readonly LeaderElection _election;
    private readonly ScheduleOptions _options;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly ILogger _backgroundLog;
    private readonly JobMonitor _monitor;
    private readonly ConflictWatch _conflicts;
    private readonly PauseKeeper _pause = new();
    private readonly Moment _given;
    private readonly bool _runsCommands;
    private SchedulePlan _plan;
    private LeaderElection? _first;

    /// <param name="election">The candidate with the job's name.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="clock">The clock of the ticks.</param>
    /// <param name="logger">Receives the job's events.</param>
    /// <param name="runsCommands">See <see cref="ScheduleRunner.RunsCommands"/>.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public SingleJob(
        LeaderElection election, ScheduleOptions options, TimeProvider clock, ILogger logger, bool runsCommands = false)
    {
        _runsCommands = runsCommands;
        _election = election;
        _options = options;
        _clock = clock;
        _logger = logger;
        _backgroundLog = new BackgroundLogger(logger, election.Runtime);
        _given = new Moment(clock);
        _plan = options.ToPlan(election.Options) with { Election = election.Name, Since = _given.Instant };
        _monitor = new JobMonitor(election, clock) { Plan = _plan };
        _conflicts = new ConflictWatch(election, _plan, clock, _backgroundLog);
        Runner = CreateRunner();
        election.Health.SetMonitor(options.Enabled ? _monitor : new DisabledMonitor());
    }

    public SchedulePlan Plan => _plan;

    public string? FormerName => _options.FormerName;

    public bool IsEnabled => _options.Enabled;

    /// <summary>The candidate of the election that has the job's record, as far as it is known.</summary>
    public LeaderElection Candidate => _first ?? _election;

    /// <summary>Runs the ticks under a leadership of <see cref="Candidate"/>.</summary>
    public ScheduleRunner Runner { get; private set; }

    /// <summary>Whether the runner has returned because its election is only an alias.</summary>
    public bool HasFoundAlias { get; private set; }

    bool IScheduleOwner.IsJobNew => !_conflicts.HasSeenRecord;

    /// <summary>Returns the name of the job's election, and waits for a service that cannot be reached.</summary>
    public static Task<string> FindElectionAsync(LeaderElection election, string? formerName, CancellationToken stopping)
    {
        RetryPolicy retries = new()
        {
            MaxPause = election.Options.RetryDelay,
            OnRetry = error => election.Context.Failures.For(error).ScheduleUnreachable(election.Name, error.Message),
        };
        return election.Runtime.RetryAsync(
            token => JobAlias.ResolveAsync(election, election.Name, formerName, token), retries, stopping);
    }

    public ScheduledJob OpenControls()
    {
        SchedulePlan plan = PlanIn(_options.FormerName ?? _election.Name);
        return new ScheduledJob(_election, _election.Name, _clock, () => IsEnabled ? plan : null) { IsDeclared = () => true };
    }

    /// <summary>Makes its leaders store <see cref="ScheduleState.HasFixedName"/>. Call it before the campaigns.</summary>
    public void ForbidRename()
    {
        _plan = _plan with { HasFixedName = true };
        Runner = CreateRunner();
    }

    /// <summary>Runs the campaigns, unless the job is disabled. It ends only with an exception.</summary>
    public async Task TakePartAsync(Func<Task> campaigns, CancellationToken stopping)
    {
        if (!IsEnabled)
        {
            _backgroundLog.JobDisabled(_election.Name);
            await _election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, stopping);
        }

        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        CancellationToken ended = over.Token;
        _ = _election.Runtime.Run(() => _conflicts.RunAsync(ended));
        _ = _election.Runtime.Run(() => _pause.RunAsync(_election, ended));
        try
        {
            await campaigns();
        }
        finally
        {
            await _election.Runtime.CancelAsync(over);
        }
    }

    /// <summary>Updates <see cref="Candidate"/>. A job that was never renamed needs no request.</summary>
    public async Task FollowRenameAsync(CancellationToken stopping)
    {
        // With the known election as the former name, a pointer that the store has lost is written again.
        string? formerName = _first?.Name ?? _options.FormerName;
        if (formerName is null && !HasFoundAlias) return;
        string found = await FindElectionAsync(_election, formerName, stopping);
        HasFoundAlias = false;
        if (found == Candidate.Name) return;

        _first?.Dispose();
        _first = found == _election.Name ? null : _election.OpenJob(found);
        Candidate.Journal.Tags = _election.Journal.Tags;
        Runner = CreateRunner();
        _backgroundLog.JobRenamed(_election.Name, found);
    }

    public void Dispose() => _first?.Dispose();

    private SchedulePlan PlanIn(string election) =>
        election == _election.Name ? _plan : _plan with { Election = election, Name = _election.Name };

    private ScheduleRunner CreateRunner() => new(this, Candidate, _options, _clock, _logger, PlanIn(Candidate.Name))
    {
        Given = _given,
        Health = _election.Health,
        RunsCommands = _runsCommands,
    };

    void IScheduleOwner.OnLeaseLost() => _pause.Check(Runner);

    void IScheduleOwner.OnObserved(ScheduleState? state, Leadership leadership)
    {
        HasFoundAlias = state?.AliasOf is not null;
        if (HasFoundAlias) return;
        _monitor.Observed(state);
        if (state is { IsPaused: true }) _pause.Check(Runner);
        if (state is not null) _conflicts.Observed(state);
    }

    private sealed class DisabledMonitor : IWorkloadMonitor
    {
        public WorkloadStatus GetStatus() => new([]) { Role = "the job is disabled on this replica" };
    }
}
