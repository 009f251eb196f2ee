namespace Tenure.Postgres.Tests;

[Trait("Category", "All")]
public sealed class NightlyJobTests(SharedPostgres shared) : PausedSampleSuite, IClassFixture<SharedPostgres>
{
    protected override string Sample => "NightlyJob";

    protected override bool NeedsProvisioning => false;

    protected override async Task<string[]> ArgumentsAsync() => ["--postgres", (await shared.Server).ConnectionString];
}
