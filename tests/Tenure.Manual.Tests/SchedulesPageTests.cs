using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests;

/// <summary>Runs the examples of docs/library/schedules.md unchanged, on SQLite.</summary>
public sealed class SchedulesPageTests : IDisposable
{
    private static readonly ManualPage Page = new("docs/library/schedules.md");

    private readonly TempFolder _folder = new();
    private readonly WebApplicationBuilder _builder = WebApplication.CreateSlimBuilder();

    // The last Friday of a month.
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-29T00:00:00Z"));

    public SchedulesPageTests()
    {
        _builder.Logging.ClearProviders();
        _builder.WebHost.UseTestServer();
        _builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        _builder.Services.AddSingleton<TimeProvider>(_clock).UseInMemoryElections();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => Page.ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task A_job_has_its_declared_schedule_until_a_user_saves_another()
    {
        await using WebApplication app = await StartReportAsync();
        using HttpClient client = app.GetTestClient();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(1), _clock.Advance);

        (await client.PutAsync("/report/schedule", BodyOfThePage())).EnsureSuccessStatusCode();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(3), _clock.Advance);

        (await TicksAsync(app, "report")).ShouldBe(["29 06:00", "01 07:00"]);
    }

    [Fact]
    public async Task The_endpoints_preview_a_valid_schedule_and_explain_an_invalid_one()
    {
        await using WebApplication app = await StartReportAsync();
        using HttpClient client = app.GetTestClient();

        using HttpResponseMessage preview = await client.PostAsync("/report/preview", BodyOfThePage());
        using HttpResponseMessage refusal = await client.PutAsJsonAsync("/report/schedule", new Schedule("@daily", "Europe/Bonn"));

        (await preview.Content.ReadFromJsonAsync<DateTimeOffset[]>())!
            .Select(tick => TimeZoneInfo.ConvertTimeBySystemTimeZoneId(tick, "Europe/Berlin").Hour).ShouldBe([8, 8, 8]);
        refusal.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        (await refusal.Content.ReadAsStringAsync()).ShouldContain("Europe/Bonn");
    }

    [Fact]
    public async Task A_rejected_schedule_is_reported_and_the_last_valid_one_stays_in_use()
    {
        await using WebApplication app = await StartReportAsync(new JobSetting { Id = "report", Cron = "0 9 * * *" });
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<ShopContext>().JobSettings
            .ExecuteUpdateAsync(set => set.SetProperty(setting => setting.Cron, "0 25 * * *"));

        await Should.ThrowAsync<FormatException>(() => app.Services.GetRequiredService<JobSet>().GetJob("report").RefreshAsync());
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(1), _clock.Advance);

        (await TicksAsync(app, "report")).ShouldBe(["29 09:00"]);
        (await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status.ShouldBe(HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_tenant_has_its_own_schedule_or_that_of_the_job()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .UseTenants<TenantStore>((store, token) => store.ListIdsAsync(token))
            .AddTenantJob<Statement>("statement", "@monthly", (job, tenant, token) => job.SendAsync(tenant, token))
            .UseTenantSchedules<TenantStore>("statement", (store, token) => store.ListSchedulesAsync(token));
        await using WebApplication app = builder.Build();
        await StartAsync(app, new Tenant("acme", "0 8 * * sat", "Asia/Tokyo"), new Tenant("globex"));

        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(4), _clock.Advance);

        (await TicksAsync(app, "statement:acme")).ShouldBe(["29 23:00"]);
        (await TicksAsync(app, "statement:globex")).ShouldBe(["01 00:00"]);
    }

    private static StringContent BodyOfThePage() => new(Page.Blocks("json").Single(), Encoding.UTF8, "application/json");

    /// <summary>The ticks that have succeeded, the oldest first.</summary>
    private static async Task<IEnumerable<string>> TicksAsync(WebApplication app, string job) =>
        (await app.Services.GetRequiredService<JobSet>().GetJob(job).GetHistoryAsync())
            .Where(run => run.Result == RunResult.Succeeded).Reverse().Select(run => $"{run.Tick.Time:dd HH:mm}");

    private async Task<WebApplication> StartReportAsync(params object[] rows)
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Report>("report", "0 6 * * *", (job, token) => job.RunAsync(token))
            .UseSchedule<Schedules>("report", (schedules, token) => schedules.FindAsync("report", token));
        WebApplication app = builder.Build();

        var settings = app.MapGroup("/report");   // add RequireAuthorization
        settings.MapPost("/preview", (Schedule schedule) =>
            schedule.IsValid(out string? problem) ? Results.Ok(schedule.GetNextTicks(3)) : Results.BadRequest(problem));

        settings.MapPut("/schedule", async (Schedule schedule, ShopContext db, JobSet jobs) =>
        {
            if (!schedule.IsValid(out string? problem)) return Results.BadRequest(problem);

            JobSetting setting = await db.JobSettings.FindAsync("report") ?? db.Add(new JobSetting { Id = "report" }).Entity;
            setting.Cron = schedule.Expression;
            setting.TimeZone = schedule.TimeZone;
            await db.SaveChangesAsync();
            await jobs.GetJob("report").RefreshAsync();
            return Results.NoContent();
        });

        await StartAsync(app, rows);
        return app;
    }

    private async Task StartAsync(WebApplication app, params object[] rows)
    {
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await db.Database.EnsureCreatedAsync();
        db.AddRange(rows);
        await db.SaveChangesAsync();
        await app.StartAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.Zero, _clock.Advance);
    }

    internal sealed class Schedules(ShopContext db)
    {
        public Task<Schedule?> FindAsync(string job, CancellationToken token) => db.JobSettings
            .Where(setting => setting.Id == job)
            .Select(setting => new Schedule(setting.Cron, setting.TimeZone))
            .SingleOrDefaultAsync(token);
    }

    internal sealed class JobSetting
    {
        public required string Id { get; set; }
        public string Cron { get; set; } = "@never";
        public string? TimeZone { get; set; }
    }

    internal sealed class TenantStore(ShopContext db)
    {
        public Task<List<string>> ListIdsAsync(CancellationToken token) => db.Tenants.Select(tenant => tenant.Id).ToListAsync(token);

        public Task<Dictionary<string, Schedule>> ListSchedulesAsync(CancellationToken token) => db.Tenants
            .Where(tenant => tenant.Cron != null)
            .ToDictionaryAsync(tenant => tenant.Id, tenant => new Schedule(tenant.Cron!, tenant.TimeZone), token);
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<JobSetting> JobSettings => Set<JobSetting>();

        public DbSet<Tenant> Tenants => Set<Tenant>();
    }

    internal sealed record Tenant(string Id, string? Cron = null, string? TimeZone = null);

    private sealed class Report(ShopContext db)
    {
        public Task<int> RunAsync(CancellationToken token) => db.Tenants.CountAsync(token);
    }

    private sealed class Statement(ShopContext db)
    {
        public Task<Tenant> SendAsync(string tenant, CancellationToken token) => db.Tenants.SingleAsync(each => each.Id == tenant, token);
    }
}
