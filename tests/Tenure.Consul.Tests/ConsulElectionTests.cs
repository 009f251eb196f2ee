using Tenure.Contract;
using Tenure.Testing.Elections;

namespace Tenure.Consul.Tests;

/// <summary>The contract of elections, kept by Debian's Consul.</summary>
public sealed class ConsulElectionTests(SharedConsul shared) : RemoteElectionContract, IClassFixture<SharedConsul>
{
    protected override int Losses => TestRun.Choose(30, base.Losses);

    /// <summary>
    /// Consul tells all who wait that the lock is free, and each asks what has become of it, and then waits with one
    /// more question.
    /// </summary>
    protected override double QuestionsPerWaiting => 3;

    /// <summary>Consul keeps a session for up to twice its time.</summary>
    protected override TimeSpan MaxTakeoverTime(TimeSpan lease) => base.MaxTakeoverTime(lease) + lease;

    protected override async Task<IRemoteCoordinator> SharedAsync() => new ConsulCoordinator(await shared.Server);

    protected override async Task<IRemoteCoordinator> StartAsync() => new ConsulCoordinator(await ConsulServer.StartAsync());

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_a_third_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(await SharedAsync(), isSlowFromStart);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_if_one_server_of_three_falls_silent() =>
        await SlowBackend.SurvivesSilentServerAsync((await SharedAsync()).Port, (election, servers) =>
            LeaderElection.CreateConsul(election, new() { Addresses = { servers[0], servers[1], servers[2] } }));
}
