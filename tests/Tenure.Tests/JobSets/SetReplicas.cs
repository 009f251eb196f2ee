using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.JobSets;

/// <summary>Hosts that share elections in memory, a fake clock for the ticks, and a log.</summary>
internal sealed class SetReplicas : IAsyncDisposable
{
    public static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly List<IHost> _hosts = [];

    public FakeTimeProvider Clock { get; } = new(DateTimeOffset.Parse("2027-01-01T00:00:00Z"));

    public InMemoryElections Elections { get; } = new();

    public LineLog Log { get; } = new();

    public ConcurrentQueue<(Tick Tick, string Replica)> Started { get; } = [];

    /// <summary>The starts, as job and time in UTC, sorted.</summary>
    public IEnumerable<string> Ticks => Started.Select(run => $"{run.Tick.Job} {run.Tick.Time:HH:mm}").Order(StringComparer.Ordinal);

    /// <summary>What each run does after its start was noted.</summary>
    public Func<Tick, CancellationToken, Task> Work { get; set; } = (_, _) => Task.CompletedTask;

    public JobSet Jobs => _hosts[^1].Get<JobSet>();

    public Task RunAsync(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost)
    {
        Func<Tick, CancellationToken, Task> work = Work;
        Started.Enqueue((tick, leadership.Token.Holder));
        return work(tick, lost);
    }

    /// <summary>Returns when the host has read all of its jobs. It reads a source again only on request.</summary>
    public async Task<IHost> StartAsync(string id, Action<LeaderElectionBuilder> add, int slots = 10, string set = "shop")
    {
        IHost host = await StartHostAsync(services =>
        {
            add(services.AddJobs(set, Limit).Configure(options => Configure(options, id)));
            services.AddHealthChecks().AddJobs(set);
        });
        await HealthAsync(host, health => health.Data["unread"] is 0);
        return host;

        void Limit(JobSetOptions options)
        {
            options.MaxConcurrentRuns = slots;
            options.SourceInterval = Hour;
        }
    }

    /// <summary>Starts a replica that holds the job's lease all the time.</summary>
    public Task<IHost> StartPermanentAsync(string id, string job, string expression) =>
        StartHostAsync(services => services.AddLeaderElection(job, options => Configure(options, id)).RunOnSchedule(expression, RunAsync));

    public Task AdvanceAsync(TimeSpan duration) => _hosts[^1].Services.AdvanceJobsAsync(duration, Clock.Advance);

    public Task StartsAsync(int count) => Eventually.IsTrueAsync($"{count} runs have started", () => Started.Count >= count);

    public Task LogsAsync(string words) =>
        Eventually.IsTrueAsync($"the log has '{words}'", () => Log.Lines.Any(line => line.Text.Contains(words, StringComparison.Ordinal)));

    public Task<JobStatus> StatusAsync(string job, Func<JobStatus, bool> condition) => Eventually.HasAsync(
        "the job has the expected status",
        async token => await Jobs.GetJob(job).GetStatusAsync(token) is { } status && condition(status) ? status : null);

    public static Task<HealthReportEntry> ReportsAsync(IHost host, string words) =>
        HealthAsync(host, health => health.Description!.Contains(words, StringComparison.Ordinal));

    public static async Task<HealthReportEntry> HealthAsync(IHost host, Func<HealthReportEntry, bool> condition)
    {
        HealthReportEntry health = default;
        await Eventually.IsTrueAsync("the health check has the expected result", async token =>
            condition(health = (await host.Get<HealthCheckService>().CheckHealthAsync(token)).Entries.Values.Single()));
        return health;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
    }

    private static void Configure(LeaderElectionOptions options, string id)
    {
        options.CandidateId = id;
        options.LeaseDuration = 5 * Eventually.Deadline;
        options.DrainTimeout = TimeSpan.FromSeconds(1);
        options.RetryDelay = TimeSpan.FromMilliseconds(100);
    }

    private async Task<IHost> StartHostAsync(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log);
        add(builder.Services.AddSingleton<TimeProvider>(Clock).UseInMemoryElections(Elections));
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host;
    }
}
