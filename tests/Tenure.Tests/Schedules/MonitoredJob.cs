using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Schedules;

/// <summary>Replicas of a job for 02:30 each night, with its health check. The test moves the ticks' clock, from midnight.</summary>
internal sealed class MonitoredJob(string name) : IAsyncDisposable
{
    private const string Nightly = "30 2 * * *";

    public static readonly DateTimeOffset FirstTick = new(2026, 1, 1, 2, 30, 0, TimeSpan.Zero);

    private readonly InMemoryElections _elections = new();
    private readonly List<IHost> _hosts = [];

    public ManualTime Clock { get; } = new();

    public Func<IServiceProvider, Tick, CancellationToken, Task> Work { get; set; } = (_, _, _) => Task.CompletedTask;

    /// <summary>The job, as the first replica sees it.</summary>
    public ScheduledJob Job => _hosts[0].Services.GetRequiredService<ScheduledJob>();

    /// <summary>Returns when the job has its record.</summary>
    public async Task<IHost> StartAsync(Action<ScheduleOptions>? configure = null, Action<HostApplicationBuilder>? build = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        string id = $"replica-{_hosts.Count}";
        builder.Services.AddSingleton<TimeProvider>(Clock).UseInMemoryElections(_elections);
        builder.Services.AddTenure("shop").WithoutDatabase(set => set.UseInMemory().Configure(options => options.CandidateId = id))
            .AddJob<IServiceProvider>(name, Nightly, WorkAsync, Configure);
        build?.Invoke(builder);
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        await Eventually.HasAsync("the job is claimed", Job.GetStatusAsync);
        return host;

        Task WorkAsync(IServiceProvider services, Tick tick, CancellationToken lost) => Work(services, tick, lost);

        void Configure(ScheduleOptions job)
        {
            job.Attempts = 1;
            configure?.Invoke(job);
        }
    }

    /// <summary>Sets the clock, and waits until the last run has this tick and this result.</summary>
    public Task RunAsync(DateTimeOffset tick, RunResult result)
    {
        Clock.Pause(tick - Clock.GetUtcNow());
        return HasRunAsync(tick, result);
    }

    public Task HasRunAsync(DateTimeOffset tick, RunResult result) => Eventually.IsTrueAsync($"{tick}: {result}", async end =>
    {
        Clock.Advance(TimeSpan.FromMilliseconds(10));
        return await Job.GetStatusAsync(end) is { Runs: [var last, ..] } && last.Tick.Time >= tick && last.Result == result;
    });

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }
    }
}
