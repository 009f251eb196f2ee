using System.Data.Common;
using System.Diagnostics;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Manual.Tests;

/// <summary>Runs each member of <c>AddTenure</c> on SQLite, with the example of the README.</summary>
public sealed class AddTenurePageTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly WebApplicationBuilder _builder = WebApplication.CreateSlimBuilder();

    public AddTenurePageTests()
    {
        _builder.Logging.ClearProviders();
        _builder.WebHost.UseUrls("http://127.0.0.1:0");
        _builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        _builder.Services.AddScoped<CurrentTenant>();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_example_is_the_code_of_this_test() => new ManualPage("README.md")
        .ShouldHaveItsCodeIn("tests/Tenure.Manual.Tests/AddTenurePageTests.cs", "samples/LeaderService/Program.cs");

    [Fact]
    public async Task The_readme_runs_a_hosted_service_and_both_kinds_of_job()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .RunWhileLeader<OutboxRelay>("outbox")
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token))
            .AddAtomicJob<Invoices>("invoices", "30 2 1 * *", (job, tick, token) => job.CreateAsync(tick.Time, token));
        await using WebApplication app = builder.Build();

        await StartAsync(app, "reminders", "invoices");

        await ShouldWriteAsync(app, "relay", "reminder", "invoice");
    }

    [Fact]
    public async Task The_first_example_seeds_too()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddAuthorizationBuilder().AddPolicy("operators", policy => policy.RequireRole("operator"));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .SeedAtStartup<Seeder>("products", version: "1", (seeder, token) => seeder.SeedAsync(token))
            .RunWhileLeader<OutboxRelay>("outbox")   // in place of AddHostedService<OutboxRelay>()
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token))
            .AddAtomicJob<Invoices>("invoices", "30 2 1 * *", (job, tick, token) => job.CreateAsync(tick.Time, token),
                options => options.TimeZone = "Europe/Berlin");
        await using WebApplication app = builder.Build();
        app.MapTenure("/tenure").RequireAuthorization("operators");   // your policy; optional in Development

        await StartAsync(app, "reminders", "invoices");

        await ShouldWriteAsync(app, "product", "relay", "reminder", "invoice");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dapper_writes_in_both_kinds_of_job(bool isAtomic)
    {
        TenureBuilder tenure = _builder.Services.AddTenure<ShopContext>("shop").RunAtStartup<DbConnection>("carts", (connection, _) =>
            connection.ExecuteAsync("CREATE TABLE carts AS SELECT 1 AS abandoned UNION SELECT 0"));
        if (isAtomic) tenure.AddAtomicJob<Carts>("prune", "@never", (job, _) => job.PruneAsync());
        else tenure.AddJob<Carts>("prune", "@never", (job, _) => job.PruneAsync());
        await using WebApplication app = _builder.Build();

        await StartAsync(app, "prune");

        await using DbConnection reader = app.Services.GetRequiredService<DbConnection>();
        await Eventually.IsTrueAsync(
            "a cart is pruned", async _ => await reader.ExecuteScalarAsync<int>("SELECT count(*) FROM carts") == 1);
    }

    [Fact]
    public async Task Modules_add_the_work_of_tenants_and_the_other_members()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop").MigrateAtStartup();
        builder.Services.AddTenure<ShopContext>("shop")
            .RunAtStartup<Initializer>("identity", (step, token) => step.RunAsync(token), options => options.Version = "2")
            .RunWhileLeader<Listener>("prices", (work, token) => work.ListenAsync(token))
            .RunForEachTenant<Importer>("imports", (work, tenant, token) => work.RunAsync(tenant, token))
            .AddFilter(async (run, next) =>
            {
                Activity.Current?.SetTag("tenant", run.Tenant);
                await next(run);
            });
        builder.Services.AddTenure<ShopContext>("shop")
            .UseTenants<TenantStore>(
                (store, token) => store.ListIdsAsync(token),
                enter: (services, tenant) => services.GetRequiredService<CurrentTenant>().Id = tenant)
            .AddTenantJob<Cleanup>("cleanup", "@daily", (job, tenant, token) => job.RunAsync(token))
            .AddAtomicTenantJob<Billing>("billing", "@monthly", (job, tenant, token) => job.RunAsync(token));
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(30)));
        await using WebApplication app = builder.Build();

        await StartAsync(app, "cleanup:acme", "billing:acme");

        await ShouldWriteAsync(app, "identity", "price", "import acme", "cleanup acme", "bill acme");
    }

    [Fact]
    public async Task A_service_that_creates_no_tables_runs_on_those_of_the_script()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop").Configure(options => options.CreateTables = false);
        builder.Services.AddTenure<ShopContext>("shop").AddJob<Reminders>("reminders", "@never", (job, token) => job.SendAsync(token));
        await using WebApplication app = builder.Build();
        await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
        {
            ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
            await db.Database.EnsureCreatedAsync();
            await db.Database.GetDbConnection().ExecuteAsync(new TenureTables().Script(SqlDialect.Sqlite));
        }

        await StartAsync(app, "reminders");

        await ShouldWriteAsync(app, "reminder");
    }

    private static async Task StartAsync(WebApplication app, params string[] jobs)
    {
        await app.StartAsync();
        JobSet set = app.Services.GetRequiredService<JobSet>();
        // A tenant's job exists only after the list of tenants has been read.
        foreach (string job in jobs)
        {
            await Eventually.IsTrueAsync(
                $"'{job}' is requested", async _ => await Record.ExceptionAsync(() => set.GetJob(job).RunNowAsync()) is null);
        }
    }

    /// <summary>Ignores further rows, because a real tick can fall into the test.</summary>
    private static async Task ShouldWriteAsync(WebApplication app, params string[] texts)
    {
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        foreach (string text in texts)
            await Eventually.IsTrueAsync($"'{text}' is written", token => db.Notes.AnyAsync(note => note.Text == text, token));
        await app.StopAsync();
    }

    internal sealed class Carts(DbConnection connection)
    {
        public Task PruneAsync() => connection.ExecuteAsync("DELETE FROM carts WHERE abandoned");
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Note> Notes => Set<Note>();

        public async Task WriteAsync(string text, CancellationToken cancellationToken)
        {
            Notes.Add(new Note(0, text));
            await SaveChangesAsync(cancellationToken);
        }
    }

    private sealed record Note(long Id, string Text);

    private sealed class OutboxRelay(IServiceScopeFactory scopes) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<ShopContext>().WriteAsync("relay", stoppingToken);
        }
    }

    private sealed class Seeder(ShopContext db)
    {
        public Task SeedAsync(CancellationToken token) => db.WriteAsync("product", token);
    }

    private sealed class Reminders(ShopContext db)
    {
        public Task SendAsync(CancellationToken token) => db.WriteAsync("reminder", token);
    }

    private sealed class Invoices(ShopContext db)
    {
        public Task CreateAsync(DateTimeOffset _, CancellationToken token) => db.WriteAsync("invoice", token);
    }

    private sealed class Initializer(ShopContext db)
    {
        public Task RunAsync(CancellationToken token) => db.WriteAsync("identity", token);
    }

    private sealed class Listener(ShopContext db)
    {
        public Task ListenAsync(CancellationToken token) => db.WriteAsync("price", token);
    }

    private sealed class Importer(ShopContext db)
    {
        public Task RunAsync(string tenant, CancellationToken token) => db.WriteAsync($"import {tenant}", token);
    }

    private sealed class CurrentTenant
    {
        public string? Id { get; set; }
    }

    private sealed class TenantStore
    {
        private readonly List<string> _ids = ["acme"];

        public Task<List<string>> ListIdsAsync(CancellationToken _) => Task.FromResult(_ids);
    }

    private sealed class Cleanup(ShopContext db, CurrentTenant tenant)
    {
        public Task RunAsync(CancellationToken token) => db.WriteAsync($"cleanup {tenant.Id}", token);
    }

    private sealed class Billing(ShopContext db, CurrentTenant tenant)
    {
        public Task RunAsync(CancellationToken token) => db.WriteAsync($"bill {tenant.Id}", token);
    }
}
