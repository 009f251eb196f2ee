using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Configuration;
using Npgsql;
using Tenure.Laws;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A request allocates hardly more than it does without Tenure, and the shortcuts for that change no behaviour.</summary>
public sealed class RequestCostTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>
{
    [Theory]
    [InlineData(false, 1.2)]
    [InlineData(true, 1.125)]
    public async Task A_read_allocates_hardly_more(bool isPooled, double ratio)
    {
        await database.ResetAsync();
        await using ServiceProvider without = Services().BuildServiceProvider();
        await using ServiceProvider with = WithTenure<Shop>(Services());

        // A container allocates more until it has compiled its factories, which it does in the background.
        await Eventually.IsTrueAsync($"a ratio below {ratio}", () => BytesOf(with, Read) < ratio * BytesOf(without, Read));

        IServiceCollection Services() => isPooled
            ? new ServiceCollection().AddLogging().AddDbContextPool<Shop>(options => database.Configure(options))
            : new ServiceCollection().AddLogging().AddDbContext<Shop>(options => database.Configure(options));

        static void Read(IServiceProvider scope) => scope.GetRequiredService<Shop>().Orders.Count().ShouldBe(1);
    }

    [Theory]
    [InlineData("options")]
    [InlineData("data source")]
    public async Task The_injected_connection_does_without_the_services_of_a_context(string way)
    {
        using Tenancy tenancy = new(way);
        using ServiceProvider host = Host<Chooser>(tenancy);

        await Eventually.IsTrueAsync("half of a context's bytes at most", () =>
            2 * BytesOf(host, scope => scope.GetRequiredService<DbConnection>())
            < BytesOf(host, scope => scope.GetRequiredService<Chooser>().Database.GetDbConnection()));
    }

    [Theory]
    [InlineData("options")]
    [InlineData("data source")]
    [InlineData("name")]
    [InlineData("constructor")]
    [InlineData("OnConfiguring")]
    [InlineData("interceptor")]
    [InlineData("middleware")]
    public void The_injected_connection_follows_the_tenant_of_each_request(string way)
    {
        using Tenancy tenancy = new(way);
        using ServiceProvider host = way == "OnConfiguring" ? Host<LateChooser>(tenancy) : Host<Chooser>(tenancy);

        foreach (string tenant in new[] { "shared", "shared", "acme", "acme", "globex", "shared" })
        {
            tenancy.Current = tenant;
            using IServiceScope request = host.CreateScope();
            if (way == "middleware") tenancy.Redirect(request.ServiceProvider.GetRequiredService<Chooser>());
            request.ServiceProvider.GetRequiredService<DbConnection>().Database.ShouldBe(tenant);
        }
    }

    [Theory]
    [InlineData("middleware")]
    [InlineData("options")]
    public async Task The_connection_of_a_plain_context_is_cheap_and_still_follows_each_request(string way)
    {
        using Tenancy tenancy = new(way);
        using ServiceProvider host = WithTenure<Plain>(new ServiceCollection().AddLogging().AddDbContext<Plain>(options =>
            options.UseNpgsql($"Host=127.0.0.1;Database={(way == "options" ? tenancy.Current : "shared")}")
                .ConfigureWarnings(warnings => warnings.Ignore(CoreEventId.ManyServiceProvidersCreatedWarning))));

        await Eventually.IsTrueAsync("fewer bytes than the options", () =>
            BytesOf(host, scope => scope.GetRequiredService<DbConnection>())
            < BytesOf(host, scope => scope.GetRequiredService<DbContextOptions<Plain>>()));

        foreach (string tenant in Enumerable.Repeat("shared", 300).Concat(["acme", "shared", "globex"]))
        {
            tenancy.Current = tenant;
            using IServiceScope request = host.CreateScope();
            if (way == "middleware" && tenant != "shared") tenancy.Redirect(request.ServiceProvider.GetRequiredService<Plain>());
            request.ServiceProvider.GetRequiredService<DbConnection>().Database.ShouldBe(tenant);
        }
    }

