using System.Data;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Internal;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Contexts of other modules, pools and factories. A test's own thread has no leadership, like a callback.</summary>
public sealed class OtherContextTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>
{
    private const string Insert = "INSERT INTO orders (text) VALUES ('other')";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FenceDbContext_fences_the_contexts_of_one_database_and_reports_the_others(bool isPooled)
    {
        await using Leader leader = await Leader.StartAsync(database, election =>
        {
            election.FenceDbContext<Shop>();
            election.Services.AddDbContext<Shop>(Configure).AddDbContext<Elsewhere>(options => options.UseSqlite("Data Source=:memory:"));
            _ = isPooled ? election.Services.AddDbContextPool<Warehouse>(Configure) : election.Services.AddDbContext<Warehouse>(Configure);
        });
        await using AsyncServiceScope request = leader.Services.CreateAsyncScope();

        await WriteAsync<Warehouse>(leader.WorkServices);
        await leader.SupersedeAsync();
        await Should.ThrowAsync<FenceRefusedException>(() => WriteAsync<Warehouse>(leader.WorkServices));
        await WriteAsync<Warehouse>(request.ServiceProvider);
        await leader.WorkServices.GetRequiredService<Elsewhere>().Database.ExecuteSqlRawAsync("CREATE TABLE notes (id int)");

        (await database.ReadAsync()).ShouldBe(["seed", "other", "other"]);
        leader.Warnings.ShouldHaveSingleItem().ShouldContain("FenceDbContext<Elsewhere>()");
    }

    [Fact]
    public async Task The_applications_own_pool_is_fenced_if_it_is_registered()
    {
        await using Leader leader = await StartAsync(election => election.FenceDbContext<Warehouse>().Services
            .AddDbContextFactory<Warehouse>(Configure).AddSingleton<IDbContextFactory<Warehouse>>(CreatePool));
        await leader.SupersedeAsync();

        for (int lease = 0; lease < 2; lease++)
        {
            await Should.ThrowAsync<FenceRefusedException>(() => WriteWithFactoryAsync<Warehouse>(leader.WorkServices));
            await WriteWithFactoryAsync<Warehouse>(leader.Services);
        }

        leader.Warnings.ShouldBeEmpty();

        static PooledDbContextFactory<Warehouse> CreatePool(IServiceProvider services) =>
            new(services.GetRequiredService<DbContextOptions<Warehouse>>());
    }

    [Fact]
    public async Task A_scope_that_a_factorys_context_opens_is_fenced()
    {
        await using Leader leader =
            await StartAsync(election => election.FenceDbContext<Publishing>().Services.AddDbContextFactory<Publishing>(Configure));
        await using Publishing context = leader.WorkServices.GetRequiredService<IDbContextFactory<Publishing>>().CreateDbContext();
        await using AsyncServiceScope handler = context.Scopes.CreateAsyncScope();
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => WriteAsync<Shop>(handler.ServiceProvider));
    }

    [Fact]
    public async Task Leader_work_gets_the_error_if_a_retry_meets_a_dirty_second_context()
    {
        await using Leader leader = await Leader.StartAsync(database, retry: true);
        Shop shop = leader.WorkServices.GetRequiredService<Shop>();
        await using Shop second = new(leader.WorkServices.GetRequiredService<DbContextOptions<Shop>>());
        second.Database.SetDbConnection(shop.Database.GetDbConnection());
        int calls = 0;

        await Should.ThrowAsync<EndOfStreamException>(() => shop.Database.ExecuteFencedAsync(async token =>
        {
            second.Add(new Order { Text = "twice" });
            if (++calls == 1) throw new EndOfStreamException();
            await second.Database.UseTransactionAsync(shop.Database.CurrentTransaction!.GetDbTransaction(), token);
            await second.SaveChangesAsync(token);
        }));

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [Fact]
    public async Task The_end_of_a_context_does_not_touch_a_connection_that_the_work_has_disposed_of()
    {
        await using Leader leader = await Leader.StartAsync(database, election => election
            .FenceDbContext<Shop>(new() { Dialect = SqlDialect.Sqlite })
            .Services.AddDbContext<Shop>(options => database.Configure(options)));

        await leader.InWorkAsync(async shop =>
        {
            using FragileConnection own = new(shop.Database.GetConnectionString());
            shop.Database.SetDbConnection(own);
            await shop.AddOrderAsync("work");
        });

        (await database.ReadAsync()).ShouldBe(["seed", "work"]);
    }

#pragma warning disable EF1001 // The original service is a stand-in for an EF Core that no longer calls ours.
    [Fact]
    public async Task The_host_does_not_start_if_a_hook_into_EF_Core_is_not_called() =>
        (await Should.ThrowAsync<InvalidOperationException>(() => StartAsync(election =>
            election.Services.ConfigureDbContext<Shop>(options => options.ReplaceService<IDbSetInitializer, DbSetInitializer>()))))
            .Message.ShouldMatch("cannot fence Shop: the self-test .* a new context was not noticed");
#pragma warning restore EF1001

    private static Task<int> WriteAsync<TContext>(IServiceProvider services)
        where TContext : DbContext => services.GetRequiredService<TContext>().Database.ExecuteSqlRawAsync(Insert);

    private static async Task WriteWithFactoryAsync<TContext>(IServiceProvider services)
        where TContext : DbContext
    {
        await using TContext context = await services.GetRequiredService<IDbContextFactory<TContext>>().CreateDbContextAsync();
        await context.Database.ExecuteSqlRawAsync(Insert);
    }

    private void Configure(DbContextOptionsBuilder options) => database.Configure(options);

    private Task<Leader> StartAsync(Action<LeaderElectionBuilder> register) => Leader.StartAsync(database, election =>
    {
        election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(Configure);
        register(election);
    });

    private sealed class Warehouse(DbContextOptions<Warehouse> options) : TestContext(options);

    private sealed class Elsewhere(DbContextOptions<Elsewhere> options) : TestContext(options);

    private sealed class Publishing(DbContextOptions<Publishing> options, IServiceScopeFactory scopes) : TestContext(options)
    {
        public IServiceScopeFactory Scopes => scopes;
    }

    /// <summary>A stand-in for a profiler's wrapper, which has no state after its disposal.</summary>
    private sealed class FragileConnection(string? connectionString) : SqliteConnection(connectionString)
    {
        private bool _isDisposed;

        public override ConnectionState State => _isDisposed ? throw new ObjectDisposedException(nameof(FragileConnection)) : base.State;

        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            _isDisposed = true;
        }
    }
}
