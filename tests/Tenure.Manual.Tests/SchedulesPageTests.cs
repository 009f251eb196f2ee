using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests;

/// <summary>Runs jobs of <c>RunOnSchedule</c>, among them the example of docs/reference/jobs.md, on a real PostgreSQL.</summary>
public sealed class SchedulesPageTests
{
    [SkippableFact]
    public async Task A_week_passes_in_a_test_and_leaves_seven_reports()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        WebApplicationBuilder builder = Builder();
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2027-01-01T12:00:00Z"));
        builder.Services.AddSingleton<TimeProvider>(clock).UseInMemoryElections();
        await using WebApplication app = await BuildReportAsync(builder, server.ConnectionString);

        await app.StartAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(7), clock.Advance);

        JobStatus? status = await app.Services.GetRequiredService<ScheduledJob>().GetStatusAsync();
        Assert.Equal(7, status!.Runs.Count(run => run.Result == RunResult.Succeeded));
        (await server.AskAsync("""SELECT count(*) FROM "Reports" WHERE ("Time" AT TIME ZONE 'UTC')::time = '01:30'""")).ShouldBe(7L);
        await app.StopAsync();
    }

    [SkippableFact]
    public async Task The_endpoints_pause_run_and_resume_the_job()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        WebApplicationBuilder builder = Builder();
        // No planned tick may fall into the test.
        builder.Services.AddSingleton<TimeProvider>(new FakeTimeProvider());
        await using WebApplication app = await BuildReportAsync(builder, server.ConnectionString);
        RouteGroupBuilder admin = app.MapGroup("/admin/report");   // add RequireAuthorization
        admin.MapGet("/", (ScheduledJob job) => job.GetStatusAsync());
        admin.MapPost("/run", (ScheduledJob job) => job.RunNowAsync());
        admin.MapPost("/pause", (ScheduledJob job) => job.PauseAsync());
        admin.MapPost("/resume", (ScheduledJob job) => job.ResumeAsync());
        await app.StartAsync();
        using HttpClient client = app.GetTestClient();
        await ShowsAsync("Europe/Berlin");

        foreach ((string action, string shown) in new[]
            { ("pause", "\"isPaused\":true"), ("run", "\"result\":\"Succeeded\""), ("resume", "\"isPaused\":false") })
        {
            (await client.PostAsync($"/admin/report/{action}", null)).EnsureSuccessStatusCode();
            await ShowsAsync(shown);
        }

        (await server.AskAsync("""SELECT count(*) FROM "Reports" """)).ShouldBe(1L);
        await app.StopAsync();

        Task ShowsAsync(string text) => Eventually.IsTrueAsync(
            text, async token => (await client.GetStringAsync("/admin/report", token)).Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lambda_runs_on_the_configured_schedule()
    {
        const string connectionString = "not read, because the election is in memory";
        WebApplicationBuilder builder = Builder();
        FakeTimeProvider clock = new();
        Uploads uploads = new();
        const string json = """{ "Cleanup": { "Expression": "@every 6h", "Missed": "None", "Attempts": 2, "RetryDelay": "00:01:00" } }""";
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        builder.Services.AddSingleton(uploads).AddSingleton<TimeProvider>(clock).UseInMemoryElections();
        builder.Services.AddLeaderElection("cleanup")
            .UsePostgres(connectionString)
            .RunOnSchedule(builder.Configuration.GetSection("Cleanup"), async (services, tick, leadership, lost) =>
            {
                await services.GetRequiredService<Uploads>().DeleteOlderThanAsync(tick.Time.AddDays(-30), lost);
            });
        await using WebApplication app = builder.Build();
        await app.StartAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(1), clock.Advance);

        uploads.Limits.Select(limit => limit.Hour).ShouldBe([6, 12, 18, 0]);
        await app.StopAsync();
    }

    private static WebApplicationBuilder Builder()
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        return builder;
    }

    private static async Task<WebApplication> BuildReportAsync(WebApplicationBuilder builder, string connectionString)
    {
        builder.Services.AddDbContext<ReportContext>(options => options.UseNpgsql(connectionString));
        builder.Services.AddLeaderElection("nightly-report")
            .UsePostgres(connectionString)
            .FenceDbContext<ReportContext>()
            .RunOnSchedule<NightlyReport>("30 2 * * *", job =>
            {
                job.TimeZone = "Europe/Berlin";
                job.Attempts = 3;
            });
        builder.Services.AddHealthChecks().AddLeaderElection("nightly-report");
        WebApplication app = builder.Build();
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ReportContext db = scope.ServiceProvider.GetRequiredService<ReportContext>();
        await db.Database.EnsureCreatedAsync();
        await db.Database.CreateFenceAsync("nightly-report");
        return app;
    }

    internal sealed class NightlyReport(ReportContext db) : IScheduledWork
    {
        public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) =>
            await db.Database.ExecuteOnceAsync(tick, async token =>
            {
                int sales = await db.Sales.CountAsync(sale => sale.Time < tick.Time, token);
                db.Reports.Add(new Report { Time = tick.Time, Sales = sales });   // saved and committed once for this tick
            }, lost);
    }

    internal sealed class ReportContext(DbContextOptions<ReportContext> options) : DbContext(options)
    {
        public DbSet<Sale> Sales => Set<Sale>();

        public DbSet<Report> Reports => Set<Report>();
    }

    internal sealed class Sale
    {
        public long Id { get; set; }

        public DateTimeOffset Time { get; set; }
    }

    internal sealed class Report
    {
        public long Id { get; set; }

        public DateTimeOffset Time { get; set; }

        public int Sales { get; set; }
    }

    /// <summary>A stand-in for a service of the application.</summary>
    private sealed class Uploads
    {
        public List<DateTimeOffset> Limits { get; } = [];

        public Task DeleteOlderThanAsync(DateTimeOffset limit, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Limits.Add(limit);
            return Task.CompletedTask;
        }
    }
}
