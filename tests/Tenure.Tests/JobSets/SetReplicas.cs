using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Hosting;
using Tenure.Tests.Schedules;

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

    /// <summary>The code of a job.</summary>
    public Func<IServiceProvider, Tick, CancellationToken, Task> Run =>
        (_, tick, lost) => RunAsync(tick, Leadership.Current!.Token.Holder, lost);

    public Func<IServiceProvider, string, Tick, CancellationToken, Task> RunForTenant => (scope, _, tick, lost) => Run(scope, tick, lost);

    /// <summary>
    /// Returns when the host of the application "shop" has read all of its jobs. It reads a source again only on request. By default a tick
    /// has one attempt, and keeps no message.
    /// </summary>
    public async Task<IHost> StartAsync(string id, Action<TenureBuilder> add, int slots = 10)
    {
        IHost host = await StartHostAsync(services => add(services.AddTenure("shop")
            .WithoutDatabase(election => election.UseInMemory().Configure(options => Configure(options, id)))
            .Configure(options =>
            {
                options.ConfigureJobSet(set => (set.MaxConcurrentRuns, set.SourceInterval) = (slots, Hour));
                options.ConfigureJobDefaults(job => (job.Attempts, job.KeepErrorMessages) = (1, false));
            })));
        await HealthAsync(host, health => health.Data["unread"] is 0);
        return host;
    }

    /// <summary>Starts a replica of the application that has none of the test's jobs.</summary>
    public Task<IHost> StartWithoutJobsAsync() => StartAsync("web", jobs => jobs.AddJob("unrelated", Schedule.Never, Run));

    /// <summary>Starts a replica that holds the lease of "job" all the time.</summary>
    public Task<IHost> StartPermanentAsync(string id, ScheduleOptions job, Action<LeaderElectionOptions>? configure = null) =>
        StartHostAsync(services => PermanentJob.AddTo(
            services.AddLeaderElection("job", configure).Configure(options => options.CandidateId = id),
            job,
            (_, tick, lost) => RunAsync(tick, id, lost)));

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

    private Task RunAsync(Tick tick, string replica, CancellationToken lost)
    {
        Func<Tick, CancellationToken, Task> work = Work;
        Started.Enqueue((tick, replica));
        return work(tick, lost);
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
