namespace Tenure;

/// <summary>Campaigns as long as the host runs, and runs all works together during each leadership. There may be none.</summary>
internal sealed class LeaderWorkload(IReadOnlyList<LeaderWork> works) : IWorkload
{
    public IReadOnlyList<LeaderWork> Works => works;

    public string Description => "a leader";

    public IEnumerable<string> StartupProblems(HostedElection hosted) =>
        Works.Select(work => work.Problem?.Invoke(hosted)).OfType<string>();

    public async Task ObserveAsync(HostedElection hosted, CancellationToken over)
    {
        // An election without work may be a lock, which is vacant most of the time.
        LeaderElection election = hosted.Election;
        if (Works.Count > 0) election.Monitor.StartObserving();
        await election.Runtime.WaitForCancellationAsync(election.Monitor.Observed, over);
        election.Health.ExpectsLeader |= election.Monitor.Observed.IsCancellationRequested;
        await election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, over);
    }

    public Task RunAsync(HostedElection hosted, CancellationToken stopping)
    {
        LeaderElection election = hosted.Election;
        if (hosted.Registration.ObservesOnly)
        {
            election.Health.ExpectsLeader = Works.Count > 0;
            election.Monitor.StartObserving();
            return election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, stopping);
        }

        if (hosted.OnlyToken is not null) SingleLeadership.StopHost(hosted);
        bool hasWork = election.Reserves.IsWorker = Works.Any(work => !work.OnlyServesRequests);
        if (Works.Any(work => work is HostedServiceWork)) election.Reserves.Id ??= election.Runtime.NewGuid().ToString("N");
        ReserveCampaign? reserve = hasWork ? null : new(election, servesRequests: Works.Count > 0, hosted.Registration.LeadsWithoutWork);
        return CampaignLoop.RunAsync(hosted, LeadAsync, stopping, reserve);

        Task LeadAsync(Leadership leadership)
        {
            if (hosted.Registration.StopsHostOnLoss) SingleLeadership.Begin(hosted, leadership, stopping);
            return Works.Count > 0
                ? new LeadershipRun(hosted, leadership, Works, stopping).RunAsync()
                : election.Runtime.WaitForCancellationAsync(leadership.Lost, stopping);
        }
    }
}
