namespace Tenure.Postgres.Tests;

/// <summary>Deployments beside the previous release. The long run has such deployments on every backend.</summary>
[Trait("Category", "All")]
public sealed class DeploymentTests(SharedPostgres shared) : IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task Each_tick_of_a_job_runs_once() => await RollingUpgrade.OfJobAsync(await PlaceAsync());

    [SkippableFact]
    public async Task Each_partition_has_one_owner() => await RollingUpgrade.OfGroupAsync(await PlaceAsync());

    [SkippableFact]
    public async Task A_group_follows_the_leaders() =>
        await KindChanges.FromLeaderToGroupAndBackAsync(await PlaceAsync());

    [SkippableFact]
    public async Task A_job_follows_the_group() =>
        await KindChanges.FromGroupToJobAndBackAsync(await PlaceAsync());

    private async Task<string[]> PlaceAsync() => ["--connection", (await shared.Server).ConnectionString];
}
