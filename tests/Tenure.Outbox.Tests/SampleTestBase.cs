using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Outbox.Tests;

/// <summary>Gives each test its own database and broker, on which the sample's setup has run.</summary>
public abstract class SampleTestBase(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    protected static readonly ManualPage Page = new("docs/fences/relay.md");

    private readonly string _database = $"shop_{Guid.NewGuid():N}";
    private Shop? _shop;
    private HostedSample? _host;

    private protected NatsServer Broker { get; } = new();

    private protected Shop Shop => _shop!;

    private protected HostedSample Host => _host!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAsync();
        if (_shop is not null) await _shop.DisposeAsync();
        await Broker.DisposeAsync();
    }

    protected async Task SetUpAsync()
    {
        await Broker.ServeAsync();
        _shop = new Shop($"{(await postgres.Server).ConnectionString};Database={_database}", Broker);
        await Shop.RunCommandAsync("setup");
    }

    /// <param name="destination">The URL of a broker, or of the host's own inbox.</param>
    /// <param name="configure">Changes the host's services.</param>
    protected void Start(string? destination = null, Action<IServiceCollection>? configure = null)
    {
        _host = new HostedSample(Shop, destination ?? Broker.Url, configure);
        if (destination is not null && new Uri(destination) is { Scheme: "http" } inbox) Host.UseKestrel(inbox.Port);
        Host.StartServer();
    }

    protected async Task StopAsync()
    {
        if (_host is not null) await _host.DisposeAsync();
        _host = null;
    }

    /// <summary>Adds orders, and waits for their shipments. Starts the host if it does not run.</summary>
    protected async Task DeliverAsync(int orders)
    {
        await Shop.OrderAsync(orders);
        if (_host is null) Start();
        await Shop.WaitForInboxAsync();
    }

    protected Task BackUpAsync() => CopyDatabaseAsync(_database, $"{_database}_backup");

    protected Task RestoreAsync() => CopyDatabaseAsync($"{_database}_backup", _database);

    /// <summary>Runs the page's first statement that sets this column and has this condition.</summary>
    protected Task FollowPageAsync(string column, string condition = "") => Shop.ExecuteAsync(Page.Blocks("sql").First(block =>
        block.Contains($"SET \"{column}\"", StringComparison.Ordinal) && block.Contains(condition, StringComparison.Ordinal)));

    private async Task CopyDatabaseAsync(string from, string to)
    {
        await StopAsync();
        PostgresServer server = await postgres.Server;
        await server.AskAsync("SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE datname = $1", _database);
        await server.AskAsync($"DROP DATABASE IF EXISTS {to} (FORCE)");
        await server.AskAsync($"CREATE DATABASE {to} TEMPLATE {from}");
    }
}
