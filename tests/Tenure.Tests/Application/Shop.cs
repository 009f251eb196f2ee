using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Tests.Application;

/// <summary>Replicas of an application without a database. They share a backend in memory, and a fake clock for the ticks.</summary>
internal sealed class Shop : IAsyncDisposable
{
    private readonly InMemoryElections _elections = new();
    private readonly ConcurrentQueue<Tick> _ticks = [];
    private readonly List<IHost> _hosts = [];

    public FakeTimeProvider Clock { get; } = new(DateTimeOffset.Parse("2027-01-01T00:00:00Z"));

    public LineLog Log { get; } = new();

    /// <summary>The runs, as job and time in UTC, sorted.</summary>
    public IEnumerable<string> Ticks => _ticks.Select(tick => $"{tick.Job} {tick.Time:HH:mm}").Order(StringComparer.Ordinal);

    /// <summary>Those of the replica that has started last.</summary>
    public IServiceProvider Services => _hosts[^1].Services;

    public JobSet Jobs => Services.GetRequiredService<JobSet>();

    public static Task RecordAsync(Shop shop, Tick tick, CancellationToken _)
    {
        shop._ticks.Enqueue(tick);
        return Task.CompletedTask;
    }

    public static Task RecordAsync(Shop shop, string _, Tick tick, CancellationToken token) => RecordAsync(shop, tick, token);

    /// <summary>The replica reads its schedules again only on request.</summary>
    public Task<IHost> StartAsync(Action<TenureBuilder> add) => StartHostAsync(services => add(services.AddTenure("shop")
        .Configure(options => options.ConfigureJobSet(jobs => jobs.SourceInterval = TimeSpan.FromHours(1)))
        .WithoutDatabase(election => election.UseInMemory().Configure(options => options.LeaseDuration = 5 * Eventually.Deadline))));

    public async Task<IHost> StartHostAsync(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log);
        add(builder.Services.AddSingleton(this).AddSingleton<TimeProvider>(Clock).UseInMemoryElections(_elections));
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host;
    }

    public LeaderElection Open(string election) => LeaderElection.CreateInMemory(election, _elections);

    public Task AdvanceAsync(int hours) => Services.AdvanceJobsAsync(TimeSpan.FromHours(hours), Clock.Advance);

    public async Task<HealthReportEntry> HealthAsync() =>
        (await Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["jobs-shop"];

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            IHostApplicationLifetime lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
            if (lifetime.ApplicationStarted.IsCancellationRequested) await host.StopAsync();
            host.Dispose();
        }
    }
}
