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
    public Task An_upgrade_and_a_rollback_lose_no_tick_and_repeat_no_effect(string kind) => UpgradeAndRollBackAsync(kind, Previous.Value);

    [SkippableFact]
    public Task A_move_from_the_removed_calls_and_a_rollback_lose_no_tick_and_repeat_no_effect() =>
        UpgradeAndRollBackAsync("postgres", Previous.Value.Assembly.GetType("Tenure.Hosting.Tests.OlderOfficeService")!);

    [SkippableTheory]
    [MemberData(nameof(Kinds))]
    public async Task Ticks_that_the_release_has_listed_as_skipped_do_not_run(string kind)
    {
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2026-03-10T00:00:01Z"));
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        await using OfficeDeployment office = new(database, "@daily", clock);
        await office.StartAsync("old", Previous.Value);
        await office.AllJobsAsync("old", "is active");
        await NextDayAsync("old");
        await office.StopAsync("old");
        clock.Advance(TimeSpan.FromDays(3));
        await office.StartAsync("old", Previous.Value);
        await office.AllJobsAsync("old", "ran 03-14");
        await office.AllJobsAsync("old", "skipped 03-12 to 03-13: Missed");

        await office.StartAsync("new", typeof(OfficeService));
        await NextDayAsync("new");
        await office.StopAsync("old");
        await NextDayAsync("new");
        await office.AllJobsAsync("new", "skipped 03-12 to 03-13: Missed");
        await office.StartAsync("rollback", Previous.Value);
        await office.StopAsync("new");
        await NextDayAsync("rollback");

        foreach (string job in OfficeService.Jobs)
            (await database.EffectsAsync(job)).Select(effect => effect.Tick!.Value.Day).ShouldBe([11, 14, 15, 16, 17], job);

        Task NextDayAsync(string observer)
        {
            clock.Advance(TimeSpan.FromDays(1));
            return office.AllJobsAsync(observer, $"ran {clock.GetUtcNow():MM-dd}: Succeeded");
        }
    }

    private static async Task UpgradeAndRollBackAsync(string kind, Type release)
    {
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        await using OfficeDeployment office = new(database, "@every 1s", TimeProvider.System);
        for (int number = 0; number < Replicas; number++)
        {
            IHost old = await office.StartAsync($"old-{number}", release);
            old.Services.GetService<JobSet>().ShouldBeNull("its types are those of the release");
        }

        await HasAllWorkAsync("old");

        await RollAsync("old", "new", typeof(OfficeService));
        await RollAsync("new", "rollback", release);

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
