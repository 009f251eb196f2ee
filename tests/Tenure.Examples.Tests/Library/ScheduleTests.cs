using System.Net;
using System.Net.Http.Headers;

namespace Tenure.Examples.Tests;

public sealed class ScheduleTests : ExampleHost
{
    [Fact]
    public async Task A_user_previews_and_edits_a_schedule()
    {
        AddShopContext();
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
        await StartAsync(app);
        await HasScheduleAsync("report", "0 6 * * *");
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        using StringContent form = new("""
            { "expression": "0 8 * * mon-fri", "timeZone": "Europe/Berlin" }
            """, new MediaTypeHeaderValue("application/json"));

        using HttpResponseMessage preview = await client.PostAsync($"{Url}/report/preview", form);
        using HttpResponseMessage edit = await client.PutAsync($"{Url}/report/schedule", form);

        (preview.StatusCode, edit.StatusCode).ShouldBe((HttpStatusCode.OK, HttpStatusCode.NoContent));
        await HasScheduleAsync("report", "0 8 * * mon-fri");
    }

    [Fact]
    public async Task A_tenant_has_its_own_schedule_or_the_default()
    {
        AddShopContext(new Tenant("acme", "0 8 2 * *", "Asia/Tokyo"), new Tenant("globex"));
        builder.Services.AddTenure<ShopContext>("shop")
            .UseTenants<TenantStore>((store, token) => store.ListIdsAsync(token))
            .AddTenantJob<Statement>("statement", "@monthly", (job, tenant, token) => job.SendAsync(tenant, token))
            .UseTenantSchedules<TenantStore>("statement", (store, token) => store.ListSchedulesAsync(token));
        await StartAsync();

        await HasScheduleAsync("statement:acme", "0 8 2 * *");
        await HasScheduleAsync("statement:globex", "@monthly");
        await RunAsync("statement:acme");

        await Outside.GetsAsync("statement for acme");
    }

    private async Task HasScheduleAsync(string name, string expression)
    {
        ScheduledJob job = await JobAsync(name);
        await Eventually.IsTrueAsync(
            $"'{name}' runs at {expression}", async token => (await job.GetStatusAsync(token))!.Expression == expression);
    }

    internal sealed class Schedules(ShopContext db)
    {
        public Task<Schedule?> FindAsync(string job, CancellationToken token) => db.JobSettings
            .Where(setting => setting.Id == job)
            .Select(setting => new Schedule(setting.Cron, setting.TimeZone))
            .SingleOrDefaultAsync(token);
    }

    internal sealed class TenantStore(ShopContext db)
    {
        public Task<List<string>> ListIdsAsync(CancellationToken token) => db.Tenants.Select(tenant => tenant.Id).ToListAsync(token);

        public Task<Dictionary<string, Schedule>> ListSchedulesAsync(CancellationToken token) => db.Tenants
            .Where(tenant => tenant.Cron != null)
            .ToDictionaryAsync(tenant => tenant.Id, tenant => new Schedule(tenant.Cron!, tenant.TimeZone), token);
    }

    private sealed class Report(Outside outside)
    {
        public Task RunAsync(CancellationToken token) => outside.CallAsync("report");
    }

    private sealed class Statement(Outside outside)
    {
        public Task SendAsync(string tenant, CancellationToken token) => outside.CallAsync($"statement for {tenant}");
    }
}

internal sealed class JobSetting
{
    public required string Id { get; set; }
    public string Cron { get; set; } = "@never";
    public string? TimeZone { get; set; }
}
