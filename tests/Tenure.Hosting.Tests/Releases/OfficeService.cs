using Microsoft.Extensions.Logging;

namespace Tenure.Hosting.Tests;

/// <summary>A service with each kind of work of <c>AddTenure</c>, and the defaults of whichever version runs it.</summary>
/// <remarks>
/// It is also compiled against the previous release, so its signatures have no type of Tenure. Its names and its model must
/// fit the databases in tests/Released.
/// </remarks>
internal static class OfficeService
{
    /// <summary>The replica of this name fails each tick of <c>export</c>.</summary>
    public const string Faulty = "faulty";

    /// <summary>The election without work, in which each replica is a reserve.</summary>
    public const string Gateway = "gateway";

    /// <summary>All jobs but <c>cleanup</c>, which tests pause.</summary>
    public static readonly string[] Jobs = ["billing", "export", "rent:north", "rent:south", "report"];

    public static readonly string[] LastingWorks = ["imports:north", "imports:south", "relay"];

    /// <param name="replica">The candidate's name.</param>
    /// <param name="database">Holds the elections and the data.</param>
    /// <param name="schedule">The expression of all jobs.</param>
    /// <param name="clock">The clock of the ticks.</param>
    /// <param name="occupy">Runs for as long as one of <see cref="LastingWorks"/> does.</param>
    public static IHost Build(
        string replica,
        Action<DbContextOptionsBuilder> database,
        string schedule,
        TimeProvider clock,
        Func<string, CancellationToken, Task> occupy)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddSimpleConsole().AddFilter(null, LogLevel.None).AddFilter("Tenure", LogLevel.Error);
        builder.Services.AddSingleton(clock).AddDbContext<Office>(database).AddTenure<Office>("office")
            .ConfigureElections(election => election.Configure(options => options.CandidateId = replica))
            .MigrateAtStartup()
            .RunAtStartup<Office>("prepare", (office, token) => WriteAsync(office, "prepare", null, token), step => step.Version = "1")
            .SeedAtStartup<Office>("seed", "1", (office, token) => WriteAsync(office, "seed", null, token))
            .AddAtomicJob<Office>("billing", schedule, (office, tick, token) => WriteAsync(office, "billing", tick, token))
            .AddAtomicJob<Office>("export", schedule, ExportAsync, job => job.Attempts = replica == Faulty ? 1 : job.Attempts)
            .AddJob<Office>("report", schedule, (office, tick, token) => WriteAsync(office, "report", tick, token))
            .AddJob<Office>("cleanup", schedule, (office, tick, token) => WriteAsync(office, "cleanup", tick, token))
            .RunWhileLeader<Office>("relay", (office, token) => LastAsync(office, "relay", token))
            .AddLeaderElection(Gateway)
            .UseTenants<Office>((_, _) => Task.FromResult<string[]>(["north", "south"]))
            .AddAtomicTenantJob<Office>(
                "rent", schedule, (office, tenant, tick, token) => WriteAsync(office, $"rent:{tenant}", tick, token))
            .RunForEachTenant<Office>(
                "imports",
                (office, tenant, token) => LastAsync(office, $"imports:{tenant}", token),
                group => group.SettleTime = TimeSpan.Zero);
        return builder.Build();

        Task WriteAsync(Office office, string work, Tick? tick, CancellationToken token)
        {
            office.Add(new Effect(0, work, tick?.Time, Leadership.Current?.Token.Number ?? 0, replica));
            return office.SaveChangesAsync(token);
        }

        Task ExportAsync(Office office, Tick tick, CancellationToken token) =>
            replica == Faulty ? Task.FromException(new InvalidOperationException("no paper")) : WriteAsync(office, "export", tick, token);

        async Task LastAsync(Office office, string work, CancellationToken token)
        {
            await WriteAsync(office, work, null, token);
            await occupy(work, token);
        }
    }

    public static Task PauseAsync(IHost host, string job) => host.Services.GetRequiredService<JobSet>().GetJob(job).PauseAsync();

    public static bool LeadsGateway(IHost host) => host.Services.GetRequiredKeyedService<ILeaderStatus>(Gateway).IsLeader;

    /// <summary>What this version reads in the jobs' records, one fact in a line.</summary>
    public static async Task<string[]> DescribeJobsAsync(IHost host) =>
        [.. (await host.Services.GetRequiredService<JobSet>().ListJobsAsync()).SelectMany(Describe)];

    private static IEnumerable<string> Describe(JobStatus job) =>
    [
        $"{job.Name} is {(job.IsPaused ? "paused" : "active")}",
        $"{job.Name} has the schedule {job.Expression} in {job.TimeZone}",
        .. job.Runs.Select(run => $"{job.Name} ran {run.Tick.Time:MM-dd}: {run.Result}"),
        .. job.Runs.Select(run => $"{job.Name} started at {run.Started:O} on {run.CandidateId} {run.ErrorMessage}".TrimEnd()),
        .. job.FailedTicks.Select(tick => $"{job.Name} failed {tick:MM-dd}"),
        .. job.Skips.Select(skip => $"{job.Name} skipped {skip.First:MM-dd} to {skip.Last:MM-dd}: {skip.Reason}"),
    ];

    internal sealed class Office(DbContextOptions<Office> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Effect>().ToTable("effects");
    }
}

/// <summary>The row that a step, a run or the start of lasting work writes.</summary>
internal sealed record Effect(long Id, string Work, DateTimeOffset? Tick, long Token, string Replica);
