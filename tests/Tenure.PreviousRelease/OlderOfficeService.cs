using Office = Tenure.Hosting.Tests.OfficeService.Office;

namespace Tenure.Hosting.Tests;

/// <summary><see cref="OfficeService"/> with the same stored names, on the calls that only the release has.</summary>
internal static class OlderOfficeService
{
    private static readonly string[] Tenants = ["north", "south"];

    /// <inheritdoc cref="OfficeService.Build"/>
    public static IHost Build(
        string replica,
        Action<DbContextOptionsBuilder> database,
        string schedule,
        TimeProvider clock,
        Func<string, CancellationToken, Task> occupy)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        IServiceCollection services = builder.Services.AddSingleton(clock).AddDbContext<Office>(database);
        Fenced(services.AddJobs("office"))
            .ConfigureDefaults(CatchUp)
            .RunAtStartup<Office>("migrate", (office, token) => office.Database.ExecuteSqlRawAsync(SchemaOf(office), token), version: "1")
            .RunAtStartup<Office>("prepare", (office, token) => WriteAsync(office, "prepare", null, token), version: "1")
            .ExecuteOnceAtStartup<Office>("seed", "1", (office, token) => WriteAsync(office, "seed", null, token))
            .Add("billing", schedule, WriteOnceAsync)
            .AddForEach("rent", (_, _) => Task.FromResult(Tenants.Select(tenant => new NamedSchedule(tenant, schedule))), WriteOnceAsync);
        Fenced(services.AddLeaderElection("export")).RunOnSchedule(schedule, WriteOnceAsync, CatchUp);
        Fenced(services.AddLeaderElection("report"))
            .RunOnSchedule(schedule, (scope, tick, _, lost) => WriteAsync(OfficeIn(scope), "report", tick, lost), CatchUp);
        Fenced(services.AddLeaderElection("relay")).RunWhileLeader((scope, _, lost) => LastAsync(scope, "relay", lost));
        Fenced(services.AddLeaderElection("imports")).RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(Tenants),
            (scope, tenant, _, lost) => LastAsync(scope, $"imports:{tenant.Name}", lost),
            group => group.SettleTime = TimeSpan.Zero);
        return builder.Build();

        LeaderElectionBuilder Fenced(LeaderElectionBuilder election) =>
            election.UsePostgres().FenceDatabase<Office>().Configure(options => options.CandidateId = replica);

        Task WriteAsync(Office office, string work, Tick? tick, CancellationToken token)
        {
            office.Add(new Effect(0, work, tick?.Time, Leadership.Current?.Token.Number ?? 0, replica));
            return office.SaveChangesAsync(token);
        }

        Task WriteOnceAsync(IServiceProvider scope, Tick tick, Leadership leadership, CancellationToken lost) =>
            OfficeIn(scope).Database.ExecuteOnceAsync(tick, token => WriteAsync(OfficeIn(scope), tick.Job, tick, token), lost);

        async Task LastAsync(IServiceProvider scope, string work, CancellationToken lost)
        {
            await WriteAsync(OfficeIn(scope), work, null, lost);
            await occupy(work, lost);
        }
    }

    private static Office OfficeIn(IServiceProvider scope) => scope.GetRequiredService<Office>();

    private static void CatchUp(ScheduleOptions job) => (job.Missed, job.Attempts) = (MissedTicks.All, 3);

    private static string SchemaOf(Office office) => office.Database.GenerateCreateScript()
        + new TenureTables { Fences = ["office", "export", "report", "relay"], Groups = ["imports"] }.Script(SqlDialect.PostgreSql);
}
