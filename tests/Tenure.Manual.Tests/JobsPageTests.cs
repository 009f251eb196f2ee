using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests;

/// <summary>Runs the examples of <c>AddJobs</c> in docs/reference/jobs.md unchanged, on a real PostgreSQL.</summary>
public sealed class JobsPageTests
{
    [Fact]
    public void The_examples_are_the_code_of_tests() => new ManualPage("docs/reference/jobs.md").ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/JobsPageTests.cs",
        "tests/Tenure.Manual.Tests/JobTasksPageTests.cs",
        "tests/Tenure.Manual.Tests/RestorePageTests.cs",
        "tests/Tenure.Manual.Tests/SchedulesPageTests.cs");

    [SkippableTheory]
    [InlineData(false, "invoice acme 01:30, statement acme 23:00", 0)]
    [InlineData(true, "invoice acme 03:00, statement acme 23:00", 1)]
    public async Task A_day_passes_with_one_fence_for_all_jobs(bool isConfigured, string documents, int carts)
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2026-01-01T12:00:00Z"));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(clock);
        const string json = """{ "Jobs": { "cleanup": { "Enabled": false }, "invoices": { "Expression": "0 4 * * *" } } }""";
        if (isConfigured) builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        Register(builder, server.ConnectionString);
        using IHost app = builder.Build();
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await db.Database.EnsureCreatedAsync();
        await db.Database.CreateFenceAsync("shop");
        db.AddRange(new Tenant("acme", "0 8 * * *", "Asia/Tokyo"), new Cart(1, clock.GetUtcNow()));
        await db.SaveChangesAsync();

        await app.StartAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(1), clock.Advance);
        await app.StopAsync();

        List<Document> written = await db.Documents.OrderBy(document => document.Kind).ToListAsync();
        string.Join(", ", written.Select(document => $"{document.Kind} {document.Tenant} {document.Time:HH:mm}")).ShouldBe(documents);
        (await db.Carts.CountAsync()).ShouldBe(carts);
    }

    private static void Register(HostApplicationBuilder builder, string connectionString)
    {
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));
        var jobs = builder.Services.AddJobs("shop")
            .UsePostgres(connectionString)
            .FenceDbContext<ShopContext>();
        jobs.Add<Invoices>("invoices", "30 2 * * *", job => job.Attempts = 3);
        builder.Services.AddHealthChecks().AddJobs("shop");
        jobs.ConfigureDefaults(job => job.TimeZone = "Europe/Berlin");
        jobs.Add<Reindex>("reindex", Schedule.Never);   // only by hand
        jobs.Add("cleanup", TimeSpan.FromHours(6), (services, tick, leadership, lost) =>
        {
            var db = services.GetRequiredService<ShopContext>();
            var expired = db.Carts.Where(cart => cart.Expires < tick.Time);
            return db.Database.ExecuteOnceAsync(tick, token => expired.ExecuteDeleteAsync(token), lost);
        });
        jobs.AddForEach<Statement, TenantSchedules>("statement");
        jobs.ConfigureJobs(builder.Configuration.GetSection("Jobs"));
    }

    internal sealed class Invoices(ShopContext db) : IScheduledWork
    {
        public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) =>
            await db.Database.ExecuteOnceAsync(tick, async token =>
            {
                foreach (Tenant tenant in await db.Tenants.ToListAsync(token))
                    db.Documents.Add(new Document { Kind = "invoice", Tenant = tenant.Id, Time = tick.Time });   // committed once
            }, lost);
    }

    internal sealed class TenantSchedules(ShopContext db) : IScheduleSource
    {
        public async Task<IEnumerable<NamedSchedule>> GetSchedulesAsync(CancellationToken cancellationToken) =>
            await db.Tenants.Select(tenant => new NamedSchedule(tenant.Id, tenant.Cron, tenant.TimeZone)).ToListAsync(cancellationToken);
    }

    internal sealed class Statement(ShopContext db) : IScheduledWork
    {
        public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) =>
            await db.Database.ExecuteOnceAsync(tick, async token =>
            {
                await db.Documents.AddAsync(new Document { Kind = "statement", Tenant = tick.ScheduleName!, Time = tick.Time }, token);
            }, lost);
    }

    internal sealed class Reindex(ShopContext db) : IScheduledWork
    {
        public Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost)
        {
            db.Documents.Add(new Document { Kind = "index", Tenant = "all", Time = tick.Time });
            return db.SaveChangesAsync(lost);
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Tenant> Tenants => Set<Tenant>();

        public DbSet<Cart> Carts => Set<Cart>();

        public DbSet<Document> Documents => Set<Document>();
    }

    internal sealed record Tenant(string Id, string Cron, string TimeZone);

    internal sealed record Cart(long Id, DateTimeOffset Expires);

    internal sealed class Document
    {
        public long Id { get; set; }

        public required string Kind { get; set; }

        public required string Tenant { get; set; }

        public DateTimeOffset Time { get; set; }
    }
}
