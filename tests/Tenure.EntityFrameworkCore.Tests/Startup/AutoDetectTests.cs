using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.EntityFrameworkCore.Tests.Application;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>With <c>ServerVersion.AutoDetect</c>, a context cannot be created while its server is down.</summary>
[Trait("Category", "All")]
public sealed class AutoDetectTests
{
    private readonly LineLog _log = new(LogLevel.Warning);
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [SkippableTheory]
    [InlineData("election")]
    [InlineData("application")]
    public async Task A_host_that_starts_before_its_database_waits_for_it(string kind)
    {
        await using MySqlServer server = await MySqlServer.StartMariaDbAsync();
        using IHost host = Build(server.ConnectionString, services =>
        {
            if (kind == "election") services.AddLeaderElection("shop").UseSql().FenceDbContext<Shop>().RunWhileLeader<Writer>();
            else services.AddTenure<Shop>("shop").AddAtomicJob<Writer>("job", "@every 1s", (writer, _) => writer.WriteAsync());
        });
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
        {
            Shop shop = scope.ServiceProvider.GetRequiredService<Shop>();
            await shop.Database.EnsureCreatedAsync();
            await shop.Database.CreateFenceAsync("shop");
        }

        await server.KillAsync();
        Task start = Task.Run(() => host.StartAsync());
        await Task.WhenAny(start, _log.WaitForAsync("ContextAwaited", nameof(Shop)));
        await server.ServeAsync();

        await start.WaitAsync(Eventually.Deadline);
        await _written.Task.WaitAsync(Eventually.Deadline);
        await host.StopAsync();
    }

    [Fact]
    public async Task The_wait_ends_with_the_hosts_time_for_the_startup()
    {
        using PortLease closed = PortLease.Take();
        using IHost host = Build($"Server=127.0.0.1;Port={closed.Number}", services => services
            .Configure<HostOptions>(options => options.StartupTimeout = TimeSpan.FromMilliseconds(400))
            .AddLeaderElection("shop").UseSql().RunWhileLeader<Writer>());

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Run(() => host.StartAsync()).WaitAsync(Eventually.Deadline));

        _log.TextsOf("ContextAwaited").ShouldHaveSingleItem().ShouldContain("AutoDetect");
    }

    [SkippableFact]
    public async Task A_raise_during_an_outage_fails_and_is_not_left_to_the_tenants()
    {
        await using MySqlServer server = await MySqlServer.StartMariaDbAsync();
        using IHost host = Build(
            server.ConnectionString, services => services.AddLeaderElection("shop").UseInMemory().FenceDbContext<Shop>());
        IFence fence = HostedElection.Find(host.Services, "shop")!.Fences.Single();

        await server.KillAsync();

        await Should.ThrowAsync<DbException>(fence.RaiseAsync(FencingToken.Create("shop", 1, "a")));
    }

    /// <summary>Oracle's provider needs no version, but says that the database of a server that is down does not exist.</summary>
    [Fact]
    public async Task A_migration_with_Oracles_provider_waits_for_its_server()
    {
        using PortLease closed = PortLease.Take();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services
            .AddDbContext<Shop>(options => TestContext.AllowMany(options).UseMySQL($"Server=127.0.0.1;Port={closed.Number};Database=shop"))
            .AddTenure<Shop>("shop").MigrateAtStartup(step => step.WaitTimeout = TimeSpan.FromSeconds(3));
        using IHost host = builder.Build();

        (await Should.ThrowAsync<StartupStepException>(() => host.StartAsync())).Message.ShouldContain("has waited");
    }

    /// <summary>The provider cannot migrate with <c>ConnectionReset=true</c>, so a guard must do without it.</summary>
    [SkippableFact]
    public async Task Oracles_provider_migrates_and_writes_to_a_guarded_table_with_its_defaults()
    {
        await using MySqlServer server = await MySqlServer.StartMySqlAsync();
        string database = $"Server=127.0.0.1;Port={server.Port};Database=app;User ID=root;SslMode=Disabled";

        await using Replica replica = await Replica.StartAsync(services =>
        {
            services.AddDbContext<Stock>(Configure).AddTenure<Stock>("shop");
            services.AddDbContext<Guarded>(Configure).AddWorkTester().AddTenure<Guarded>("shop").MigrateAtStartup()
                .AddJob<Guarded>("note", Schedule.Never, (db, token) => db.Add(new Note { Id = 1 }).Context.SaveChangesAsync(token));
        });
        await replica.Services.GetRequiredService<WorkTester>().RunJobAsync("note");

        await using AsyncServiceScope request = replica.Services.CreateAsyncScope();
        DbSet<Note> all = request.ServiceProvider.GetRequiredService<Guarded>().Set<Note>();
        await Should.ThrowAsync<DbException>(all.ExecuteDeleteAsync());
        (await all.CountAsync()).ShouldBe(1);

        void Configure(DbContextOptionsBuilder options) => TestContext.AllowMany(options).UseMySQL(database);
    }

    private IHost Build(string database, Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        add(builder.Services.AddSingleton(_written).AddDbContext<Shop>(options =>
            TestContext.AllowMany(options).UseMySql(database, ServerVersion.AutoDetect(database))));
        return builder.Build();
    }

    private sealed class Guarded(DbContextOptions<Guarded> options) : TestContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Note>().WrittenOnlyByLeader("shop");
    }

    private sealed class Writer(Shop shop, TaskCompletionSource written) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => WriteAsync();

        public async Task WriteAsync()
        {
            await shop.AddOrderAsync("work");
            written.TrySetResult();
        }
    }
}
