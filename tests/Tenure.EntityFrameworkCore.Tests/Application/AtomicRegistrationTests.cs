using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using static Tenure.EntityFrameworkCore.Tests.AtomicHost;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Atomic runs in hosts without EF Core, in seeds, and with several databases.</summary>
public sealed class AtomicRegistrationTests : IDisposable
{
    private const string Insert = "INSERT INTO orders (text) VALUES (@text)";

    private readonly TempFolder _folder = new(inMemory: true);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, false, "job,saw 1")]
    [InlineData(true, true, "")]
    [InlineData(false, true, "job,saw 1")]
    public async Task Dapper_needs_no_context(bool isAtomic, bool fails, string rows)
    {
        await CreateAsync("shop");
        using IHost host = await StartAsync(services =>
        {
            TenureBuilder tenure = services.AddSingleton(SqliteFactory.Instance.CreateDataSource(Connection("shop"))).AddTenure("shop");
            services.AddSingleton<ConnectionFactory>();
            tenure.ConfigureElections(election => election.CreatePerLeadership<ConnectionFactory>());
            if (isAtomic) tenure.AddAtomicJob<Code>("job", Schedule.Never, RunAsync);
            else tenure.AddJob<Code>("job", Schedule.Never, RunAsync);
        });

        Exception? failure = await Record.ExceptionAsync(() => host.Services.GetRequiredService<WorkTester>().RunJobAsync("job"));

        (failure?.GetType()).ShouldBe(fails ? typeof(FormatException) : null, failure?.ToString());
        (await ReadAsync("shop")).ShouldBe(rows);

        async Task RunAsync(Code job, CancellationToken token)
        {
            await using (DbConnection connection = await job.Services.GetRequiredService<ConnectionFactory>().OpenAsync(token))
                await connection.ExecuteAsync(Insert, new { text = "job" });
            await job.PublishAsync(handler => handler.Connection.ExecuteAsync(
                "INSERT INTO orders (text) SELECT 'saw ' || count(*) FROM orders"));
            if (fails) throw new FormatException();
        }
    }

    [Fact]
    public async Task A_seed_with_handlers_has_one_whole_effect()
    {
        await CreateAsync("shop");

        await Should.ThrowAsync<StartupStepException>(StartAsync(services => AddSeed(services, fails: true)));
        (await ReadAsync("shop")).ShouldBe("");
        for (int start = 0; start < 2; start++) (await StartAsync(services => AddSeed(services, fails: false))).Dispose();

        (await ReadAsync("shop")).ShouldBe("own transaction,saw 1,last");

        void AddSeed(IServiceCollection services, bool fails) =>
            AddTenants(services).SeedAtStartup<Code>("seed", "1", (seed, token) => SeedAsync(seed, fails, token));

        static async Task SeedAsync(Code seed, bool fails, CancellationToken token)
        {
            await seed.Shop.Database.BeginTransactionAsync(token);
            await seed.Shop.AddOrderAsync("own transaction");
            await seed.Shop.Database.CommitTransactionAsync(token);
            await seed.PublishAsync(handler => handler.Shop.AddOrderAsync($"saw {handler.Shop.Orders.Count()}"));
            await seed.Shop.AddOrderAsync("last");
            if (fails) throw new FormatException();
        }
    }

    [Theory]
    [InlineData("reads", "copy of 0")]
    [InlineData("context", "")]
    [InlineData("Dapper", "")]
    public async Task A_tenants_job_commits_in_its_own_database_and_only_reads_another(string way, string rows)
    {
        await CreateAsync("shop", "north");
        using IHost host = await StartAsync(services => AddTenants(services).AddAtomicTenantJob<Code>(
            "job", Schedule.Never, (job, _, token) => job.PublishAsync(async other =>
            {
                other.Services.GetRequiredService<CurrentTenant>().Id = "shop";
                int count = await other.Shop.Orders.CountAsync(token) + await other.Connection.ExecuteScalarAsync<int>("SELECT 0");
                await job.Shop.AddOrderAsync($"copy of {count}");
                if (way == "context") await Record.ExceptionAsync(() => other.Shop.AddOrderAsync("other"));
                if (way == "Dapper") await Record.ExceptionAsync(() => other.Connection.ExecuteAsync(Insert, new { text = "other" }));
            })));

        Exception? failure = await Record.ExceptionAsync(() => host.Services.GetRequiredService<WorkTester>().RunJobAsync("job", "north"));

        (failure?.Message.Contains("has another database", StringComparison.Ordinal))
            .ShouldBe(way == "reads" ? null : true, failure?.ToString());
        failure?.Message.ShouldEndWith("register it with AddJob.");
        (await ReadAsync("north")).ShouldBe(rows);
        (await ReadAsync("shop")).ShouldBe("");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_filters_context_and_the_default_connection_have_the_jobs_tenant(bool isAtomic)
    {
        await CreateAsync("shop", "north", "other");
        using IHost host = await StartAsync(services =>
        {
            services.AddDbContext<Other>(options => TestContext.AllowMany(options).UseSqlite(Connection("other")))
                .AddTenure<Other>("first");
            TenureBuilder tenure = AddTenants(services).AddFilter(async (run, next) =>
            {
                await run.Services.GetRequiredService<Shop>().Orders.CountAsync();
                await next(run);
            });
            if (isAtomic) tenure.AddAtomicTenantJob<Code>("job", Schedule.Never, (job, _, _) => RunAsync(job));
            else tenure.AddTenantJob<Code>("job", Schedule.Never, (job, _, _) => RunAsync(job));
        });

        await host.Services.GetRequiredService<WorkTester>().RunJobAsync("job", "north");

        (await ReadAsync("north")).ShouldBe("Dapper,context");

        static async Task RunAsync(Code job)
        {
            await job.Connection.ExecuteAsync(Insert, new { text = "Dapper" });
            await job.Shop.AddOrderAsync("context");
        }
    }

    [Theory]
    [InlineData(false, "admin,key for 1")]
    [InlineData(true, "")]
    public async Task A_singleton_that_saves_in_a_scope_of_its_own_joins_the_seed(bool fails, string rows)
    {
        await CreateAsync("shop");

        Exception? failure = await Record.ExceptionAsync(async () => (await StartAsync(services =>
            AddTenants(services.AddSingleton<KeyStore>()).SeedAtStartup<Code>("seed", "1", SeedAsync))).Dispose());

        (failure?.GetBaseException().GetType()).ShouldBe(fails ? typeof(FormatException) : null, failure?.ToString());
        (await ReadAsync("shop")).ShouldBe(rows);

        async Task SeedAsync(Code seed, CancellationToken _)
        {
            await seed.Shop.AddOrderAsync("admin");
            seed.Services.GetRequiredService<KeyStore>().AddKey();
            if (fails) throw new FormatException();
        }
    }

    [Fact]
    public async Task A_singleton_with_the_data_source_is_refused()
    {
        using IHost host = await StartAsync(services => services
            .AddSingleton(SqliteFactory.Instance.CreateDataSource(Connection("shop"))).AddSingleton<ConnectionFactory>()
            .AddTenure("shop").AddJob<Code>("job", Schedule.Never, async (job, token) =>
                await job.Services.GetRequiredService<ConnectionFactory>().OpenAsync(token)));

        Exception refusal = await Should.ThrowAsync<InvalidOperationException>(
            host.Services.GetRequiredService<WorkTester>().RunJobAsync("job"));

        refusal.Message.ShouldContain("The singleton ConnectionFactory has a DbDataSource");
    }

    [Fact]
    public async Task A_missing_folder_of_SQLite_is_named()
    {
        Exception refusal = await Should.ThrowAsync<InvalidOperationException>(StartAsync(
            services => services.AddSingleton(SqliteFactory.Instance.CreateDataSource(Connection("missing/shop"))).AddTenure("shop"),
            hasTester: false));

        refusal.Message.ShouldContain($"The folder '{_folder["missing"]}'");
    }

    private static async Task<IHost> StartAsync(Action<IServiceCollection> register, bool hasTester = true)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        register(hasTester ? builder.Services.AddWorkTester() : builder.Services);
        IHost host = builder.Build();
        try
        {
            await host.StartAsync();
            return host;
        }
        catch
        {
            host.Dispose();
            throw;
        }
    }

    private TenureBuilder AddTenants(IServiceCollection services) => services.AddScoped<CurrentTenant>()
        .AddDbContext<Shop>((scope, options) =>
            TestContext.AllowMany(options).UseSqlite(Connection(scope.GetRequiredService<CurrentTenant>().Id)))
        .AddTenure<Shop>("shop")
        .UseTenants<CurrentTenant>(
            (_, _) => Task.FromResult<IEnumerable<string>>(["north"]),
            (scope, tenant) => scope.GetRequiredService<CurrentTenant>().Id = tenant);

    private string Connection(string database) => $"Data Source={_folder[$"{database}.db"]};Pooling=false";

    private async Task CreateAsync(params string[] databases)
    {
        foreach (string database in databases)
        {
            await using SqliteConnection connection = new(Connection(database));
            await connection.ExecuteAsync("CREATE TABLE orders (id INTEGER PRIMARY KEY, text TEXT NOT NULL)");
        }
    }

    private async Task<string> ReadAsync(string database)
    {
        await using SqliteConnection connection = new(Connection(database));
        return string.Join(',', await connection.QueryAsync<string>("SELECT text FROM orders ORDER BY id"));
    }

    private sealed class ConnectionFactory(DbDataSource source)
    {
        public ValueTask<DbConnection> OpenAsync(CancellationToken cancellationToken) => source.OpenConnectionAsync(cancellationToken);
    }

    /// <summary>A stand-in for the repository of Data Protection, which stores a key when Identity makes its first token.</summary>
    private sealed class KeyStore(IServiceProvider root)
    {
        public void AddKey()
        {
            using IServiceScope scope = root.CreateScope();
            Shop shop = scope.ServiceProvider.GetRequiredService<Shop>();
            shop.Add(new Order { Text = $"key for {shop.Orders.Count()}" });
            shop.SaveChanges();
        }
    }

    private sealed class Other(DbContextOptions<Other> options) : TestContext(options);

    private sealed class CurrentTenant
    {
        public string Id { get; set; } = "shop";
    }
}
