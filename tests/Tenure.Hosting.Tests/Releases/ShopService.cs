using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Tenure.Hosting.Tests;

/// <summary>A service with a job set, a group of names, guarded tables and the dashboard.</summary>
/// <remarks>
/// It also runs on the libraries of the previous release. So it may use only their API, and its signature has no type
/// of Tenure. Its names and its model must fit the databases in tests/Released.
/// </remarks>
internal static class ShopService
{
    /// <summary>The replica of this name fails each fifth tick, and the work of the tenant <c>west</c>.</summary>
    public const string Faulty = "faulty";

    public const string Failure = "no paper";

    public static readonly string[] Tenants = ["east", "north", "south", "west"];

    public static WebApplication Build(string replica, Action<DbContextOptionsBuilder> database, bool isPostgres)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddDbContext<Books>(database);
        builder.Services.AddScoped<DbContext>(services => services.GetRequiredService<Books>());
        Connect(builder.Services.AddJobs("shop"))
            .Add("invoices", "@every 1s", BillAsync, ConfigureInvoices)
            .AddForEach(
                "reminders",
                (_, _) => Task.FromResult<IEnumerable<NamedSchedule>>([new("north", Schedule.Never)]),
                (_, _, _, _) => Task.CompletedTask);
        Connect(builder.Services.AddLeaderElection("tenants")).RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(Tenants),
            ServeAsync,
            group => group.SettleTime = TimeSpan.Zero);
        WebApplication app = builder.Build();
        app.MapTenure();
        return app;

        LeaderElectionBuilder Connect(LeaderElectionBuilder work) => (isPostgres ? work.UsePostgres() : work.UseSql())
            .Configure(options => options.CandidateId = replica)
            .FenceDbContext<Books>();
    }

    private static void ConfigureInvoices(ScheduleOptions job)
    {
        job.FormerName = "billing";
        job.Missed = MissedTicks.All;
        job.Attempts = 2;
        job.RetryDelay = TimeSpan.FromMilliseconds(100);
        job.HistoryLength = 1000;
        job.KeepErrorMessages = true;
    }

    private static Task BillAsync(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost)
    {
        string replica = leadership.Token.Holder!;
        if (replica == Faulty && tick.Time.Second % 5 == 0) throw new InvalidOperationException(Failure);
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

    private sealed class Books(DbContextOptions<Books> options) : DbContext(options)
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
