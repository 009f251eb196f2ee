using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>With <c>ServerVersion.AutoDetect</c>, a context cannot be created while its server is down.</summary>
[Trait("Category", "All")]
public sealed class AutoDetectTests
{
    private const string Often = "@every 1s";

    private readonly LineLog _log = new(LogLevel.Warning);
    private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [SkippableTheory]
    [InlineData("election")]
    [InlineData("jobs")]
    [InlineData("application")]
    public async Task A_host_that_starts_before_its_database_waits_for_it(string kind)
    {
        await using MySqlServer server = await MySqlServer.StartMariaDbAsync();
        using IHost host = Build(server.ConnectionString, services =>
        {
            if (kind == "election") services.AddLeaderElection("shop").UseSql().FenceDbContext<Shop>().RunOnSchedule<Writer>(Often);
            else if (kind == "jobs") services.AddJobs("shop").UseSql().FenceDbContext<Shop>().Add<Writer>("job", Often);
            else services.AddTenure<Shop>("shop").AddAtomicJob<Writer>("job", Often, (writer, _) => writer.WriteAsync());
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
            .AddLeaderElection("shop").UseSql().RunOnSchedule<Writer>(Often));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Run(() => host.StartAsync()).WaitAsync(Eventually.Deadline));

        _log.TextsOf("ContextAwaited").ShouldHaveSingleItem().ShouldContain("AutoDetect");
    }

    [Fact]
    public async Task A_raise_during_an_outage_fails_and_is_not_left_to_the_tenants()
    {
        using PortLease closed = PortLease.Take();
        using IHost host = Build(
            $"Server=127.0.0.1;Port={closed.Number}", services => services.AddLeaderElection("shop").UseInMemory().FenceDbContext<Shop>());
        IFence fence = HostedElection.Find(host.Services, "shop")!.Fences.Single();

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

    private IHost Build(string database, Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        add(builder.Services.AddSingleton(_written).AddDbContext<Shop>(options =>
            TestContext.AllowMany(options).UseMySql(database, ServerVersion.AutoDetect(database))));
        return builder.Build();
    }

    private sealed class Writer(Shop shop, TaskCompletionSource written) : IScheduledWork
    {
        public Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) => WriteAsync();

        public async Task WriteAsync()
        {
            await shop.AddOrderAsync("work");
            written.TrySetResult();
        }
    }
}
