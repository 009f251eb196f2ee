using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Tenure.Hosting.Tests;

/// <summary>The tests' service of this name, on the calls that only the release has.</summary>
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
        Connect(builder.Services.AddJobs("shop"))
            .FenceDbContext<Books>()
            .Configure(options => options.FastTakeoverEndpoint = new(IPAddress.Loopback, replica == Faulty ? FaultyPort : 0))
            .RunAtStartup("prepare", (_, _) => StepAsync("prepare"), stepVersion)
            .ExecuteOnceAtStartup<Books>("seed", stepVersion, (_, _) => StepAsync("seed"))
            .Add(Invoices, "@every 1s", BillAsync, ConfigureInvoices)
            .AddForEach(
                "reminders",
                (_, _) => Task.FromResult<IEnumerable<NamedSchedule>>([new("north", Schedule.Never)]),
                (services, tick, _, lost) =>
                    services.GetRequiredService<Books>().Database.ExecuteOnceAsync(tick, _ => Task.CompletedTask, lost));
        Connect(builder.Services.AddLeaderElection("tenants")).FenceDbContext<Books>().RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(Tenants),
            ServeAsync,
            group => group.SettleTime = TimeSpan.Zero);
        Connect(builder.Services.AddLeaderElection("relay")).RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        WebApplication app = builder.Build();
        app.MapTenure().AllowAnonymous();
        return app;

        LeaderElectionBuilder Connect(LeaderElectionBuilder work) => (isPostgres ? work.UsePostgres() : work.UseSql())
            .Configure(options => options.CandidateId = replica);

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

    private static Task BillAsync(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost)
    {
        string replica = leadership.Token.Holder!;
        tick.ReportProgress(1, 2);

        // A throw would put the path of this file into the kept stack trace.
        if (replica == Faulty && tick.Time.Second % 5 == 0) return Task.FromException(new InvalidOperationException(Failure));
        Books books = services.GetRequiredService<Books>();
        return books.Database.ExecuteOnceAsync(
            tick, async token => await books.AddAsync(new Invoice(0, tick.Time, replica), token), lost);
    }

    private static async Task ServeAsync(
        IServiceProvider services, Partition tenant, Leadership leadership, CancellationToken lost)
    {
        Books books = services.GetRequiredService<Books>();
        string replica = leadership.Token.Holder!;
        books.Add(new TenantStart(0, tenant.Name, leadership.Token.Number, replica));
        await books.SaveChangesAsync(lost);
        if (replica == Faulty && tenant.Name == "west") throw new InvalidOperationException(Failure);
        await Task.Delay(Timeout.Infinite, lost);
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
