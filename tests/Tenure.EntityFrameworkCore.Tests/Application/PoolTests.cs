using Microsoft.Extensions.Configuration;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Atomic jobs hold a connection each, and must leave some to others.</summary>
public sealed class PoolTests(OnPostgres postgres, OnMariaDb mariaDb) : IClassFixture<OnPostgres>, IClassFixture<OnMariaDb>
{
    private const int Tenants = 35;

    private TaskCompletionSource _mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _starts;

    [SkippableTheory]
    [InlineData(false, ";Maximum Pool Size=10", null, 5)]
    [InlineData(false, ";MaxPoolSize=3", null, 1)]
    [InlineData(false, ";Maximum Pool Size=10", 7, 7)]
    [InlineData(false, "", null, 10)]
    [InlineData(true, ";MaximumPoolSize=10", null, 5)]
    public async Task Runs_take_half_of_a_small_pool_unless_their_number_is_set(bool isMariaDb, string pool, int? chosen, int expected)
    {
        NewDatabase database = await (isMariaDb ? mariaDb.NewDatabaseAsync() : postgres.NewDatabaseAsync());
        await using Replica replica = await StartAsync(database.WithPool(pool), chosen);

        await FillAndRequestAsync([replica], expected);

        _starts.ShouldBe(expected);
        await FinishAsync(database);
    }

    [SkippableFact]
    public async Task The_applications_of_a_host_share_that_half()
    {
        NewDatabase database = await postgres.NewDatabaseAsync();
        await using Replica replica = await database.WithPool(";Maximum Pool Size=12").StartAsync(services =>
        {
            foreach (string name in new[] { "shop", "mail" })
                services.AddTenure<Shop>(name).MigrateAtStartup().AddJob<Idle>($"{name}-job", Schedule.Never, (_, _) => Task.CompletedTask);
        });

        await Eventually.IsTrueAsync("both sets have started", () => replica.Log.Texts.Count(IsStart) == 2);

        replica.Log.Texts.Where(IsStart).ShouldAllBe(line => line.Contains("up to 3 jobs", StringComparison.Ordinal));

        static bool IsStart(string line) => line.Contains("at a time", StringComparison.Ordinal);
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData("transaction", 20, 3, 12)]
    [InlineData("transaction", 8, 2, 4)]
    [InlineData("transaction", 3, 1, 2)]
    [InlineData("session", 16, 1, 10)]
    public async Task Runs_of_all_replicas_leave_room_in_PgBouncer(string mode, int sessions, int count, int atLeast)
    {
        Installed.Program("pgbouncer", "pgbouncer");
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using Pooler pooler = await Pooler.StartAsync(server, mode, sessions);
        NewDatabase direct = await postgres.NewDatabaseAsync() with { ConnectionString = server.ConnectionString };
        NewDatabase database = direct with { ConnectionString = $"{pooler.ConnectionString};No Reset On Close={mode != "session"}" };
        // Many fences that are created at once would stall a small pooler, and leases of a minute make the retry slow.
        await using (Replica first = await StartAsync(direct, chosen: null))
        {
            await FillAndRequestAsync([first], runs: 1);
            await FinishAsync(direct);
        }

        Replica[] replicas = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => StartAsync(database, chosen: null)));

        await FillAndRequestAsync(replicas, atLeast);

        _starts.ShouldBeLessThan(sessions);
        await FinishAsync(database);
        foreach (Replica replica in replicas) await replica.DisposeAsync();
        using NpgsqlConnection pooled = new(database.ConnectionString);
        NpgsqlConnection.ClearPool(pooled);
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData("session", true)]
    [InlineData("transaction", false)]
    [InlineData("statement", false)]
    public async Task Only_a_pooler_in_session_mode_keeps_a_session(string mode, bool isKept)
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using Pooler pooler = await Pooler.StartAsync(server, mode, sessions: 5);
        await using NpgsqlDataSource pooled = NpgsqlDataSource.Create(pooler.ConnectionString + ";Pooling=false;Timeout=60");
        await using NpgsqlDataSource direct = NpgsqlDataSource.Create(server.ConnectionString + ";Pooling=false;Timeout=60");
        await using NpgsqlConnection behind = await pooled.OpenConnectionAsync(), before = await direct.OpenConnectionAsync();

        (await PostgresPooler.KeepsSessionAsync(behind, pooled.OpenConnectionAsync, CancellationToken.None)).ShouldBe(isKept);
        (await PostgresPooler.KeepsSessionAsync(before, direct.OpenConnectionAsync, CancellationToken.None)).ShouldBeTrue();
    }

    private Task<Replica> StartAsync(NewDatabase database, int? chosen) => database.StartAsync(services =>
    {
        TenureBuilder shop = services.AddTenure<Shop>("shop").MigrateAtStartup()
            .UseTenants<Idle>((_, _) => Task.FromResult(Enumerable.Range(0, Tenants).Select(number => $"t{number}")))
            .AddAtomicTenantJob<Shop>("bill", Schedule.Never, async (context, tenant, token) =>
            {
                Interlocked.Increment(ref _starts);
                await context.AddOrderAsync(tenant);
                await _mayEnd.Task.WaitAsync(token);
            });
        shop.Configure(options => options.ConfigureJobSet(set =>
        {
            set.MaxConcurrentRuns = chosen;
            // The binder also writes back the options that the configuration lacks.
            new ConfigurationBuilder().AddInMemoryCollection([new("SourceInterval", "00:00:10")]).Build().Bind(set);
        }));
    });

    /// <summary>Requests all runs, and sends a request of the application when the given number of them hold their connections.</summary>
    private async Task FillAndRequestAsync(Replica[] replicas, int runs)
    {
        JobSet jobs = replicas[0].Services.GetRequiredService<JobSet>();
        await jobs.RefreshAsync();
        await Task.WhenAll(Enumerable.Range(0, Tenants).Select(number => jobs.GetJob($"bill:t{number}").RunNowAsync()));
        await Eventually.IsTrueAsync($"{runs} runs have begun", () => Volatile.Read(ref _starts) >= runs);
        foreach (Replica replica in replicas)
        {
            await Eventually.IsTrueAsync("the replica's slots are taken", async _ =>
                (await replica.CheckHealthAsync()).Entries["jobs-shop"].Description!.Contains("jobs wait", StringComparison.Ordinal));
            await using AsyncServiceScope request = replica.Services.CreateAsyncScope();
            (await request.ServiceProvider.GetRequiredService<Shop>().Orders.CountAsync()).ShouldBe(0);
        }
    }

    private async Task FinishAsync(NewDatabase database)
    {
        _mayEnd.SetResult();
        await Eventually.IsTrueAsync("all are billed", async _ => (await database.ReadAsync()).Length == Tenants);
        _starts.ShouldBe(Tenants);
        await using Shop shop = database.Open();
        await shop.Orders.ExecuteDeleteAsync();
        (_starts, _mayEnd) = (0, new(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
