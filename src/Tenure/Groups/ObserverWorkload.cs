namespace Tenure.Groups;

/// <summary>Follows a group without joining it. An observer owns nothing, so no error stops its host. It keeps the last snapshot.</summary>
internal sealed class ObserverWorkload : GroupWorkload
{
    public override bool Leads => false;

    public override async Task RunAsync(HostedElection hosted, CancellationToken stopping)
    {
        LeaderElection election = hosted.Election;
        GroupJournal journal = new(election, hosted.GetService<PartitionGroup>());
        Backoff backoff = new(election.Options.RetryDelay, election.Runtime);
        while (true)
        {
            try
            {
                await foreach (GroupSnapshot _ in journal.Group.ObserveAsync(stopping)) journal.Reached();
            }
            catch (LeaderElectionException exception)
            {
                journal.RequestFailed(exception);
            }

            await backoff.PauseAsync(stopping);
        }
    }
}
