using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>Elections on PostgreSQL while the thread pool is starved.</summary>
[CollectionDefinition(nameof(PostgresThreadPoolTests), DisableParallelization = true)]
[Collection(nameof(PostgresThreadPoolTests))]
[Trait("Category", "All")]
public sealed class PostgresThreadPoolTests(SharedPostgres shared) : ThreadPoolContract, IClassFixture<SharedPostgres>
{
    protected override async Task<ICoordinator> CoordinatorAsync() => new PostgresCoordinator(await shared.Server);
}
