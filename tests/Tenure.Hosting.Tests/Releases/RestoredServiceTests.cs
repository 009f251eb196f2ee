namespace Tenure.Hosting.Tests;

/// <summary>A service continues in a database of another name, which the database's own tools have filled from a dump.</summary>
public sealed class RestoredServiceTests
{
    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData("postgres")]
    [InlineData("mysql")]
    [InlineData("oracle-mysql")]
    [InlineData("sqlite")]
    public Task A_service_continues_after_a_restore(string kind) => RestoreAsync(kind, isRunning: false);

    /// <summary>The dump has leases, which must expire first.</summary>
    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData("postgres")]
    [InlineData("mysql")]
    [InlineData("oracle-mysql")]
    [InlineData("sqlite")]
    public Task A_service_continues_in_a_dump_that_was_made_while_it_ran(string kind) => RestoreAsync(kind, isRunning: true);

    private static async Task RestoreAsync(string kind, bool isRunning)
    {
        await using ShopDatabase original = await ShopDatabase.StartAsync(kind);
        await using ShopReplica old = new("old", original, typeof(ShopService));
        await old.ChangeSchemaAsync(context => context.Database.EnsureCreatedAsync());
        await old.App.StartAsync();
        await original.HasAllWorkOfAsync(old.Name);
        long relayToken = await original.RelayTokenOfAsync(old.Name);
        TenantStart owner = (await original.StartsAsync())[^1];
        byte[] entry = [.. Enumerable.Range(0, 256).Select(value => (byte)value)];
        await original.AppendAsync(owner, entry);
        if (!isRunning) await old.App.StopAsync();

        // What a restore has created must survive a dump too. On PostgreSQL, the second one has the other format.
        await using ShopDatabase first = await original.CopyAsync("first_copy");
        await old.App.StopAsync();
        await using ShopDatabase restored = await first.CopyAsync("second_copy", isArchive: true);

        List<Invoice> billed = await restored.InvoicesAsync();
        await restored.ShouldBeFencedAsync();
        await Should.ThrowAsync<FenceRefusedException>(restored.AppendAsync(owner with { Token = owner.Token - 1 }, []));

        // The host would not start if a guard did not count as present.
        await using ShopReplica next = new("next", restored, typeof(ShopService));
        await next.App.StartAsync();
        await restored.HasAllWorkOfAsync(next.Name);
        await next.RunAgainAsync(billed[0].Tick);

        next.Steps.ShouldBeEmpty("their versions are in the dump");
        (await restored.RelayTokenOfAsync(next.Name)).ShouldBeGreaterThan(relayToken);
        await Should.ThrowAsync<FenceRefusedException>(restored.AppendAsync(owner, []));
        (await restored.ReadLogAsync(owner.Tenant)).ShouldHaveSingleItem().Content.ToArray().ShouldBe(entry);
        await restored.ShouldBeFencedAsync();
        DateTimeOffset[] ticks = [.. (await restored.InvoicesAsync()).Select(invoice => invoice.Tick).Order()];
        ticks.ShouldBe(ticks.Select((_, index) => billed[0].Tick.AddSeconds(index)));
    }
}
