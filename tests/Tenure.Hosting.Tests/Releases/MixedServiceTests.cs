namespace Tenure.Hosting.Tests;

/// <summary>Replicas of the previous release and of this version share jobs, tenants and guarded tables.</summary>
[Trait("Category", "All")]
public sealed class MixedServiceTests
{
    private static readonly Lazy<Type> Previous = new(() => Released.Previous.Load(typeof(ShopService)));

    public static TheoryData<string> Kinds => [.. ShopDatabase.Kinds];

    [SkippableTheory]
    [MemberData(nameof(Kinds))]
    public async Task Each_tick_has_one_effect_and_no_step_repeats_through_an_upgrade_new_guards_and_a_rollback(string kind)
    {
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        await using ShopReplica old = new("old", database, Previous.Value);
        await using ShopReplica upgraded = new("new", database, typeof(ShopService));
        await using ShopReplica rollback = new("rollback", database, Previous.Value);
        old.App.Services.GetService<JobSet>().ShouldBeNull("its types are those of the release");
        await old.ChangeSchemaAsync(context => context.Database.EnsureCreatedAsync());
        await old.App.StartAsync();
        await database.HasAllWorkOfAsync("old");

        await ReplaceAsync(database, old, upgraded);
        await database.RelayTokenOfAsync("new");
        await upgraded.ChangeSchemaAsync(context => context.Database.CreateGuardsAsync());
        await ReplaceAsync(database, upgraded, rollback);

        upgraded.Steps.Concat(rollback.Steps).ShouldBeEmpty();
        DateTimeOffset[] ticks = [.. (await database.InvoicesAsync()).Select(invoice => invoice.Tick).Order()];
        ticks.ShouldBe(ticks.Select((_, index) => ticks[0].AddSeconds(index)));
    }

    private static async Task ReplaceAsync(ShopDatabase database, ShopReplica former, ShopReplica next)
    {
        Invoice billed = (await database.InvoicesAsync())[^1];
        await next.App.StartAsync();
        int before = (await database.InvoicesAsync()).Count;
        await Eventually.IsTrueAsync(
            "both have competed for some ticks", async _ => (await database.InvoicesAsync()).Count >= before + 3);

        await former.App.StopAsync();

        await database.HasAllWorkOfAsync(next.Name);
        await next.RunAgainAsync(billed.Tick);
        await database.ShouldBeFencedAsync();
    }
}
