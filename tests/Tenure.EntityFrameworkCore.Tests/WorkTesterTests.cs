using Microsoft.Extensions.Time.Testing;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Each kind of work passes the real fence and guard in a unit test, and a former leader does not.</summary>
public sealed class WorkTesterTests(PostgresDatabase postgres, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<SqliteDatabase>
{
    [SkippableTheory]
    [InlineData("set", true, false)]
    [InlineData("job", true, false)]
    [InlineData("leader", true, false)]
    [InlineData("group", true, false)]
    [InlineData("group", false, false)]
    [InlineData("set", false, true)]
    [InlineData("leader", false, true)]
    [InlineData("group", true, true)]
    public async Task Only_a_present_leader_writes(string kind, bool isPostgres, bool isPerTenant)
    {
        Database database = isPostgres ? postgres : sqlite;
        string name = $"{kind}-{isPerTenant}";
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
        Register(all, kind, name).FenceDbContext<Shop>(new() { PerTenant = isPerTenant });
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
            "set" => tester.RunJobAsync("bill", "a/b"),
            "job" => tester.RunJobAsync(name),
            "leader" => tester.RunLeaderWorkAsync(name),
            _ => tester.RunGroupWorkAsync(name, "acme"),
        };
    }

    [Fact]
    public async Task A_filter_can_commit_the_tick_around_its_work()
    {
        await sqlite.ResetAsync();
        await using (Shop shop = sqlite.Open()) await shop.Database.CreateFenceAsync("strict");
        await using ServiceProvider services = new ServiceCollection()
            .AddSingleton<TimeProvider>(new FakeTimeProvider(DateTimeOffset.UtcNow))
            .AddWorkTester().AddDbContext<Shop>(options => sqlite.Configure(options))
            .AddJobs("strict").FenceDbContext<Shop>().WithStrictFencing()
            .Add("order", "@daily", (scope, _, _, _) => scope.GetRequiredService<Shop>().AddOrderAsync("once"))
            .AddRunFilter((run, next) => run.Services.GetRequiredService<Shop>().Database.ExecuteOnceAsync(run.Tick!, _ => next(run)))
            .Services.BuildServiceProvider();
        Tick tick = new("order", services.GetRequiredService<TimeProvider>().GetUtcNow());

        await services.GetRequiredService<WorkTester>().RunJobAsync(tick);
        await services.GetRequiredService<WorkTester>().RunJobAsync(tick);

        (await sqlite.ReadAsync()).ShouldBe(["seed", "once"]);
        (await Should.ThrowAsync<InvalidOperationException>(services.GetRequiredService<WorkTester>().RunJobAsync("order")))
            .Message.ShouldContain("an earlier test has committed it");
    }

    private static LeaderElectionBuilder Register(IServiceCollection services, string kind, string name) => kind switch
    {
        "set" => services.AddJobs(name).AddForEach("bill", (_, _) => throw new IOException(), (scope, _, _, _) => WriteAsync(scope)),
        "job" => services.AddLeaderElection(name).RunOnSchedule("@daily", (scope, _, _, _) => WriteAsync(scope)),
        "leader" => services.AddLeaderElection(name)
            .RunWhileLeader((_, _) => Task.CompletedTask).RunWhileLeader((scope, _, _) => WriteAsync(scope)),
        _ => services.AddLeaderElection(name).RunForEachName((_, _) => throw new IOException(), (scope, _, _, _) => WriteAsync(scope)),
    };

    private static async Task WriteAsync(IServiceProvider scope)
    {
        Shop shop = scope.GetRequiredService<Shop>();
        shop.Add(new Report { Orders = await shop.Orders.CountAsync() });
        await shop.SaveChangesAsync();
    }
}
