namespace Tenure.Postgres.Tests;

[Trait("Category", "All")]
public sealed class NightlyJobTests(SharedPostgres shared) : PausedSampleSuite, IClassFixture<SharedPostgres>
{
    protected override string Sample => "NightlyJob";

    protected override bool NeedsProvisioning => false;

    protected override async Task<string[]> ArgumentsAsync() => ["--postgres", (await shared.Server).ConnectionString];

    /// <summary>The next leader has ended the paused transaction, so the late write does not even reach the fence.</summary>
    protected override async Task ShouldBeRefusedAsync(ChildProcess paused)
    {
        await paused.Output.WaitForAsync(line => line.Contains("by the end of the leadership", StringComparison.Ordinal), "the run's end");
        (await (await shared.Server).AskAsync("SELECT count(*) - count(DISTINCT text) FROM reports")).ShouldBe(0L);
    }
}
