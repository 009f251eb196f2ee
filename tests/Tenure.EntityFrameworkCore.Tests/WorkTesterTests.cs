using Microsoft.Extensions.Time.Testing;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Each kind of work passes the real fence and guard in a unit test, and a former leader does not.</summary>
public sealed class WorkTesterTests(PostgresDatabase postgres, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<SqliteDatabase>
{
    [SkippableTheory]
    [InlineData("tenant job", true, false)]
    [InlineData("job", true, false)]
    [InlineData("leader", true, false)]
    [InlineData("group", true, false)]
    [InlineData("group", false, false)]
    [InlineData("tenant job", false, true)]
    [InlineData("leader", false, true)]
    [InlineData("group", true, true)]
    public async Task Only_a_present_leader_writes(string kind, bool isPostgres, bool isPerTenant)
    {
        Database database = isPostgres ? postgres : sqlite;
        string name = $"{kind.Replace(' ', '-')}-{isPerTenant}";
        await database.ResetAsync();
        await using Shop shop = database.Open();
        SqlFence fence = kind == "group" ? SqlFence.ForGroup(name) : new SqlFence(name);
        await shop.Database.OpenConnectionAsync();
        await fence.ProvisionAsync(shop.Database.GetDbConnection());
        string guard = fence.GuardScript(isPostgres ? SqlDialect.PostgreSql : SqlDialect.Sqlite, isPostgres ? "\"Reports\"" : "Reports");
        await Dapper.SqlMapper.ExecuteAsync(shop.Database.GetDbConnection(), guard);
        int before = await shop.Reports.CountAsync();

        ServiceCollection all = new();
        all.AddWorkTester().AddDbContext<Shop>(options => database.Configure(options));
        Register(all, kind, name, isPerTenant);
        await using ServiceProvider services = all.BuildServiceProvider(validateScopes: true);
        WorkTester tester = services.GetRequiredService<WorkTester>();

        await RunAsync();
        tester.IsFormerLeader = true;
        await Should.ThrowAsync<FenceRefusedException>(RunAsync);
        tester.IsFormerLeader = false;
        await RunAsync();

        (await shop.Reports.CountAsync()).ShouldBe(before + 2);

        Task RunAsync() => kind switch
        {
            "tenant job" => tester.RunJobAsync("bill", "a/b"),
            "job" => tester.RunJobAsync("report"),
            "leader" => tester.RunLeaderWorkAsync(name),
            _ => tester.RunGroupWorkAsync(name, "acme"),
        };
    }

    [Fact]
    public async Task A_filter_can_commit_the_tick_around_its_work()
    {
        await sqlite.ResetAsync();
        ServiceCollection all = new();
        all.AddSingleton<TimeProvider>(new FakeTimeProvider(DateTimeOffset.UtcNow))
            .AddWorkTester().AddDbContext<Shop>(options => sqlite.Configure(options))
            .AddTenure<Shop>("filtered")
            .AddJob<Shop>("order", "@daily", (shop, _) => shop.AddOrderAsync("once"))
            .AddFilter((run, next) => run.Services.GetRequiredService<Shop>().ClaimAndCommitAsync(run.Tick!, () => next(run)));
        await using ServiceProvider services = all.BuildServiceProvider();
        Tick tick = new("order", services.GetRequiredService<TimeProvider>().GetUtcNow());

        await services.GetRequiredService<WorkTester>().RunJobAsync(tick);
        await services.GetRequiredService<WorkTester>().RunJobAsync(tick);

        (await sqlite.ReadAsync()).ShouldBe(["seed", "once"]);
        (await Should.ThrowAsync<InvalidOperationException>(services.GetRequiredService<WorkTester>().RunJobAsync("order")))
            .Message.ShouldContain("an earlier test has committed it");
    }

    private static void Register(IServiceCollection services, string kind, string name, bool isPerTenant)
    {
        if (kind is "job" or "tenant job")
        {
            services.AddTenure<Shop>(name).Configure(options => options.Fence.PerTenant = isPerTenant)
                .UseTenants<Shop>((_, _) => throw new IOException())
                .AddTenantJob<IServiceProvider>("bill", "@daily", (scope, _, _) => WriteAsync(scope))
                .AddJob<IServiceProvider>("report", "@daily", (scope, _) => WriteAsync(scope));
            return;
        }

        LeaderElectionBuilder election = services.AddLeaderElection(name).FenceDbContext<Shop>(new() { PerTenant = isPerTenant });
        if (kind == "leader") election.RunWhileLeader((_, _) => Task.CompletedTask).RunWhileLeader((scope, _, _) => WriteAsync(scope));
        else election.RunForEachName((_, _) => throw new IOException(), (scope, _, _, _) => WriteAsync(scope));
    }

    private static async Task WriteAsync(IServiceProvider scope)
    {
        Shop shop = scope.GetRequiredService<Shop>();
        shop.Add(new Report { Orders = await shop.Orders.CountAsync() });
        await shop.SaveChangesAsync();
    }
}
