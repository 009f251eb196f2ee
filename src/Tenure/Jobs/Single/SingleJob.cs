using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>One replica of a job that campaigns all the time: that of <c>tenure run</c>.</summary>
internal sealed class SingleJob : IScheduleOwner
{
    private readonly LeaderElection _election;
    private readonly bool _isEnabled;
    private readonly ConflictWatch _conflicts;
    private readonly PauseKeeper _pause = new();

    /// <param name="election">The candidate in the job's election.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="clock">The clock of the ticks.</param>
    /// <param name="runsCommands">See <see cref="ScheduleRunner.RunsCommands"/>.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public SingleJob(LeaderElection election, ScheduleOptions options, TimeProvider clock, bool runsCommands = false)
    {
        _election = election;
        _isEnabled = options.Enabled;
        Moment given = new(clock);
        SchedulePlan plan = options.ToPlan(election) with { Election = election.Name, Since = given.Instant };
        _conflicts = new ConflictWatch(election, plan, clock);
        Runner = new(this, election, options, clock, plan) { Given = given, RunsCommands = runsCommands };
    }

    public ScheduleRunner Runner { get; }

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

    /// <summary>Precedes each campaign, so that a replica with a wrong clock leaves the job to the others.</summary>
    public async Task WaitForClockAsync(CancellationToken stopping)
    {
        if (await _election.Clock.CheckAsync(stopping) is null) return;

        // The campaign reports an outage. But if only the clock cannot be read, each leadership ends at once.
        bool needsPause = !_election.Clock.IsWrong && _election.Health.LastToken is not null;
        if (needsPause) await _election.Runtime.DelayAsync(_election.Options.RetryDelay, stopping);
        await _election.Clock.WaitWhileWrongAsync(stopping);
    }

    /// <summary>Runs the campaigns, unless the job is disabled. It ends only with an exception.</summary>
    public async Task TakePartAsync(Func<Task> campaigns, CancellationToken stopping)
    {
        if (!_isEnabled)
        {
            _election.Context.Log.JobDisabled(_election.Name);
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

    void IScheduleOwner.OnLeaseLost() => _pause.Check(Runner);

    void IScheduleOwner.OnObserved(ScheduleState? state, Leadership leadership)
    {
        HasFoundAlias = state?.AliasOf is not null;
        if (HasFoundAlias || state is null) return;
        if (state.IsPaused) _pause.Check(Runner);
        _conflicts.Observed(state);
    }
}
