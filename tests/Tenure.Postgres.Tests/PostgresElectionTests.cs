using Tenure.Contract;
using Tenure.Testing.Elections;

namespace Tenure.Postgres.Tests;

/// <summary>The contract of elections, kept by Debian's PostgreSQL.</summary>
public sealed class PostgresElectionTests(SharedPostgres shared) : RemoteElectionContract, IClassFixture<SharedPostgres>
{
    protected override int Losses => TestRun.Choose(50, base.Losses);

    /// <summary>What is not announced is never known; and a hundred connections at once may take their time.</summary>
    protected override async Task<IRemoteCoordinator> SharedAsync() => new PostgresCoordinator(await shared.Server, postgres =>
        (postgres.PollInterval, postgres.AttemptTimeout) = (TimeSpan.FromMinutes(10), TimeSpan.FromSeconds(10)));

    protected override async Task<IRemoteCoordinator> StartAsync() => new PostgresCoordinator(await PostgresServer.StartAsync());

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_a_third_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(new PostgresCoordinator(await shared.Server), isSlowFromStart);
}
