namespace Tenure.Drills.Tests;

[Trait("Category", "Long")]
public sealed class CopyDrills
{
    [SkippableFact]
    public async Task Staging_on_a_copy_of_the_database_sends_no_request_to_production()
    {
        await using Site production = await Site.CreateAsync(), staging = await Site.CreateAsync();
        await production.StartReplicasAsync();
        await production.ShouldWorkOnAsync(production.Primary);
        long orders = await production.Primary.CountAsync("purchase");

        // These are the steps of "Copying a database" in docs/reference/groups.md.
        await staging.Primary.RestoreAsync(await production.Primary.BackUpAsync());
        await staging.UntilAsync(
            "the copied leases have expired", async () => await staging.Primary.CountAsync("tenure_election WHERE expires > now()") == 0);
        // Replicas would soon replace the copied owners, so the gateway starts alone.
        Replica gateway = await staging.StartReplicaAsync("gateway", staging.Settings with { IsGateway = true });

        await staging.UntilAsync("the gateway reports the copy", async () =>
        {
            (await gateway.OrderAsync("acme")).ShouldBeNull();
            return gateway.Log.Contains("database_copied", StringComparison.Ordinal);
        });
        await staging.StartReplicasAsync("staging");
        await staging.ShouldWorkOnAsync(staging.Primary);
        (await production.Primary.CountAsync("purchase")).ShouldBe(orders);
        await production.ShouldWorkOnAsync(production.Primary);
        await staging.ShouldExplainAsync("database_copied");
    }
}
