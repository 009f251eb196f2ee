using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Manual.Tests;

/// <summary>Follows docs/library/restore.md on SQLite, and runs the repair of docs/reference/jobs.md.</summary>
public sealed class RestorePageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string ConnectionString => $"Data Source={_folder["shop.db"]};Pooling=False";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => new ManualPage("docs/library/restore.md").ShouldHaveItsCodeInThisFile();

    [Theory]
    [InlineData("shop.db*", 1)]
    [InlineData("shop.*", 0)]
    public async Task A_deleted_database_has_lost_ticks_unless_its_elections_are_deleted_too(string deleted, int problems)
    {
        await RunOnceAndDeleteAsync(deleted);

        using IHost app = await StartAsync();

        (await PlanAsync(app)).Steps.Count(step => step.Problem == "effects_lost").ShouldBe(problems);
        if (problems > 0)
        {
            ScheduledJob job = app.Services.GetRequiredService<ScheduledJob>();
            await Eventually.IsTrueAsync("a tick is lost", async token => await job.GetStatusAsync(token) is { LostTicks: [_] });
            await job.DismissFailuresAsync();
        }

        (await PlanAsync(app)).Steps.ShouldBeEmpty();
        await app.StopAsync();
    }

    [Fact]
    public async Task The_command_names_a_new_database_and_its_advice_dismisses_the_lost_tick()
    {
        await RunOnceAndDeleteAsync("shop.db*");
        using IHost app = await StartAsync();
        ScheduledJob job = app.Services.GetRequiredService<ScheduledJob>();
        await Eventually.IsTrueAsync("a tick is lost", async token => await job.GetStatusAsync(token) is { LostTicks: [_] });
        string[] repair = ["repair", "--backend", "sqlite", "--connection", $"Data Source={_folder["shop.tenure.db"]}"];

        CommandOutput refused = await TenureCommand.RunAsync([.. repair, "--fence-connection", ConnectionString]);

        refused.ErrorText.ShouldContain("shop.db'; if you have created it anew, pass --no-fence");
        (await TenureCommand.RunAsync([.. repair, "--no-fence", "--dismiss-lost", "--apply"])).ShouldSucceed();
        (await job.GetStatusAsync())!.LostTicks.ShouldBeEmpty();
        await app.StopAsync();
    }

    [Fact]
    public async Task A_repair_in_code_lets_a_job_run_after_its_elections_were_replaced()
    {
        await RunOnceAndDeleteAsync("shop.tenure.db*");
        await using (SqliteConnection database = new(ConnectionString))
        {
            // As after a backend with higher tokens. New elections on SQLite would pass the former ones by themselves.
            await database.OpenAsync();
            await new SqlFence("notes").RaiseAsync(database, FencingToken.Parse("notes#900000000000000@former"));
        }

        using IHost app = await StartAsync();
        await Eventually.IsTrueAsync("the fence is ahead", async _ => (await PlanAsync(app)).Steps.Count > 0);

        RepairPlan plan = await app.Services.GetRequiredService<TenureRepair>().PlanAsync();
        foreach (RepairStep step in plan.Steps) Console.WriteLine(step);
        await plan.ApplyAsync();

        await RunAsync(app);
        await app.StopAsync();
    }

    [Fact]
    public void The_check_of_the_clock_can_be_turned_off()
    {
        HostApplicationBuilder builder = CreateBuilder();
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.Configure(options => options.CheckClock = false));
        using IHost app = builder.Build();

        app.Services.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("shop").CheckClock.ShouldBeFalse();
    }

    private static Task<RepairPlan> PlanAsync(IHost app) => app.Services.GetRequiredService<TenureRepair>().PlanAsync();

    private static async Task RunAsync(IHost app)
    {
        ScheduledJob job = app.Services.GetRequiredService<ScheduledJob>();
        await job.RunNowAsync();
        await Eventually.IsTrueAsync(
            "the job has run", async token => await job.GetStatusAsync(token) is { Runs: [{ Result: RunResult.Succeeded }, ..] });
    }

    private async Task RunOnceAndDeleteAsync(string files)
    {
        using (IHost app = await StartAsync())
        {
            await RunAsync(app);
            await app.StopAsync();
        }

        foreach (string file in Directory.GetFiles(_folder.FullName, files)) File.Delete(file);
    }

    private HostApplicationBuilder CreateBuilder()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite(ConnectionString));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddAtomicJob<ShopContext>("notes", "@never", (db, token) =>
            {
                db.Notes.Add(new Note(0));
                return db.SaveChangesAsync(token);
            });
        return builder;
    }

    private async Task<IHost> StartAsync()
    {
        IHost app = CreateBuilder().Build();
        await app.StartAsync();
        return app;
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Note> Notes => Set<Note>();
    }

    private sealed record Note(long Id);
}
