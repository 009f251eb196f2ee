using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>
/// The contract through a pooler in transaction mode, which lets nobody hear anything, whether candidates know that or
/// not.
/// </summary>
[Trait("Category", "All")]
public sealed class PooledElectionTests(PooledElectionTests.SharedPooler shared)
    : PreferenceContract, IClassFixture<PooledElectionTests.SharedPooler>
{
    /// <summary>The same client loses more leaderships in <see cref="PostgresElectionTests"/>.</summary>
    protected override int Losses => TestRun.Choose(10, 100);

    protected override async Task<ICoordinator> CoordinatorAsync()
    {
        (PostgresServer server, Pooler pooler) = await shared.Started;
        return new PostgresCoordinator(server, postgres =>
            (postgres.ConnectionString, postgres.PollInterval) = (pooler.ConnectionString, TimeSpan.FromMilliseconds(200)));
    }

    /// <summary>One pooler for all tests, started by the first.</summary>
    public sealed class SharedPooler : IAsyncLifetime
    {
        private readonly Lazy<Task<(PostgresServer Server, Pooler Pooler)>> _started = new(async () =>
        {
            PostgresServer server = await PostgresServer.StartAsync();
            return (server, await Pooler.StartAsync(server));
        });

        public Task<(PostgresServer Server, Pooler Pooler)> Started => _started.Value;

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync()
        {
            if (_started is not { IsValueCreated: true, Value.IsCompletedSuccessfully: true }) return;
            (PostgresServer server, Pooler pooler) = await _started.Value;
            await pooler.DisposeAsync();
            await server.DisposeAsync();
        }
    }
}
