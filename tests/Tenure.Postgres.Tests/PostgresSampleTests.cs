namespace Tenure.Postgres.Tests;

[Trait("Category", "All")]
public sealed class PostgresSampleTests(SharedPostgres shared) : SampleSuite, IClassFixture<SharedPostgres>
{
    protected override string Sample => "PostgresWorker";

    protected override async Task<string[]> ArgumentsAsync() => ["--postgres", (await shared.Server).ConnectionString];
}
