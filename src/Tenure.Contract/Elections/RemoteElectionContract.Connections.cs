using System.Collections.Concurrent;
using System.Diagnostics;

namespace Tenure.Contract;

// What a process meets in production: slow connects, many elections, tracing, and a service that restarts.
public abstract partial class RemoteElectionContract
{
    /// <summary>How many elections one process must be able to lead at the same time.</summary>
    protected virtual int ManyElections => 100;

    /// <summary>The names of the activity sources of the client libraries that a backend may use.</summary>
    protected virtual IReadOnlyList<string> ClientActivitySources => ["System.Net.Http", "Grpc.Net.Client", "Npgsql"];

    [SkippableFact]
    public async Task A_service_that_is_slow_to_connect_and_fast_to_respond_holds_an_election()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port) { ConnectDelay = TimeSpan.FromSeconds(2.5) };
        LeaderElection candidate = Candidate(coordinator, "a", way, TimeSpan.FromSeconds(20));

        await using Leadership leadership = await CampaignAsync(candidate);
        await RenewedAsync(leadership);

        (await candidate.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
    }

    [SkippableFact]
    public async Task One_process_leads_many_elections_and_renews_all_of_them()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        List<Leadership> leaderships = [];
        for (int number = 0; number < ManyElections; number++)
        {
            LeaderElectionOptions options = new() { CandidateId = "a", LeaseDuration = Deadline, RenewInterval = TimeSpan.FromSeconds(7) };
            leaderships.Add(await CampaignAsync(Enlist(coordinator.CreateCandidate($"{Election}-{number}", options, TimeProvider.System))));
        }

        await Task.WhenAll(leaderships.Select(RenewedAsync));

        foreach (Leadership leadership in leaderships) await leadership.DisposeAsync();
    }

    [SkippableFact]
    public async Task Renewals_start_no_traces()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        using Relay way = new(coordinator.Port);
        await using Leadership leadership = await CampaignAsync(SteadyCandidate(coordinator, "a", way));
        ConcurrentQueue<Activity> spans = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => ClientActivitySources.Contains(source.Name),
            // As OpenTelemetry does by default: a root is recorded, and a child follows its parent.
            Sample = (ref options) => options.Parent == default || options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);

        await RenewedAsync(leadership);
        await RenewedAsync(leadership);

        // Other tests of this process make requests too. The span of a gRPC call names no port, but its child does.
        spans.Where(span => span.TagObjects.Any(tag => $"{tag.Value}" == $"{way.Port}")).Select(span => span.DisplayName).ShouldBeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task After_a_restart_of_the_service_the_former_leader_does_not_wait_for_its_own_lease()
    {
        await using IRemoteCoordinator coordinator = await StartAsync();
        LeaderElection candidate = Candidate(coordinator, "a", EndlessLease);
        Leadership former = await CampaignAsync(candidate);
        await coordinator.PauseAsync();
        await former.DisposeAsync(); // The service is killed before it reads the release.

        await coordinator.RestartAsync();

        await using Leadership next = await CampaignAsync(candidate).WaitAsync(Deadline * 0.75);
        next.Token.ShouldBeGreaterThan(former.Token);
    }
}