    [Fact]
    public async Task A_context_that_has_raised_no_events_in_a_request_raises_them_at_once_in_a_work()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InRequestAsync(async shop =>
        {
            DateTimeOffset began = DateTimeOffset.UtcNow;
            await shop.Orders.CountAsync();
            var connections = shop.GetService<IRelationalConnectionDiagnosticsLogger>();
            var commands = shop.GetService<IRelationalCommandDiagnosticsLogger>();

            commands.Interceptors.ShouldBeNull();
            leader.InWork(() => commands.Interceptors).ShouldNotBeNull();
            leader.InWork(() => commands.ShouldLogCommandCreate(began)).ShouldBeTrue();
            leader.InWork(() => connections.ShouldLogConnectionOpen(began) && connections.ShouldLogConnectionClose(began)).ShouldBeTrue();
        });
    }

    [Fact]
    public async Task The_interceptors_of_the_application_see_each_request()
    {
        Counter counter = new();
        await using Leader leader = await Leader.StartAsync(database, election =>
            election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options => database.Configure(options.AddInterceptors(counter))));

        await leader.InRequestAsync(async shop =>
        {
            await shop.Orders.CountAsync();
            await shop.Orders.CountAsync();
            counter.Events.Count(each => each.Context == shop).ShouldBe(4);
        });
    }

    private static long BytesOf(IServiceProvider host, Action<IServiceProvider> request) => Allocations.Of(() =>
    {
        using IServiceScope scope = host.CreateScope();
        request(scope.ServiceProvider);
    });

    private static ServiceProvider Host<TContext>(Tenancy tenancy)
        where TContext : DbContext => WithTenure<TContext>(
        new ServiceCollection().AddLogging().AddSingleton(tenancy).AddSingleton(tenancy.Configuration)
            .AddDbContext<TContext>(tenancy.Configure));

    private static ServiceProvider WithTenure<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        services.AddTenure<TContext>("shop");
        return services.BuildServiceProvider();
    }

    /// <summary>Chooses a database in one of several ways. No connection is opened.</summary>
    private sealed class Tenancy(string way) : DbConnectionInterceptor, IDisposable
    {
        private readonly Dictionary<string, NpgsqlDataSource> _sources = [];

        public string Way => way;

        public IConfiguration Configuration { get; } = new ConfigurationBuilder().AddInMemoryCollection().Build();

        public string Current { get; set; } = "shared";

        private string Text => $"Host=127.0.0.1;Database={Current}";

        public void Configure(DbContextOptionsBuilder options)
        {
            Configuration["ConnectionStrings:Shop"] = way == "name" ? Text : null;
            if (!_sources.ContainsKey(Current)) _sources[Current] = NpgsqlDataSource.Create(Text);
            _ = way switch
            {
                "options" => options.UseNpgsql(Text),
                "data source" => options.UseNpgsql(_sources[Current]),
                "name" => options.UseNpgsql("Name=ConnectionStrings:Shop"),
                _ => options.UseNpgsql("Host=127.0.0.1;Database=shared"),
            };
            if (way == "interceptor" && Current != "shared") options.AddInterceptors(this);
            TestContext.AllowMany(options);
        }

        public void Redirect(DbContext context)
        {
            if (Current != "shared") context.Database.SetConnectionString(Text);
        }

        public override InterceptionResult<DbConnection> ConnectionCreating(
            ConnectionCreatingEventData eventData, InterceptionResult<DbConnection> result) =>
            InterceptionResult<DbConnection>.SuppressWithResult(new NpgsqlConnection(Text));

        public void Dispose()
        {
            foreach (NpgsqlDataSource source in _sources.Values) source.Dispose();
        }
    }

    private sealed class Chooser : DbContext
    {
        public Chooser(DbContextOptions<Chooser> options, Tenancy tenancy)
            : base(options)
        {
            if (tenancy.Way == "constructor") tenancy.Redirect(this);
        }
    }

    private sealed class Plain(DbContextOptions<Plain> options) : DbContext(options);

    private sealed class LateChooser(DbContextOptions<LateChooser> options, Tenancy tenancy) : DbContext(options)
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseNpgsql($"Host=127.0.0.1;Database={tenancy.Current}");
    }

    private sealed class Counter : DbCommandInterceptor, IDbConnectionInterceptor
    {
        public ConcurrentQueue<DbContextEventData> Events { get; } = [];

        public override DbCommand CommandCreated(CommandEndEventData eventData, DbCommand result)
        {
            Events.Enqueue(eventData);
            return result;
        }

        public Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData)
        {
            Events.Enqueue(eventData);
            return Task.CompletedTask;
        }
    }
}
