using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>A job for whose runs a test waits. Its record decides, because another host may run it.</summary>
/// <param name="Set">Runs it in this host.</param>
/// <param name="Name">The job's name in this host.</param>
/// <param name="FormerName">Its name before, if the host knows one.</param>
/// <param name="Plan">This host's plan.</param>
internal sealed record JobUnderTest(JobDispatcher Set, string Name, string? FormerName, SchedulePlan Plan)
{
    /// <summary>The real time that one run may take.</summary>
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(1);

    private TrackedJob? InSet => Set.Find(Name);

    public static IEnumerable<JobUnderTest> In(JobDispatcher set) =>
        from job in set.GetJobs()
        where job.Definition.Plan is not null
        select new JobUnderTest(set, job.Name, job.Definition.FormerName, job.Definition.Plan!);

    /// <summary>Returns the instant of the job's next start; null if none is planned.</summary>
    public async Task<DateTimeOffset?> WaitUntilIdleAsync(TimeProvider clock, CancellationToken cancellationToken)
    {
        using JobHandle job = await JobAlias.OpenAsync(Set.Set, Name, FormerName, cancellationToken);
        ScheduleDocument record = new(job.Election);
        while (true)
        {
            Versioned<ScheduleState?> seen = await record.ReadAsync(cancellationToken);
            if (seen.State is { } state && IsIdle(state, Timetable.Now(clock)) && !await WillChangeAsync(job, state, cancellationToken))
                return JobStatus.InstantOf(state.NextStart);

            using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(RunTimeout);
            try
            {
                await record.WaitForChangeAsync(seen.Version, timeout.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                string advice = InSet?.Known.Failure?.Message ?? "Start the host, and make sure that it can become the leader.";
                throw new TimeoutException(seen.State?.Last?.Status == RunStatus.Running
                    ? $"Job '{Name}': its run has not ended. The clock does not move during a run, so the job must not wait for it."
                    : $"Job '{Name}': no run has started. {advice}");
            }
        }
    }

    private static bool IsIdle(ScheduleState state, long now)
    {
        bool isDue = state.NextStart <= now;
        return !isDue && !Pauses.IsDue(state) && state is { IsRequested: false, IsRemoved: false, Last: not { Status: RunStatus.Running } };
    }

    /// <summary>Whether this host is about to store a pause or its schedule. It cannot while a leader keeps another one.</summary>
    private async Task<bool> WillChangeAsync(JobHandle job, ScheduleState state, CancellationToken cancellationToken)
    {
        string source = InSet?.Definition.Whole is null ? "" : TenantJobName.Split(Name).Source;
        if (!ReferenceEquals(SharedPause.Follow(state, await WholeJob.FindAsync(Set.Set, source, cancellationToken)), state)) return true;
        bool isReplaced = InSet is { Known: { Rules.IsReplaced: true } known } own && ReferenceEquals(known.RulesFor, own.Definition);
        if (isReplaced || !ScheduleConflict.Differs(Plan, state)) return false;

        // A replica of a set resigns after each tick.
        bool leaderResigns = InSet is not null && state.Set is not null;
        return leaderResigns || (await job.Election.GetLeaderAsync(cancellationToken))?.TokenNumber != state.Token;
    }
}
