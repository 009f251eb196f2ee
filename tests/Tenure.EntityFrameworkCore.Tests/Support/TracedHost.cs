using Autofac.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A host with a database of its own, with or without Tenure. Its services record what happens to them.</summary>
internal sealed class TracedHost : IAsyncDisposable
{
    private const string Name = "work";

    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly SqliteDatabase _database = new();
    private readonly InMemoryElections _elections = new();
    private readonly LineLog _log = new(LogLevel.Warning);
    private IHost? _host;

    public TracedHost(bool hasTenure = true)
    {
        HasTenure = hasTenure;
        _builder.Logging.AddProvider(_log);
        Services.AddSingleton(Trace).AddDbContext<Shop>(options => _database.Configure(options));
    }

    public bool HasTenure { get; }

    public bool HasFence { get; init; } = true;

    public ServiceTrace Trace { get; } = new();

    /// <summary>The ids of all warnings and errors.</summary>
    public IEnumerable<int> Warnings => _log.Ids;

    public IServiceCollection Services => _builder.Services;

    /// <summary>It is added at its first use, so that a test chooses its position among the services.</summary>
    public LeaderElectionBuilder Election => field ??=
        Services.AddLeaderElection(Name, options => options.LeaseDuration = TimeSpan.FromMinutes(5)).FenceDbContext<Shop>();

    /// <summary>Adds the registrations, and then moves the service to the leader if the host has Tenure.</summary>
    public TracedHost Run<TService>(Action<IServiceCollection>? register = null)
        where TService : class, IHostedService
    {
        register?.Invoke(Services);
        if (HasTenure) Election.RunWhileLeader<TService>();
        return this;
    }

    public TracedHost UseAutofac()
    {
        _builder.ConfigureContainer(new AutofacServiceProviderFactory());
        return this;
    }

    public T Get<T>()
        where T : notnull => _host!.Services.GetRequiredService<T>();

    public async Task StartAsync()
    {
        await _database.ResetAsync();
        await using Shop shop = _database.Open();
        if (HasFence) await shop.Database.CreateFenceAsync(Name);
        if (HasTenure) Services.UseInMemoryElections(_elections).AddHealthChecks().AddLeaderElection(Name);
        _host = _builder.Build();
        await _host.StartAsync();
    }

    /// <summary>Makes the host a standby, until the result is disposed of.</summary>
    public Task<Leadership> TakeOverAsync() => _elections.TakeOverAsync(Name).WaitAsync(Eventually.Deadline);

    public async Task<HealthReportEntry> CheckHealthAsync() => (await Get<HealthCheckService>().CheckHealthAsync()).Entries.Single().Value;

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            // A plain host throws what its services throw when they stop.
            await Record.ExceptionAsync(() => _host.StopAsync());
            await ((IAsyncDisposable)_host).DisposeAsync();
        }

        await _database.DisposeAsync();
    }
}
