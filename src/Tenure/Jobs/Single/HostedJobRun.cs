using System.Runtime.ExceptionServices;

namespace Tenure.Jobs;

/// <summary>Runs the job of <c>RunOnSchedule</c> during one leadership of the election with its name.</summary>
internal sealed class HostedJobRun(
    HostedElection hosted, Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work)
{
    private readonly SingleJob _job = hosted.GetService<SingleJob>();

    public async Task RunAsync(WorkScope services, Leadership leadership, CancellationToken stopping)
    {
        do
        {
            await _job.FollowRenameAsync(stopping);
            if (_job.Candidate == hosted.Election) await RunTicksAsync(services, leadership, stopping);
            else await LeadFirstElectionAsync(leadership, stopping);
        }
        while (_job.HasFoundAlias);

        // The runner can notice a loss before the host does. The host should not report that the work has returned.
        await Task.Delay(TimeSpan.FromSeconds(1), stopping);
    }

    /// <summary>Replicas with a renamed job's first name campaign only there, so only that lease excludes them.</summary>
    private async Task LeadFirstElectionAsync(Leadership outer, CancellationToken stopping)
    {
        LeaderElection first = _job.Candidate;
        if (JobWork.ProblemOfRename(hosted, first.Name) is { } problem)
            throw new LeaderElectionException($"Job '{hosted.Name}' was renamed, but {problem}", isTransient: false);
        await using Leadership leadership = await first.CampaignAsync(stopping);
        leadership.Admit(new TokenOrigin(hosted.Name, LeadsPerRun: false));

        // Otherwise a run that hangs would keep the other replicas from campaigning for the lost lease.
        await using CancellationTokenRegistration lost = leadership.Lost.Register(GiveUpOuter);
        using WorkRun run = new(first, leadership, policy: null, finishTime: null, stopping);
        WorkOutcome outcome = await run.RaiseAndExecuteAsync(hosted, RunAndLimitDisposalAsync);
        if (outcome is WorkOutcome.Refused or WorkOutcome.Failed) ExceptionDispatchInfo.Throw(outcome.Thrown!);
        if (!_job.HasFoundAlias) GiveUpOuter();

        async Task RunAndLimitDisposalAsync(WorkScope services, CancellationToken stop)
        {
            try
            {
                await RunTicksAsync(services, leadership, stop);
            }
            finally
            {
                // The services of this leadership are disposed of next. If that hangs, the loss makes the outer run report it.
                if (!stopping.IsCancellationRequested)
                    leadership.StartWatchdog(first.Options.DrainTimeout.AtLeast(LeadershipRun.CancellationGrace));
            }
        }

        void GiveUpOuter()
        {
            if (stopping.IsCancellationRequested) return;
            outer.Cause = new EndCause("work_failed") { LogEnd = log => log.FirstElectionLost(hosted.Name, first.Name) };
            outer.HandOver();
        }
    }

    private Task RunTicksAsync(WorkScope services, Leadership leadership, CancellationToken stopping) =>
        HostedTicks.RunAsync(_job.Candidate, _job.Runner, services, leadership, work, stopping);
}
