using Tenure.Groups;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>Campaigns again after each leadership, for a host and for the command line.</summary>
internal static class CampaignLoop
{
    /// <summary>Ends only with an exception: that of a delegate, or the cancellation.</summary>
    /// <param name="election">The candidate.</param>
    /// <param name="campaign">Waits for the next leadership.</param>
    /// <param name="lead">Is called once no group runs under the name. Returns when all work of the leadership has ended.</param>
    /// <param name="stoppingToken">Ends the pause between two campaigns.</param>
    public static Task RunAsync(
        LeaderElection election,
        Func<Task<Leadership>> campaign,
        Func<Leadership, Task> lead,
        CancellationToken stoppingToken) =>
        RunAsync(election, new GroupExclusion(election), campaign, lead, stoppingToken);

    /// <summary>Campaigns through the container's election, which the application may have decorated.</summary>
    /// <param name="reserve">Campaigns instead, for a host without work.</param>
    public static Task RunAsync(
        HostedElection hosted, Func<Leadership, Task> lead, CancellationToken stoppingToken, ReserveCampaign? reserve = null)
    {
        LeaderElection election = hosted.Election;
        ILeaderElection candidate = hosted.GetService<ILeaderElection>();
        // A candidate that the application has registered itself has no such monitor yet.
        if (!election.Journal.IsHosted) election.Health.SetMonitor(new OtherKindMonitor(election.Health));
        GroupExclusion exclusion = new(election);
        return RunAsync(election, exclusion, CampaignAsync, lead, stoppingToken);

        async Task<Leadership> CampaignAsync()
        {
            if (hosted.OnlyToken is not null) await election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, stoppingToken);
            election.Monitor.LeaderPolled += LogOnce;
            try
            {
                // No argument would pass through a decorator.
                RunFlow.Begin(run: null).IsHostCampaign = true;
                return reserve is null ? await candidate.CampaignAsync(stoppingToken) : await reserve.RunAsync(stoppingToken);
            }
            finally
            {
                election.Monitor.LeaderPolled -= LogOnce;
            }
        }

        // Otherwise a standby would seem to do nothing.
        void LogOnce(LeaderInfo leader)
        {
            election.Monitor.LeaderPolled -= LogOnce;
            election.Journal.Waiting(leader);
            exclusion.WarmUp();
        }
    }

    /// <inheritdoc cref="GroupExclusion.AdmitAsync"/>
    /// <remarks>For a workload that campaigns by itself.</remarks>
    public static Task<bool> AdmitAsync(LeaderElection election, Leadership leadership, CancellationToken stopping) =>
        new GroupExclusion(election).AdmitAsync(leadership, stopping);

    private static async Task RunAsync(
        LeaderElection election,
        GroupExclusion exclusion,
        Func<Task<Leadership>> campaign,
        Func<Leadership, Task> lead,
        CancellationToken stoppingToken)
    {
        Backoff backoff = new(election.Options.RetryDelay, election.Runtime);
        Backoff stepDowns = new(election.Options.RetryDelay.AtMost(Backoff.DefaultMaxPause), election.Runtime);
        while (true)
        {
            await using Leadership leadership = await campaign();
            backoff.Begin();
            stepDowns.Begin();
            leadership.Host = election.Context;
            try
            {
                if (await exclusion.AdmitAsync(leadership, stoppingToken)) await lead(leadership);
            }
            finally
            {
                leadership.Host = null;
            }

            await leadership.ResignAsync(CancellationToken.None);

            // The pause follows a loss or a refused token. Otherwise candidates that keep winning and losing would flood the
            // service with requests, and others would hand over to them in vain. A candidate that has handed over comes back
            // at once if the other one fails. One that has failed waits for its turn in its next campaign.
            if (leadership.LossReason == LossReason.HandedOver || leadership.GaveUp == GiveUp.Failed) backoff.Reset();

            // Replicas whose work steps down as soon as it starts would otherwise follow each other without a pause.
            bool hasSteppedDown = leadership is { LossReason: LossReason.HandedOver, GaveUp: GiveUp.SteppedDown };
            await (hasSteppedDown ? stepDowns : backoff).PauseAsync(stoppingToken);
        }
    }
}
