namespace Tenure.Jobs;

/// <summary>
/// Leads a job during one leadership, in the same way for a set, the command line and the simulator:
/// <list type="number">
/// <item>It waits until no group has the job's name.</item>
/// <item>It raises the fences.</item>
/// <item>It waits for the work of a leader that an operator has deposed.</item>
/// <item>It runs the ticks, each in a scope of its own.</item>
/// </list>
/// </summary>
/// <param name="election">The job's candidate.</param>
/// <param name="runner">Decides which ticks run.</param>
/// <param name="work">Runs one tick. Where there are no scopes, it must not use the services.</param>
internal sealed class JobLeader(LeaderElection election, ScheduleRunner runner, JobWork work) : IEndPolicy
{
    private LeaderPolicy? _policy;
    private Task? _former;
    private WorkOutcome? _reported;

    /// <inheritdoc cref="LeaderPolicy.SharedFailures"/>
    public FailureLog? SharedFailures { get; init; }

    /// <summary>Takes all steps. The caller resigns afterwards.</summary>
    public async Task<WorkOutcome> RunAsync(IWorkSite site, Leadership leadership, CancellationToken stopping)
    {
        // The notice is read beside the first steps, so that it costs no round trip of its own.
        _former = WaitForFormerAsync(leadership, stopping);

        // No group has the name of a tenant's job.
        bool isAdmitted = runner.ScheduleName is not null || await CampaignLoop.AdmitAsync(election, leadership, stopping);
        if (!isAdmitted) return new WorkOutcome.Cancelled(Thrown: null);

        // A log provider may read it to enrich the lines about the outcome.
        RunFlow.Begin(new RunContext(leadership), isExempt: true);
        _policy = new LeaderPolicy(election, leadership, site.Logger, stopping) { Drains = true, SharedFailures = SharedFailures };
        using WorkRun run = new(election, leadership, _policy, finishTime: null, stopping) { EndPolicy = this };
        WorkOutcome outcome = await run.RaiseAndExecuteAsync(site, (scope, stop) => RunTicksAsync(scope, leadership, stop));
        Report(outcome);

        // Tasks that a tick has left running must be cancelled before the lease is released.
        await run.CancelAsync();
        return outcome;
    }

    /// <summary>Enters at the third step, for a caller that has taken the first, and has no fences.</summary>
    /// <param name="services">The scope of the leadership; null if the work gets no services.</param>
    /// <param name="leadership">The caller resigns afterwards.</param>
    /// <param name="stopping">No tick starts after this.</param>
    public async Task RunTicksAsync(WorkScope? services, Leadership leadership, CancellationToken stopping)
    {
        // The result of a tick must be stored also after the lease has ended.
        RunFlow.Exempt();
        await (_former ?? WaitForFormerAsync(leadership, stopping));
        await runner.RunAsync(leadership, RunTickAsync, stopping);

        Task<WorkOutcome> RunTickAsync(TickRun run, Tick tick) => services is null
            ? run.Work.ExecuteAsync(lost => work(run.Work.Context!, tick, lost))
            : run.Work.ExecuteAsync(services, (scope, lost) => TickAttempt.RunAsync(work, run, scope, tick, lost));
    }

    Task IEndPolicy.OnEndedAsync(WorkOutcome outcome)
    {
        Report(outcome);
        return Task.CompletedTask;
    }

    private Task WaitForFormerAsync(Leadership leadership, CancellationToken stopping) =>
        new DepositionNotice(election).WaitForFormerAsync(leadership, stopping);

    private void Report(WorkOutcome outcome)
    {
        if (!ReferenceEquals(outcome, _reported)) _policy!.Report(outcome);
        _reported = outcome;
    }
}
