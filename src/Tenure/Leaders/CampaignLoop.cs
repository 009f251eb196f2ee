namespace Tenure;

/// <summary>Campaigns again after each leadership, for a host and for the command line.</summary>
internal static class CampaignLoop
{
    /// <summary>Ends only with an exception: that of a delegate, or the cancellation.</summary>
    /// <param name="election">The candidate.</param>
    /// <param name="campaign">Waits for the next leadership.</param>
    /// <param name="lead">Returns when all work of the leadership has ended.</param>
    /// <param name="stoppingToken">Ends the pause between two campaigns.</param>
    public static async Task RunAsync(
        LeaderElection election, Func<Task<Leadership>> campaign, Func<Leadership, Task> lead, CancellationToken stoppingToken)
    {
        Backoff backoff = new(election.Options.RetryDelay, election.Runtime);
        while (true)
        {
            await using Leadership leadership = await campaign();
            backoff.Begin();
            await lead(leadership);
            await leadership.ResignAsync(CancellationToken.None);

            // The pause also follows a loss. Otherwise a candidate that keeps winning and losing would flood the
            // service with requests, and others would hand over to it in vain. A candidate that handed over has not
            // failed. It comes back at once if the other one fails.
            if (leadership.LossReason == LossReason.HandedOver) backoff.Reset();
            await backoff.PauseAsync(stoppingToken);
        }
    }
}
