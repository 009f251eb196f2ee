using Microsoft.Extensions.Time.Testing;

namespace Tenure.Hosting.Tests;

/// <summary>This version continues in the database that a release's <c>AddTenure</c> has left.</summary>
/// <remarks>tools/release/keep-release.sh runs this test with TENURE_KEEP. Then the release fills the database.</remarks>
public sealed class StoredApplicationTests
{
    private const string Schedule = "@daily";

    /// <summary>The release ran the ticks of March 11 and 14, and was down between them.</summary>
    private readonly FakeTimeProvider _clock = new(March(10).AddSeconds(1));

    public static IEnumerable<object[]> Databases =>
        from commit in (IEnumerable<string>)(Released.Keeping is { } kept ? [kept] : Released.With("application"))
        from kind in ShopDatabase.Kinds
        select new[] { commit, kind };

    [SkippableTheory]
    [MemberData(nameof(Databases))]
    public async Task All_that_an_application_stored_is_read_and_continued(string commit, string kind)
    {
        Released release = new(commit);
        string dump = release[$"application/{kind}.sql"], facts = release[$"application/{kind}.jobs.txt"];
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        await using OfficeDeployment office = new(database, Schedule, _clock);
        if (Released.Keeping is not null)
        {
            await File.WriteAllLinesAsync(facts, await FillAsync(office, release.Load(typeof(OfficeService))));
            await database.ExportAsync(dump);
            return;
        }

        await database.ImportAsync(dump);
        _clock.Advance(TimeSpan.FromDays(4));
        IHost host = await office.StartAsync("new", typeof(OfficeService));
        await office.LastingWorkRunsOnAsync("new");
        (await office.DescribeJobsAsync("new")).ShouldBe(await File.ReadAllLinesAsync(facts));

        _clock.Advance(TimeSpan.FromDays(1));
        await office.AllJobsAsync("new", "ran 03-15: Succeeded");
        JobSet jobs = host.Services.GetRequiredService<JobSet>();
        await RunAgainAsync(jobs.GetJob("export"), March(11));
        await RunAgainAsync(jobs.GetJob("billing"), March(11));
        await RunAgainAsync(jobs.GetJob("rent", "north"), March(12));

        (await DaysAsync("billing")).ShouldBe([11, 14, 15]);
        (await DaysAsync("report")).ShouldBe([11, 14, 15]);
        (await DaysAsync("export")).ShouldBe([15, 11]);
        (await DaysAsync("rent:north")).ShouldBe([11, 14, 15, 12]);
        (await DaysAsync("rent:south")).ShouldBe([11, 14, 15]);
        (await DaysAsync("cleanup")).ShouldBeEmpty("it is paused");
        (await jobs.GetJob("export").GetStatusAsync())!.FailedTicks.ShouldBe([March(14)]);
        await office.ShouldHaveOneSeedAndRisingTokensAsync();

        async Task<IEnumerable<int>> DaysAsync(string job) => (await database.EffectsAsync(job)).Select(effect => effect.Tick!.Value.Day);
    }

    private static DateTimeOffset March(int day) => new(2026, 3, day, 0, 0, 0, TimeSpan.Zero);

    private static async Task RunAgainAsync(ScheduledJob job, DateTimeOffset tick)
    {
        await job.RunAgainAsync(tick);
        await Eventually.IsTrueAsync($"'{job.Name}' has run the tick again", async token => (await job.GetStatusAsync(token))!.Runs
            .Any(run => run.Tick.Time == tick && run is { CandidateId: "new", Result: RunResult.Succeeded }));
    }

    /// <summary>Returns what the release itself reads about its jobs.</summary>
    private async Task<string[]> FillAsync(OfficeDeployment office, Type release)
    {
        const string Replica = OfficeService.Faulty;
        await office.StartAsync(Replica, release);
        await office.AllJobsAsync(Replica, "is active");
        await Eventually.IsTrueAsync(
            "the last job is listed", async _ => (await office.DescribeJobsAsync(Replica)).Contains("cleanup is active"));
        await office.PauseAsync(Replica, "cleanup");
        _clock.Advance(TimeSpan.FromDays(1));
        await office.AllJobsAsync(Replica, "ran 03-11");
        await office.LastingWorkRunsOnAsync(Replica);
        await office.StopAsync(Replica);

        _clock.Advance(TimeSpan.FromDays(3));
        await office.StartAsync(Replica, release);
        await office.AllJobsAsync(Replica, "ran 03-14");
        await office.LastingWorkRunsOnAsync(Replica);
        string[] facts = await office.DescribeJobsAsync(Replica);
        await office.StopAsync(Replica);
        return facts;
    }
}
