using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Schedules;

/// <summary>Hosts that share the job "job", elections in memory, a fake clock for the ticks, and a log.</summary>
internal sealed class Replicas(string start = "2027-01-01T00:00:00Z") : IAsyncDisposable
{
    private readonly ConcurrentQueue<Tick> _started = [];
    private readonly List<IHost> _hosts = [];

    public FakeTimeProvider Clock { get; } = new(DateTimeOffset.Parse(start));

    public InMemoryElections Elections { get; } = new();

    public LineLog Log { get; } = new();

    /// <summary>What each run does after its start was noted.</summary>
    public Func<Tick, Leadership, CancellationToken, Task> Work { get; set; } = (_, _, _) => Task.CompletedTask;

    public IReadOnlyList<Tick> Started => [.. _started];

    /// <summary>The starts, as day and time in UTC.</summary>
    public IEnumerable<string> Times => _started.Select(tick => tick.Time.ToString("dd HH:mm"));

    public ScheduledJob Job => _hosts[^1].Get<ScheduledJob>();

    /// <summary>Returns when the job's record has this schedule.</summary>
    public async Task<IHost> StartAsync(
        string expression, Action<ScheduleOptions>? configure = null, Action<LeaderElectionBuilder>? election = null)
    {
        IHost host = Build("job", expression, configure, election);
        await host.StartAsync();
        await StatusAsync(status => status.Expression == expression);
        return host;
    }

    /// <summary>Adds a host that has not started, whose job may have another name. By default a tick has one attempt.</summary>
    public IHost Build(
        string name, string expression, Action<ScheduleOptions>? configure, Action<LeaderElectionBuilder>? election = null)
    {
        string id = $"replica-{_hosts.Count}";
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log);
        builder.Services.AddSingleton<TimeProvider>(Clock).UseInMemoryElections(Elections);
        builder.Services.AddTenure("set")
            .WithoutDatabase(set => set.UseInMemory().Configure(options =>
            {
                options.CandidateId = id;
                options.LeaseDuration = TimeSpan.FromSeconds(30);
                options.DrainTimeout = Eventually.Deadline;
            }))
            .ConfigureElections(set => election?.Invoke(set))
            .Configure(options => options.ConfigureJobDefaults(job => job.Attempts = 1))
            .AddJob<IServiceProvider>(name, expression, RunAsync, configure);
        IHost host = builder.Build();
        _hosts.Add(host);
        return host;
    }

    public Task AdvanceAsync(TimeSpan duration) => _hosts[^1].Services.AdvanceJobsAsync(duration, Clock.Advance);

    public Task<JobStatus> StatusAsync(Func<JobStatus, bool>? condition = null) => Eventually.HasAsync(
        "the job has the expected status",
        async token => await Job.GetStatusAsync(token) is { } status && condition?.Invoke(status) != false ? status : null);

    public Task StartsAsync(int count) => Eventually.IsTrueAsync($"{count} runs have started", () => _started.Count >= count);

    public Task LogsAsync(string words) =>
        Eventually.IsTrueAsync($"the log has '{words}'", () => Log.Lines.Any(line => line.Text.Contains(words, StringComparison.Ordinal)));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
    }

    private Task RunAsync(IServiceProvider services, Tick tick, CancellationToken lost)
    {
        Func<Tick, Leadership, CancellationToken, Task> work = Work;
        _started.Enqueue(tick);
        return work(tick, Leadership.Current!, lost);
    }
}
