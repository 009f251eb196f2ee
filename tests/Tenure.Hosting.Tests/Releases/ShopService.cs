using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Tenure.Hosting.Tests;

/// <summary>A service with startup steps, jobs, work for each tenant, a leader, guarded tables and the dashboard.</summary>
/// <remarks>
/// It is also compiled against the previous release, so its signatures have no type of Tenure. Its names and its model must
/// fit the databases in tests/Released.
/// </remarks>
internal static class ShopService
{
    /// <summary>The replica of this name fails each fifth tick, and the work of the tenant <c>west</c>.</summary>
    public const string Faulty = "faulty";

    /// <summary>The beacon of the faulty replica. Later tests connect to it, so it is a port that they can claim.</summary>
    public const int FaultyPort = 20948;

    public const string Failure = "no paper";

    public const string Invoices = "invoices", Reminders = "reminders:north";

    public static readonly string[] Tenants = ["east", "north", "south", "west"];

    public static WebApplication Build(string replica, Action<DbContextOptionsBuilder> database, bool isPostgres, string stepVersion)
    {
        List<string> steps = [];
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddSingleton(steps).AddDbContext<Books>(database);
        builder.Services.AddScoped<DbContext>(services => services.GetRequiredService<Books>());
        builder.Services.AddTenure<Books>("shop").ConfigureElections(Connect)
            .RunAtStartup<Books>("prepare", (_, _) => StepAsync("prepare"), step => step.Version = stepVersion)
            .SeedAtStartup<Books>("seed", stepVersion, (_, _) => StepAsync("seed"))
            .AddAtomicJob<Books>(Invoices, "@every 1s", BillAsync, ConfigureInvoices)
            .UseTenants<Books>((_, _) => Task.FromResult<string[]>(["north"]))
            .AddAtomicTenantJob<Books>("reminders", Schedule.Never, (_, _, _) => Task.CompletedTask)
            .RunWhileLeader<Books>("relay", (_, _) => Task.CompletedTask);

        // The group has another list of tenants.
        builder.Services.AddTenure<Books>("tenants").ConfigureElections(Connect)
            .UseTenants<Books>((_, _) => Task.FromResult(Tenants))
            .RunForEachTenant<Books>("tenants", ServeAsync, group => group.SettleTime = TimeSpan.Zero);
        WebApplication app = builder.Build();
        app.MapTenure().AllowAnonymous();
        return app;

        void Connect(LeaderElectionBuilder election)
        {
            // On SQLite, the releases had their elections in the application's own file.
            if (!isPostgres) election.UseSql();
            int port = (replica, election.Name) is (Faulty, "shop") ? FaultyPort : 0;
            election.Configure(options => (options.CandidateId, options.FastTakeoverEndpoint) = (replica, new(IPAddress.Loopback, port)));
        }

        Task StepAsync(string name)
        {
            steps.Add(name);
            return Task.CompletedTask;
        }
    }

    private static void ConfigureInvoices(ScheduleOptions job)
    {
        job.FormerName = "billing";
        job.Missed = MissedTicks.All;
        job.Attempts = 2;
        job.RetryDelay = TimeSpan.FromMilliseconds(100);
        job.HistoryLength = 1000;
        job.KeepOutput = true;
    }

    private static Task BillAsync(Books books, Tick tick, CancellationToken lost)
    {
        string replica = Leadership.Current!.Token.Holder!;
        tick.ReportProgress(1, 2);

        // A throw would put the path of this file into the kept stack trace.
        if (replica == Faulty && tick.Time.Second % 5 == 0) return Task.FromException(new InvalidOperationException(Failure));
        books.Add(new Invoice(0, tick.Time, replica));
        return books.SaveChangesAsync(lost);
    }

    private static async Task ServeAsync(Books books, string tenant, CancellationToken lost)
    {
        FencingToken token = Leadership.Current!.Token;
        books.Add(new TenantStart(0, tenant, token.Number, token.Holder!));
        await books.SaveChangesAsync(lost);
        if (token.Holder == Faulty && tenant == "west") throw new InvalidOperationException(Failure);
    }

    internal sealed class Books(DbContextOptions<Books> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.HasTenureTables(new() { Fences = ["shop"], Groups = ["tenants"] });
            modelBuilder.Entity<Invoice>().ToTable("invoices").WrittenOnlyByLeader("shop");
            modelBuilder.Entity<TenantStart>().ToTable("starts").WrittenOnlyByGroup("tenants", "Tenant");
        }
    }
}

internal sealed record Invoice(long Id, DateTimeOffset Tick, string Replica);

internal sealed record TenantStart(long Id, string Tenant, long Token, string Replica);
