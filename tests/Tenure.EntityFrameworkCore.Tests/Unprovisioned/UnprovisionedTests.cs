using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Fences that create their tables and add their rows. Each test has tables of its own.</summary>
public abstract class UnprovisionedTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>, IAsyncLifetime
    where TDatabase : Database
{
    private readonly List<IAsyncDisposable> _disposables = [];

    private protected SilentBackend Backend { get; } = new();

    protected TDatabase Database => database;

    protected string Table { get; } = $"tenure_{Guid.NewGuid():n}";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (IAsyncDisposable disposable in _disposables) await disposable.DisposeAsync();
    }

    [SkippableTheory]
    [InlineData("election", "DELETE FROM")]
    [InlineData("election", "DROP TABLE")]
    [InlineData("job", "DELETE FROM")]
    [InlineData("job", "DROP TABLE")]
    [InlineData("partition", "DELETE FROM")]
    [InlineData("batch", "DROP TABLE")]
    public async Task A_former_leader_cannot_replace_a_lost_row(string kind, string loss)
    {
        DbConnection connection = await OpenAsync();
        (SqlFence fence, FencingToken former) = await LeadAsync(kind);
        await RaiseAsync(kind, fence, former);
        (SqlFence next, FencingToken present) = await LeadAsync(kind);
        await RaiseAsync(kind, next, present);
        await connection.ExecuteAsync($"{loss} {Table}");

        (await Should.ThrowAsync<FenceRefusedException>(RaiseAsync(kind, fence, former))).Problem.ShouldBe(FenceProblem.LeaseEnded);
        await Should.ThrowAsync<FenceRefusedException>(fence.ExecuteAsync(await OpenAsync(), former, (_, _, _) => Task.CompletedTask));

        (await TokensAsync(present)).ShouldBeEmpty();
        await next.ExecuteAsync(await OpenAsync(), present, (_, _, _) => Task.CompletedTask);
        (await TokensAsync(present)).ShouldBe([present.ToString()]);
    }

    [SkippableTheory]
    [InlineData("election")]
    [InlineData("job")]
    [InlineData("batch")]
    public async Task Only_the_first_token_is_confirmed_and_a_released_fence_uses_the_rows(string kind)
    {
        (SqlFence fence, FencingToken first) = await LeadAsync(kind);
        await RaiseAsync(kind, fence, first);
        (_, FencingToken second) = await LeadAsync(kind);
        await RaiseAsync(kind, fence, second);
        SqlFenceOptions options = new() { Table = Table };
        SqlFence released = fence.IsGroup ? SqlFence.ForGroup("shop", options) : new("shop", options);

        await released.GetStatusAsync(await OpenAsync());
        await Should.ThrowAsync<FenceRefusedException>(RaiseAsync(kind, released, first));
        await RaiseAsync(kind, released, (await LeadAsync(kind)).Token);

        Backend.Reads.ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_partition_that_was_given_away_gets_no_row_and_does_not_stop_its_batch()
    {
        await using Leadership seat = await Backend.WinAsync("seat");
        Leadership[] all = [.. Enumerable.Range(0, 3).Select(number => Backend.Under(seat, $"shop/{number}"))];
        Backend.AfterRead = () => Task.Run(all[1].Forfeit);

        IReadOnlyList<FenceRefusedException> refusals =
            await SqlFence.ForGroup("shop", Options()).RaiseAsync(await OpenAsync(), [.. all.Select(each => each.Token)]);

        refusals.ShouldHaveSingleItem().Presented.ShouldBe(all[1].Token);
        foreach (Leadership each in all) (await TokensAsync(each.Token)).Length.ShouldBe(each == all[1] ? 0 : 1);
        Backend.Reads.ShouldBe(2);
    }

    [SkippableFact]
    public async Task Replicas_create_the_tables_together()
    {
        List<DbConnection> connections = [];
        for (int replica = 0; replica < 6; replica++) connections.Add(await OpenAsync());
        (_, FencingToken token) = await LeadAsync("job");

        await Task.WhenAll(connections.Select(each => Task.Run(() => new SqlFence("shop", Options()).RaiseAsync(each, token))));

        (await TokensAsync(token)).ShouldBe([token.ToString()]);
    }

    [SkippableFact]
    public async Task No_table_is_created_in_a_transaction_of_the_application()
    {
        DbConnection connection = await OpenAsync();
        (SqlFence fence, FencingToken token) = await LeadAsync("election");
        await using (DbTransaction transaction = await connection.BeginTransactionAsync())
        {
            await connection.ExecuteAsync("DELETE FROM orders", transaction: transaction);
            await Should.ThrowAsync<InvalidOperationException>(fence.TryRaiseAsync(connection, token, createsTables: true, default));
        }

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_host_runs_its_step_and_its_work_where_EnsureCreated_comes_second()
    {
        await database.ResetAsync();
        await using Shop admin = database.Open();
        if (database is SqliteDatabase) await admin.Database.EnsureDeletedAsync();
        DbConnection connection = admin.Database.GetDbConnection();
        await connection.OpenAsync();
        await connection.ExecuteAsync($"DROP TABLE IF EXISTS {(database is PostgresDatabase ? "\"Reports\"" : "Reports")}");
        await connection.ExecuteAsync("DROP TABLE IF EXISTS orders");
        await new SqlFence("other", Options()).GetStatusAsync(connection);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(context => database.Configure(context)).AddTenure<Shop>("shop")
            .Configure(options => options.Fence.Table = Table)
            .ConfigureElections(election => election.UseInMemory())
            .SeedAtStartup<Shop>("seed", "1", (shop, _) => shop.AddOrderAsync("step"))
            .RunWhileLeader<Shop>("shop", (shop, _) => shop.AddOrderAsync("work"));
        using IHost host = builder.Build();
        using (IServiceScope scope = host.Services.CreateScope())
            scope.ServiceProvider.GetRequiredService<Shop>().Database.EnsureCreated().ShouldBeTrue();

        await host.StartAsync();
        await Eventually.IsTrueAsync("the work has written", async _ => await database.ReadAsync() is ["step", "work"]);
        await host.StopAsync();

        string[] empty = [.. await connection.QueryAsync<string>($"SELECT scope FROM {Table} WHERE number = 0")];
        empty.ShouldBe(["shop#shop.startup.seed"]);
    }

    [SkippableFact]
    public async Task A_tenants_first_read_creates_its_tables()
    {
        await database.ResetAsync();
        SqlFenceOptions options = Options();
        options.PerTenant = true;
        using IHost host = Build(options, election => election.RunWhileLeader(WorkAsync));

        await host.StartAsync();
        await Eventually.IsTrueAsync("the work has written", async _ => await database.ReadAsync() is ["seed", "work"]);
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_host_that_must_not_create_tables_says_how_to_get_them()
    {
        await database.ResetAsync();
        SqlFenceOptions options = Options();
        using IHost host = Build(options, election => election.RunWhileLeader(WorkAsync));
        options.CreatesTables = false;

        (await Should.ThrowAsync<FenceException>(host.StartAsync())).Message
            .ShouldContain($"has no table {Table}, and TenureOptions.CreateTables is false: add modelBuilder.HasTenureTables");
    }

    [SkippableFact]
    public async Task A_job_a_leader_and_a_tenant_get_their_rows_with_elections_in_the_same_database()
    {
        await database.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(context => database.Configure(context));
        builder.Services.AddTenure<Shop>("app")
            .Configure(options => options.Fence.Table = Table)
            .ConfigureElections(election => _ = database is PostgresDatabase ? election.UsePostgres<Shop>() : election.UseSql<Shop>())
            .UseTenants<Shop>((_, _) => Task.FromResult<IEnumerable<string>>(["acme"]))
            .AddJob<Shop>("job", "@every 1s", (shop, _) => shop.AddOrderAsync("job"))
            .RunWhileLeader<Shop>("relay", (shop, lost) => WriteAsync(shop, "leader", lost))
            .RunForEachTenant<Shop>("imports", WriteAsync);
        using IHost host = builder.Build();

        await host.StartAsync();
        await Eventually.IsTrueAsync("all have written", async _ => (await database.ReadAsync()).Distinct().Count() == 4);
        await host.StopAsync();

        IEnumerable<string> empty = await (await OpenAsync()).QueryAsync<string>($"SELECT scope FROM {Table} WHERE number = 0");
        empty.ShouldBe(["app", "app#job", "imports/"], ignoreOrder: true);

        static async Task WriteAsync(Shop shop, string text, CancellationToken lost)
        {
            await shop.AddOrderAsync(text);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    [SkippableFact]
    public async Task A_guard_needs_no_declared_tables_and_accepts_a_new_job()
    {
        await database.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Journal>(options => database.Configure(options));
        builder.Services.AddTenure<Journal>("journal")
            .ConfigureElections(election => election.UseInMemory())
            .RunAtStartup<Journal>("create", (journal, token) => journal.GetService<IRelationalDatabaseCreator>().CreateTablesAsync(token))
            .AddJob<Journal>("note", "@every 1s", (journal, token) => journal.Add(new Note()).Context.SaveChangesAsync(token));
        using IHost host = builder.Build();
        DbConnection connection = await OpenAsync();

        await host.StartAsync();
        await Eventually.IsTrueAsync("the job has written", async _ => (await connection.QueryAsync("SELECT * FROM notes")).Any());
        await host.StopAsync();

        await Should.ThrowAsync<DbException>(connection.ExecuteAsync("DELETE FROM notes"));
        await connection.ExecuteAsync("DROP TABLE notes");
    }

    protected static async Task WorkAsync(IServiceProvider services, Leadership leadership, CancellationToken lost)
    {
        Shop shop = services.GetRequiredService<Shop>();
        await shop.Orders.CountAsync(lost);
        await shop.AddOrderAsync("work");
        await Task.Delay(Timeout.Infinite, lost);
    }

    protected SqlFenceOptions Options(int lockSeconds = 60) =>
        new() { Table = Table, AddsRows = true, CreatesTables = true, LockTimeout = TimeSpan.FromSeconds(lockSeconds) };

    protected IHost Build(SqlFenceOptions options, Action<LeaderElectionBuilder> register, Action<DbContextOptionsBuilder>? use = null) =>
        Leader.Build(
            "shop",
            election => register(election.FenceDbContext<Shop>(options)),
            host => host.Services.AddDbContext<Shop>(use ?? (context => database.Configure(context))));

    protected async Task<DbConnection> OpenAsync()
    {
        if (_disposables is []) await database.ResetAsync();
        Shop shop = database.Open();
        _disposables.Add(shop);
        await shop.Database.OpenConnectionAsync();
        return shop.Database.GetDbConnection();
    }

    /// <summary>Returns the fence and the token of a new replica that has just taken over.</summary>
    protected async Task<(SqlFence Fence, FencingToken Token)> LeadAsync(string kind, int lockSeconds = 60)
    {
        if (_disposables is []) await OpenAsync();
        Leadership leadership = await Backend.WinAsync(kind == "election" ? "shop" : "other");
        _disposables.Add(leadership);
        if (kind == "job") leadership.Admit(new TokenOrigin("shop"));
        if (kind is "election" or "job") return (new SqlFence("shop", Options(lockSeconds)), leadership.Token);
        Leadership partition = Backend.Under(leadership, "shop/0");
        _disposables.Add(partition);
        return (SqlFence.ForGroup("shop", Options(lockSeconds)), partition.Token);
    }

    /// <summary>Raises the fence as a host does, which first tries a job's together with others.</summary>
    protected async Task RaiseAsync(string kind, SqlFence fence, FencingToken token)
    {
        DbConnection connection = await OpenAsync();
        if (kind == "job" && (await fence.RaiseTogetherAsync(connection, [token], default)).Count > 0) return;
        if (kind != "batch") await fence.RaiseAsync(connection, token);
        else if (await fence.RaiseAsync(connection, [token]) is [var refusal]) throw refusal;
    }

    protected async Task<string?[]> TokensAsync(FencingToken token) => [.. await (await OpenAsync())
        .QueryAsync<string?>($"SELECT token FROM {Table} WHERE scope = @scope", new { scope = Uri.EscapeDataString(token.Scope) })];

    private sealed class Journal(DbContextOptions<Journal> options) : TestContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Note>().ToTable("notes").WrittenOnlyByLeader("journal");
    }

    private sealed class Note
    {
        public Guid Id { get; set; }
    }
}

public sealed class SqliteUnprovisionedTests(SqliteDatabase database) : UnprovisionedTests<SqliteDatabase>(database)
{
    [Fact]
    public async Task A_file_that_is_open_for_reading_can_be_read()
    {
        await using Shop shop = Database.Open();
        (SqlFence fence, FencingToken token) = await LeadAsync("election");
        shop.Database.SetConnectionString($"{shop.Database.GetConnectionString()};Mode=ReadOnly");
        await shop.Database.OpenConnectionAsync();

        (await fence.TryRaiseAsync(shop.Database.GetDbConnection(), token, createsTables: true, default)).ShouldBeFalse();
    }
}
