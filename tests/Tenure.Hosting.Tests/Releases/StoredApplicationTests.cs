using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Office = Tenure.Hosting.Tests.OfficeService.Office;

namespace Tenure.Hosting.Tests;

/// <summary>This version continues in the database that a release's <c>AddTenure</c> has left.</summary>
/// <remarks>tools/release/keep-release.sh runs this test with TENURE_KEEP. Then the release fills the database.</remarks>
public sealed class StoredApplicationTests
{
    private const string Schedule = "@daily", Gateway = OfficeService.Gateway;

    /// <summary>The release ran on March 11 and 14, and was down between them.</summary>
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
            await File.WriteAllLinesAsync(facts, await FillAsync(office, database, release.Load(typeof(OfficeService))));
            await database.ExportAsync(dump);
            return;
        }

        await database.ImportAsync(dump);
        _clock.Advance(TimeSpan.FromDays(4));
        bool is1212 = release == Released.Version1212;
        if (!is1212) await CheckRecordsAsync(database);
        IHost host = await office.StartAsync("new", typeof(OfficeService));
        await office.LastingWorkRunsOnAsync("new");
        (await office.DescribeJobsAsync("new")).ShouldBe(await File.ReadAllLinesAsync(facts));
        await office.ReserveLeadsAsync();
        JobSet jobs = host.Services.GetRequiredService<JobSet>();

        // The tenants follow only if their records still say that the whole job holds them.
        if (!is1212) await jobs.GetJob("rent").ResumeAsync();
        await office.AllJobsAsync("new", "is active");

        _clock.Advance(TimeSpan.FromDays(1));
        await office.AllJobsAsync("new", "ran 03-15: Succeeded");
        await RunAgainAsync(jobs.GetJob("export"), March(11));
        await RunAgainAsync(jobs.GetJob("billing"), March(11));
        await RunAgainAsync(jobs.GetJob("rent", "north"), March(12));

        int[] caughtUp = is1212 ? [] : [12, 13], rerun = is1212 ? [12] : [];
        (await DaysAsync("billing")).ShouldBe([11, .. caughtUp, 14, 15]);
        (await DaysAsync("report")).ShouldBe([11, 14, 15]);
        (await DaysAsync("export")).ShouldBe([15, 11]);
        (await DaysAsync("rent:north")).ShouldBe([11, .. caughtUp, 14, 15, .. rerun]);
        (await DaysAsync("rent:south")).ShouldBe([11, .. caughtUp, 14, 15]);
        (await DaysAsync("cleanup")).ShouldBeEmpty("it is paused");
        (await jobs.GetJob("export").GetStatusAsync())!.FailedTicks.Order().ShouldBe([.. caughtUp.Select(March), March(14)]);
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

    /// <summary>Reads the records of the applications and of the reserves, before a new replica can write them anew.</summary>
    private static async Task CheckRecordsAsync(ShopDatabase database)
    {
        // No job's record shows who owns the name of a work.
        using IHost rival = Build("Production", services => services.AddTenure<Office>("rival").AddLeaderElection("relay"));
        (await RefusalAsync(rival)).ShouldContain("the name 'relay' belongs to the application 'office'");
        using IHost laptop = Build("Development", services => services.AddTenure<Office>("office").AddLeaderElection(Gateway));
        (await RefusalAsync(laptop)).ShouldContain("its records belong to Production");

        (await database.ReadRecordAsync(Gateway, "tenure-reserve")).ShouldBe("open");

        IHost Build(string environment, Action<IServiceCollection> add)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
            add(builder.Services.AddDbContext<Office>(database.For(environment)));
            return builder.Build();
        }

        static async Task<string> RefusalAsync(IHost host) =>
            (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message;
    }

    /// <summary>Returns what the release itself reads about its jobs.</summary>
    private async Task<string[]> FillAsync(OfficeDeployment office, ShopDatabase database, Type release)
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
        await office.ReserveLeadsAsync();
        await office.PauseAsync(Replica, "rent");
        foreach (string job in (string[])["rent:north", "rent:south"])
        {
            await Eventually.IsTrueAsync($"'{job}' has a copy of the whole job's pause", async _ =>
                (await database.ReadRecordAsync(job, "schedule")).Contains("\"isHeld\":true", StringComparison.Ordinal));
        }

        string[] facts = await office.DescribeJobsAsync(Replica);
        await office.StopAsync(Replica);
        return facts;
    }
}
