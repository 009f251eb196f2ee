using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OpenTelemetry.Metrics;

namespace Tenure.Hosting.Tests.Production;

/// <summary>Runs the examples of docs/start/production.md unchanged, on a real PostgreSQL.</summary>
[Collection(nameof(TelemetryTests))]
public sealed partial class ProductionPageTests
{
    private static readonly ManualPage Page = new("docs/start/production.md");

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => Page.ShouldHaveItsCodeInThisFile();

    [SkippableFact]
    public async Task The_probes_pass_also_during_an_outage_of_the_database_which_fires_an_alert()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        WebApplicationBuilder builder = CreateBuilder(server.ConnectionString);
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .RunWhileLeader<OutboxRelay>("outbox")
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token));
        builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());

        var app = builder.Build();
        app.MapHealthChecks("/health");
        app.MapPrometheusScrapingEndpoint();   // at /metrics; keep it off your ingress
        await using (app)
        {
            await app.StartAsync();
            using HttpClient client = new() { BaseAddress = new(app.Urls.Single()) };
            string manifest = Page.Blocks("yaml").Single();
            string probe = ProbePath().Matches(manifest).Select(path => path.Value).Distinct().ShouldHaveSingleItem();
            await Eventually.IsTrueAsync("the probes pass", async token => await client.GetStringAsync(probe, token) == "Healthy");
            TimeSpan shutdown = app.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
            int.Parse(GracePeriod().Match(manifest).Value).ShouldBeGreaterThan((int)shutdown.TotalSeconds);

            await server.KillAsync();

            Dictionary<string, string> outage = await Eventually.HasAsync("the metrics show the outage", async token =>
                Alerts.Parse(await client.GetStringAsync("/metrics", token)) is var scrape && scrape.Any(IsOutage) ? scrape : null);
            (await client.GetStringAsync(probe)).ShouldBe("Degraded");
            // Which further problems the outage has caused by now depends on timing.
            await Alerts.ShouldBeAsync(
                [], outage.Where(IsOutage).ToDictionary(), TimeSpan.FromMinutes(12), "TenureHasAProblem outbox service_unreachable");
            await server.ServeAsync();
            await app.StopAsync();
        }

        static bool IsOutage(KeyValuePair<string, string> sample) =>
            sample.Value == "1" && sample.Key.Contains("\"outbox\"") && sample.Key.Contains("service_unreachable");
    }

    [SkippableFact]
    public async Task A_user_who_may_not_create_tables_runs_the_work_after_the_script()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        using TempFolder folder = new();
        await server.AskAsync("""CREATE ROLE app LOGIN; CREATE TABLE "Notes" ("Text" text PRIMARY KEY); GRANT INSERT ON "Notes" TO app""");
        Dictionary<string, string> psql = new() { ["PGHOST"] = "127.0.0.1", ["PGPORT"] = $"{server.Port}", ["PGUSER"] = "postgres" };
        (await Page.RunShellAsync(0, folder.FullName, psql)).ShouldSucceed();
        WebApplicationBuilder builder = CreateBuilder(server.ConnectionStringOf("app"));
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
        builder.Services.AddTenure<ShopContext>("shop").Configure(options => options.CreateTables = false);
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<OutboxRelay>("outbox")
            .AddAtomicJob<Reminders>("reminders", "@never", (job, token) => job.SendAsync(token));
        await using WebApplication app = builder.Build();

        await app.StartAsync();
        ScheduledJob reminders = app.Services.GetRequiredKeyedService<JobSet>("shop").GetJob("reminders");
        await Eventually.HasAsync("the job is stored", reminders.GetStatusAsync);
        await reminders.RunNowAsync();

        await Eventually.IsTrueAsync("both have written", async _ => await server.AskAsync("SELECT count(*) FROM \"Notes\"") is 2L);
        await app.StopAsync();
    }

    private static WebApplicationBuilder CreateBuilder(string connectionString)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder([$"--ConnectionStrings:Shop={connectionString}"]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    [GeneratedRegex(@"(?<=path: )[\w/]+")]
    private static partial Regex ProbePath();

    [GeneratedRegex(@"(?<=terminationGracePeriodSeconds: )\d+")]
    private static partial Regex GracePeriod();

    internal sealed class OutboxRelay(ShopContext db) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await db.WriteAsync($"relay {Guid.NewGuid()}", stoppingToken);
            await Task.Delay(Timeout.Infinite, stoppingToken);
        }
    }

    internal sealed class Reminders(ShopContext db)
    {
        public Task SendAsync(CancellationToken token) => db.WriteAsync("reminder", token);
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Note> Notes => Set<Note>();

        public Task WriteAsync(string text, CancellationToken token)
        {
            Notes.Add(new Note(text));
            return SaveChangesAsync(token);
        }

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Note>().HasKey(note => note.Text);
    }

    internal sealed record Note(string Text);
}
