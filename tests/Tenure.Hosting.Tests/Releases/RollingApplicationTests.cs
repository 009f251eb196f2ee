using Microsoft.Extensions.Time.Testing;

namespace Tenure.Hosting.Tests;

/// <summary>Replicas of the previous release and of this version share an application of <c>AddTenure</c>.</summary>
[Trait("Category", "All")]
public sealed class RollingApplicationTests
{
    private const int Replicas = 3;

    private static readonly Lazy<Type> Previous = new(() => Released.Previous.Load(typeof(OfficeService)));

    public static TheoryData<string> Kinds => [.. ShopDatabase.Kinds];

    [SkippableTheory]
    [MemberData(nameof(Kinds))]
    public async Task An_upgrade_and_a_rollback_lose_no_tick_and_repeat_no_effect(string kind)
    {
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        await using OfficeDeployment office = new(database, "@every 1s", TimeProvider.System);
        for (int number = 0; number < Replicas; number++)
        {
            IHost old = await office.StartAsync($"old-{number}", Previous.Value);
            old.Services.GetService<JobSet>().ShouldBeNull("its types are those of the release");
        }

        await HasAllWorkAsync("old");

        await RollAsync("old", "new", typeof(OfficeService));
        await RollAsync("new", "rollback", Previous.Value);

        await office.ShouldHaveOneSeedAndRisingTokensAsync();
        foreach (string job in OfficeService.Jobs)
        {
            IEnumerable<DateTimeOffset> written = (await database.EffectsAsync(job)).Select(effect => effect.Tick!.Value).Order();

            // The plain job may repeat a run that a stop has interrupted.
            DateTimeOffset[] ticks = [.. job == "report" ? written.Distinct() : written];
            ticks.ShouldBe(ticks.Select((_, index) => ticks[0].AddSeconds(index)), job);
        }

        async Task RollAsync(string former, string next, Type version)
        {
            for (int number = 0; number < Replicas; number++)
            {
                await office.StartAsync($"{next}-{number}", version);
                await EachJobRunsAgainAsync(database);
                await office.StopAsync($"{former}-{number}");
            }

            await HasAllWorkAsync(next);
        }

        async Task HasAllWorkAsync(string generation)
        {
            await EachJobRunsAgainAsync(database);
            await office.LastingWorkRunsOnAsync(generation);
            await office.ReserveLeadsAsync();
        }
    }

    [SkippableTheory]
    [MemberData(nameof(Kinds))]
    public async Task A_rollback_keeps_more_failed_ticks_than_the_previous_release_can_list(string kind)
    {
        FakeTimeProvider clock = new(new DateTimeOffset(2026, 3, 1, 0, 30, 0, TimeSpan.Zero));
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        await using OfficeDeployment office = new(database, "@hourly", clock);
        await office.StartAsync("old", Previous.Value);
        await office.AllJobsAsync("old", "is active");
        await office.StopAsync("old");

        await RunOneTickAsync("new", typeof(OfficeService), afterHours: 130, effects: 1);
        await RunOneTickAsync("rollback", Previous.Value, afterHours: 1, effects: 2);
        IHost host = await office.StartAsync("newer", typeof(OfficeService));
        (await host.Services.GetRequiredService<JobSet>().GetJob("billing").RunFailedTicksAsync()).Ticks.ShouldBe(129);

        await Eventually.IsTrueAsync("all hours are billed", async _ => (await database.EffectsAsync("billing")).Count == 131);
        (await database.EffectsAsync("billing")).Select(effect => effect.Tick).ShouldBeUnique();

        async Task RunOneTickAsync(string replica, Type version, int afterHours, int effects)
        {
            clock.Advance(TimeSpan.FromHours(afterHours));
            await office.StartAsync(replica, version);
            await Eventually.IsTrueAsync("a tick has run", async _ => (await database.EffectsAsync("billing")).Count == effects);
            await office.StopAsync(replica);
        }
    }

    private static async Task EachJobRunsAgainAsync(ShopDatabase database)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        foreach (string job in OfficeService.Jobs)
        {
            await Eventually.IsTrueAsync(
                $"'{job}' has run a further tick", async _ => (await database.EffectsAsync(job)).Any(effect => effect.Tick > now));
        }
    }
}
