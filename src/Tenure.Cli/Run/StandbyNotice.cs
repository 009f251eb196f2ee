namespace Tenure.Cli.Run;

/// <summary>Shows the user of a waiting candidate who leads at the moment.</summary>
internal static class StandbyNotice
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Campaigns, and reports once who leads in the meantime. The report never delays the victory.</summary>
    /// <param name="own">The candidate's own name. The candidate may already have won when it reads the leader.</param>
    public static async Task<Leadership> CampaignAsync(LeaderElection election, string own, CancellationToken cancellationToken)
    {
        using var campaign = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _ = SayWhoLeadsAsync(election, own, campaign.Token);
        try
        {
            return await election.CampaignAsync(cancellationToken);
        }
        finally
        {
            campaign.Cancel();
        }
    }

    private static async Task SayWhoLeadsAsync(LeaderElection election, string own, CancellationToken over)
    {
        LeaderInfo? leader = null;
        while (leader is null)
        {
            await Task.Delay(PollInterval, over);
            try
            {
                leader = await election.GetLeaderAsync(over);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                // The campaign has the same problem, and reports it.
            }
        }

        if (leader.CandidateId != own && !over.IsCancellationRequested)
            Console.Error.WriteLine(
                $"tenure: waiting: {OneLine.Of($"'{leader.CandidateId}' leads '{election.Name}' with token {leader.TokenNumber}")}");
    }
}
