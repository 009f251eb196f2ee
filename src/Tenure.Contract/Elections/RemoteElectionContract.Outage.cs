using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tenure.Contract;

// What a candidate that does not lead reports while the service is down.
public abstract partial class RemoteElectionContract
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_try_throws_if_the_service_does_not_respond()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        int closedPort;
        using (Relay gone = new(coordinator.Port)) closedPort = gone.Port;
        using LeaderElection candidate = coordinator.CreateCandidate(Election, new LeaderElectionOptions { CandidateId = "a" }, closedPort);

        (await Should.ThrowAsync<LeaderElectionException>(candidate.TryCampaignAsync().AsTask().WaitAsync(Deadline))).IsTransient
            .ShouldBeTrue();
    }

    [SkippableFact]
    public async Task A_standby_is_degraded_exactly_while_it_cannot_reach_the_service()
    {
        IRemoteCoordinator coordinator = await SharedAsync();
        await using Leadership leadership = await CampaignAsync(Candidate(coordinator, "a", EndlessLease));
        using Relay way = new(coordinator.Port);
        LeaderElectionOptions options = new() { CandidateId = "b", LeaseDuration = Lease, RetryDelay = Lease / 4 };
        using LeaderElection standby = coordinator.CreateCandidate(Election, options, way.Port);
        ServiceCollection services = new();
        services.AddLogging().AddKeyedSingleton<ILeaderElection>(Election, standby).AddHealthChecks().AddLeaderElection(Election);
        await using ServiceProvider provider = services.BuildServiceProvider();
        using CancellationTokenSource over = new();
        Task campaign = await QueueAsync(coordinator, standby, over.Token);
        await UntilAsync(
            "the standby has reached the backend",
            async () => way.Questions > 0 && await StatusAsync() == HealthStatus.Healthy);

        way.HoldAnswers();
        await UntilAsync("the standby is degraded", async () => await StatusAsync() == HealthStatus.Degraded);
        way.Break();
        await UntilAsync("the standby is healthy again", async () => await StatusAsync() == HealthStatus.Healthy);

        await over.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(campaign);

        async Task<HealthStatus> StatusAsync() => (await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;
    }
}
