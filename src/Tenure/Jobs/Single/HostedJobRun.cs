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
            if (_job.Candidate != hosted.Election) await LeadFirstElectionAsync(leadership, stopping);
            else await new JobLeader(_job.Candidate, _job.Runner, work).RunTicksAsync(services, leadership, stopping);
        }
        while (_job.HasFoundAlias);

        // The runner can notice the end of the leadership first. A job ends by that cancellation, and never by itself.
        await hosted.Election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, stopping);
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
        WorkOutcome outcome = await new JobLeader(first, _job.Runner, work) { IsNested = true }.RunAsync(hosted, leadership, stopping);
        if (outcome is WorkOutcome.Refused or WorkOutcome.Failed) ExceptionDispatchInfo.Throw(outcome.Thrown!);
        if (!_job.HasFoundAlias) GiveUpOuter();

        void GiveUpOuter()
        {
            if (stopping.IsCancellationRequested) return;
            outer.Cause = new EndCause("work_failed") { LogEnd = log => log.FirstElectionLost(hosted.Name, first.Name) };
            outer.HandOver();
        }
    }
}
