using Tenure.Protocols.Schedules;
using Tenure.Jobs;

namespace Tenure;

/// <summary>
/// Shows and controls a job of <c>RunOnSchedule</c>, from any process that can reach its election. The container offers
/// it with the election's name as its key, and also without a key if there is only one job.
/// </summary>
/// <remarks>
/// The methods throw <see cref="LeaderElectionException"/> if the service cannot be reached. Those that change the job
/// also throw it if no replica has led the job yet.
/// </remarks>
public sealed class ScheduledJob
{
    /// <summary>A job that runs without a break writes twice for each tick, so a few conflicts are normal.</summary>
    private const int MaxAttempts = 50;

    private readonly ScheduleDocument _record;
    private readonly TimeProvider _clock;

    /// <summary>Opens the job of an election. It sends nothing yet, and needs no campaign.</summary>
    /// <param name="election">The job's election.</param>
    /// <param name="timeProvider">The clock of the job's ticks; by default the system's.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public ScheduledJob(ILeaderElection election, TimeProvider? timeProvider = null)
    {
        ArgumentNullException.ThrowIfNull(election);
        (Name, _record, _clock) = (election.Name, new ScheduleDocument(election), timeProvider ?? TimeProvider.System);
    }

    /// <summary>The name of the job and its election.</summary>
    public string Name { get; }

    private long Now => Timetable.Now(_clock);

    /// <summary>Returns the next tick and the last runs, or null if no replica has led the job yet.</summary>
    public async Task<JobStatus?> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return (await _record.ReadAsync(cancellationToken)).State is { } state ? new JobStatus(Name, state) : null;
    }

    /// <summary>
    /// Asks the leader to start a run as soon as none is in progress, also if the job is paused. It does not wait for the
    /// run. The next start satisfies all requests so far; if a failed tick waits for its next attempt, that one starts.
    /// </summary>
    public Task RunNowAsync(CancellationToken cancellationToken = default) => ChangeAsync(state => state.Request(), cancellationToken);

    /// <summary>Suspends the planned ticks on all replicas, also over restarts. A run in progress goes on.</summary>
    public Task PauseAsync(CancellationToken cancellationToken = default) => ChangeAsync(state => state.Pause(), cancellationToken);

    /// <summary>Ends a pause. The ticks that were planned during the pause do not run, and do not count as missed.</summary>
    public Task ResumeAsync(CancellationToken cancellationToken = default) => ChangeAsync(state => state.Resume(Now), cancellationToken);

    /// <summary>
    /// Counts the ticks from now again, after a clock that was ahead has started ticks of the future. Those ticks will
    /// start a second time. It changes nothing unless the last tick is more than a minute ahead.
    /// </summary>
    public Task ResetAsync(CancellationToken cancellationToken = default) => ChangeAsync(state => state.Reset(Now), cancellationToken);

    private async Task ChangeAsync(Func<ScheduleState, ScheduleState> change, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        int attempts = 0;
        await _record.UpdateAsync(Next, cancellationToken);

        ScheduleState? Next(Versioned<ScheduleState?> seen)
        {
            if (++attempts > MaxAttempts) throw KeepsChanging();
            ScheduleState changed = change(seen.State ?? throw NotFound());
            return ReferenceEquals(changed, seen.State) ? null : changed;
        }
    }

    private LeaderElectionException NotFound() =>
        new($"Job '{Name}' does not exist: no replica has led it yet. Check the name, and start a replica", isTransient: false);

    private LeaderElectionException KeepsChanging() =>
        new($"Job '{Name}': its record changed during each of {MaxAttempts} attempts", isTransient: true);
}
