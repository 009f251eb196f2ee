using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>The same where nothing can be heard, as behind a pooler in transaction mode: whoever waits looks now and then.</summary>
[Trait("Category", "All")]
public sealed class UnheardElectionTests(SharedPostgres shared) : PreferenceContract, IClassFixture<SharedPostgres>
{
    /// <summary>The same client loses more leaderships in <see cref="PostgresElectionTests"/>.</summary>
    protected override int Losses => TestRun.Choose(10, 100);

    protected override async Task<ICoordinator> CoordinatorAsync() => new PostgresCoordinator(await shared.Server, postgres =>
    {
        postgres.Listen = false;
        postgres.PollInterval = TimeSpan.FromMilliseconds(200);
    });
}
