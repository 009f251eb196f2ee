using System.Data.Common;
using System.Xml.Linq;
using Dapper;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A log, a cache and Data Protection that keep their data in the job's database. Their stores are stand-ins.</summary>
public sealed class FrameworkServiceTests(PostgresDatabase database, SqliteDatabase sqlite)
    : IClassFixture<PostgresDatabase>, IClassFixture<SqliteDatabase>
{
    private const string Insert = "INSERT INTO orders (text) VALUES (@text)";

    [SkippableTheory]
    [InlineData("log", "own connection")]
    [InlineData("log", "context")]
    [InlineData("log", "container's connection")]
    [InlineData("cache", "own connection")]
    [InlineData("cache", "context")]
    [InlineData("hybrid cache", "own connection")]
    [InlineData("keys", "context")]
    public async Task Their_writes_neither_fail_a_job_nor_are_rolled_back_with_it(string service, string way)
    {
        await using AtomicHost host = new(database) { AddLater = services => AddStore(services, database, service, way) };

        await Should.ThrowAsync<FormatException>(() => host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("before");
            await UseAsync(job.Services, service);
            await job.Shop.AddOrderAsync("after");
            throw new FormatException();
        }));

        (await database.ReadAsync()).ShouldBe(["seed", "stored"]);
    }

    [SkippableFact]
    public async Task A_former_leader_still_logs_and_its_provider_sees_the_leadership()
    {
        await using AtomicHost host = new(database)
        {
            IsAtomic = false,
            AddLater = services => AddStore(services, database, "log", "own connection"),
        };
        await host.StartAsync(job => UseAsync(job.Services, "log"));
        host.Tester.IsFormerLeader = true;

        await Record.ExceptionAsync(() => host.Tester.RunJobAsync(host.Name));

        (await database.ReadAsync()).ShouldBe(["seed", "stored"]);
        host.Services.GetRequiredService<Store>().Scope.ShouldBe(host.Name);
    }

    [SkippableFact]
    public async Task A_suppressed_save_does_not_write_what_the_fence_has_refused()
    {
        await using AtomicHost host = new(database) { IsAtomic = false };
        Exception? refusal = null;
        await host.StartAsync(async job =>
        {
            await Should.ThrowAsync<FenceRefusedException>(() => job.Shop.AddOrderAsync("stale"));
            using IDisposable outside = Leadership.Suppress();
            refusal = await Record.ExceptionAsync(() => job.Shop.AddOrderAsync("with the stale one"));
            job.Shop.ChangeTracker.Clear();
            await job.Shop.AddOrderAsync("audit");
        });
        host.Tester.IsFormerLeader = true;

        await Record.ExceptionAsync(() => host.Tester.RunJobAsync(host.Name));

        refusal.ShouldBeOfType<InvalidOperationException>().Message.ShouldContain("ChangeTracker.Clear()");
        (await database.ReadAsync()).ShouldBe(["seed", "audit"]);
    }

    /// <summary>With a token that can be cancelled, the cache calls the factory without the caller's execution context.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_factory_of_a_cache_stays_in_the_run(bool canBeCancelled)
    {
        using CancellationTokenSource cancellation = new();
        await using AtomicHost host = new(database) { AddLater = services => services.AddHybridCache() };
        int seen = 0;

        await Should.ThrowAsync<FormatException>(() => host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("job");
            seen = await job.Services.GetRequiredService<HybridCache>().GetOrCreateAsync("count", async token =>
            {
                await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
                Shop shop = scope.ServiceProvider.GetRequiredService<Shop>();
                await shop.AddOrderAsync("factory");
                return await shop.Orders.CountAsync(token);
            }, cancellationToken: canBeCancelled ? cancellation.Token : default);
            throw new FormatException();
        }));

        seen.ShouldBe(3);
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task The_factory_of_a_cache_stays_suppressed()
    {
        using CancellationTokenSource cancellation = new();
        await using AtomicHost host = new(database) { IsAtomic = false, AddLater = services => services.AddHybridCache() };
        await host.StartAsync(async job =>
        {
            Shop injected = job.Shop;
            using IDisposable outside = Leadership.Suppress();
            await job.Services.GetRequiredService<HybridCache>().GetOrCreateAsync("audit", async _ =>
            {
                await injected.AddOrderAsync("audit");
                return 1;
            }, cancellationToken: cancellation.Token);
        });
        host.Tester.IsFormerLeader = true;

        await Record.ExceptionAsync(() => host.Tester.RunJobAsync(host.Name));

        (await database.ReadAsync()).ShouldBe(["seed", "audit"]);
    }

    /// <summary>A scoped cache gets the job's own context, and would save the job's changes with its entry.</summary>
    [SkippableFact]
    public async Task A_cache_that_saves_the_context_of_a_former_leader_is_fenced()
    {
        await using AtomicHost host = new(database)
        {
            IsAtomic = false,
            AddLater = services => services.AddScoped<IDistributedCache>(scope => new Store(scope, database, "scope's context")),
        };
        Exception? refusal = null;
        await host.StartAsync(async job =>
        {
            job.Shop.Add(new Order { Text = "stale" });
            refusal = await Record.ExceptionAsync(() => UseAsync(job.Services, "cache"));
        });
        host.Tester.IsFormerLeader = true;

        await Record.ExceptionAsync(() => host.Tester.RunJobAsync(host.Name));

        refusal.ShouldBeOfType<FenceRefusedException>();
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task On_SQLite_the_first_key_does_not_wait_for_the_seed_that_needs_it()
    {
        await sqlite.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(options => sqlite.Configure(options)).AddWorkTester().AddTenure<Shop>("keys")
            .SeedAtStartup<AtomicHost.Code>("seed", "1", async (seed, _) =>
            {
                await seed.Shop.AddOrderAsync("admin");
                await UseAsync(seed.Services, "keys");
            });
        AddStore(builder.Services, sqlite, "keys", "context");
        using IHost host = builder.Build();

        await host.StartAsync();
        await host.StopAsync();

        (await sqlite.ReadAsync()).ShouldBe(["seed", "stored", "admin"]);
    }

    private static void AddStore(IServiceCollection services, Database database, string service, string way)
    {
        services.AddSingleton(host => new Store(host, database, way));
        if (service == "log") services.AddSingleton<ILoggerProvider>(host => host.GetRequiredService<Store>());
        if (service is "cache" or "hybrid cache") services.AddSingleton<IDistributedCache>(host => host.GetRequiredService<Store>());
        if (service == "hybrid cache") services.AddHybridCache();
        if (service != "keys") return;
        services.AddDataProtection();
        // The job must be the first to need a key.
        services.Remove(services.Single(each => each.ImplementationType?.Name == "DataProtectionHostedService"));
        services.AddOptions<KeyManagementOptions>().Configure<Store>((options, store) => options.XmlRepository = store);
    }

    private static async Task UseAsync(IServiceProvider services, string service)
    {
        if (service == "log") services.GetRequiredService<ILogger<Store>>().Log(LogLevel.Critical, default, "", null, (text, _) => text);
        if (service == "cache") await services.GetRequiredService<IDistributedCache>().SetAsync("key", [1]);
        if (service == "hybrid cache") await services.GetRequiredService<HybridCache>().SetAsync("key", 1);
        if (service == "keys") services.GetDataProtector("links").Protect("text");
    }

    /// <summary>Adds one order for each entry that it stores.</summary>
    private sealed class Store(IServiceProvider host, Database database, string way)
        : ILoggerProvider, ILogger, IDistributedCache, IXmlRepository
    {
        private readonly List<XElement> _keys = [];

        public string? Scope { get; private set; }

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Critical;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) Write();
        }

        public byte[]? Get(string key) => null;

        public Task<byte[]?> GetAsync(string key, CancellationToken token = default) => Task.FromResult(Get(key));

        public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => Write();

        public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
            Task.Run(Write, token);

        public void Refresh(string key) => throw new NotSupportedException();

        public Task RefreshAsync(string key, CancellationToken token = default) => throw new NotSupportedException();

        public void Remove(string key) => throw new NotSupportedException();

        public Task RemoveAsync(string key, CancellationToken token = default) => throw new NotSupportedException();

        public IReadOnlyCollection<XElement> GetAllElements() => [.. _keys];

        public void StoreElement(XElement element, string friendlyName)
        {
            Write();
            _keys.Add(element);
        }

        public void Dispose()
        {
        }

        private void Write()
        {
            Scope = Leadership.Current?.Token.Scope;
            using IServiceScope scope = host.CreateScope();
            if (way is "context" or "scope's context")
            {
                Shop shop = (way == "context" ? scope.ServiceProvider : host).GetRequiredService<Shop>();
                shop.Add(new Order { Text = "stored" });
                shop.SaveChanges();
                return;
            }

            using DbConnection connection =
                way == "own connection" ? database.Connect() : scope.ServiceProvider.GetRequiredService<DbConnection>();
            connection.Execute(Insert, new { text = "stored" });
        }
    }
}
