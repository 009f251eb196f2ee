using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Tests.Hosting;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>A set whose fence, log, source or host fails, while its store works.</summary>
public sealed class JobSetFaultTests
{
    [Fact]
    public async Task A_fence_that_is_down_is_logged_once_and_loses_no_tick()
    {
        await using SetReplicas replicas = new();
        SwitchedFence fence = new();
        IHost host = await replicas.StartAsync("a", jobs =>
        {
            // The routine reads of all jobs take a lease, and must not stand in for the retries.
            WithDebugLog(jobs).ConfigureElections(set => set.WithFence(_ => fence).Configure(options => options.LeaseDuration = Hour));
            foreach (char name in "uvwxyz") jobs.AddJob($"job-{name}", "@hourly", replicas.Run);
        });

        replicas.Clock.Advance(Hour);
        await ReportsAsync(host, "the work failed with IOException; likewise 3 more");
        fence.IsDown = false;
        await replicas.StartsAsync(6);

        await Eventually.IsTrueAsync("each failure is logged", () => replicas.Log.Lines.Count(line => line.Trace is IOException) >= 6);
        replicas.Log.Lines.Count(line => line.Level == LogLevel.Error).ShouldBe(1);
        await HealthAsync(host, health => health.Status == HealthStatus.Healthy);
    }

    [Theory]
    [InlineData("line")]
    [InlineData("scope")]
    [InlineData("end of scope")]
    public async Task A_log_that_throws_stops_no_job(string part)
    {
        await using SetReplicas replicas = new();
        await replicas.StartAsync("a", jobs => jobs.AddJob("job", "@hourly", replicas.Run)
            .ConfigureElections(set => set.Services.AddSingleton<ILogger<LeaderElection>>(new BrokenLog(part))));

        await replicas.AdvanceAsync(Hour);

        (await replicas.Jobs.GetJob("job").GetStatusAsync())!.Runs.ShouldHaveSingleItem().Result.ShouldBe(RunResult.Succeeded);
    }

    [Fact]
    public async Task A_set_that_does_not_run_is_not_healthy()
    {
        await using SetReplicas replicas = new();
        IHost host = await replicas.StartAsync("a", jobs => jobs.AddJob("job", "@hourly", replicas.Run));

        await host.StopAsync();
        replicas.Clock.Advance(Hour * 2);

        (await HealthAsync(host, _ => true)).Status.ShouldBe(HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_request_or_a_tick_that_finds_no_slot_is_overdue()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (_, lost) => Task.Delay(Timeout.Infinite, lost);
        IHost host = await replicas.StartAsync(
            "a",
            jobs => jobs.AddJob("hung", Schedule.Never, replicas.Run)
                .AddJob("next", Schedule.Never, replicas.Run)
                .AddJob("noon", "0 12 * * *", replicas.Run),
            slots: 1);
        await replicas.Jobs.GetJob("hung").RunNowAsync();
        await replicas.StartsAsync(1);
        await replicas.Jobs.GetJob("next").RunNowAsync();
        await ReportsAsync(host, "further jobs wait");

        replicas.Clock.Advance(Hour);

        (await ReportsAsync(host, "'next': a requested run waits")).Data["problems"].ShouldBe("job_overdue");

        // A request is announced, which may cause the read that finds it late. Nothing announces a tick.
        replicas.Clock.Advance(12 * Hour);

        (await ReportsAsync(host, "'noon': ")).Data["problems"].ShouldBe("job_overdue");
    }

    [Fact]
    public async Task A_source_that_keeps_failing_beside_a_good_one_is_logged_once_and_read_on_request()
    {
        const int Reads = 16;
        await using SetReplicas replicas = new();
        await replicas.StartAsync("a", jobs => WithDebugLog(jobs)
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme"]))
            .AddTenantJob("good", "@daily", replicas.RunForTenant)
            .AddTenantJob("bad", "@daily", replicas.RunForTenant)
            .UseTenantSchedules<IServiceProvider>("bad", (_, _) => Task.FromException<Dictionary<string, Schedule>>(new IOException())));

        using CancellationTokenSource deadline = new(Eventually.Deadline);
        for (int read = 0; read < Reads; read++)
            await Should.ThrowAsync<InvalidOperationException>(() => replicas.Jobs.RefreshAsync(deadline.Token));

        await Eventually.IsTrueAsync("each failure is logged", () => replicas.Log.Lines.Count(line => line.Trace is IOException) >= Reads);
        replicas.Log.Lines.Count(line => line.Level == LogLevel.Error).ShouldBe(1);
    }

    [Fact]
    public async Task A_tenant_leaves_and_returns_during_a_run_and_before_its_retry()
    {
        await using SetReplicas replicas = new();
        TaskCompletionSource finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
        replicas.Work = (tick, _) => tick.Attempt == 1 ? finish.Task : Task.CompletedTask;
        string[] all = ["stays", "acme"];
        Dictionary<string, Schedule> schedules = new() { ["acme"] = new("@hourly") };
        int listed = 2;
        IHost[] hosts = [await replicas.StartAsync("a", Add), await replicas.StartAsync("b", Add)];
        await replicas.AdvanceAsync(TimeSpan.Zero);
        replicas.Clock.Advance(Hour);
        await replicas.StartsAsync(1);

        foreach (int count in new[] { 1, 2, 1 }) await ListAsync(count);
        finish.SetException(new IOException());
        await replicas.LogsAsync("job 'bill:acme' has left its source, so 1 failed or waiting ticks");
        await ListAsync(2);
        await replicas.AdvanceAsync(Hour / 2);

        replicas.Started.Select(run => run.Tick.Attempt).ShouldBe([1, 2]);

        void Add(TenureBuilder jobs) => jobs.UseTenants<IServiceProvider>((_, _) => Task.FromResult(all.Take(listed)))
            .AddTenantJob("bill", Schedule.Never, replicas.RunForTenant, job => job.Attempts = 2)
            .UseTenantSchedules<IServiceProvider>("bill", (_, _) => Task.FromResult(schedules));

        Task ListAsync(int count)
        {
            listed = count;
            return Task.WhenAll(hosts.Select(host => host.Get<JobSet>().RefreshAsync()));
        }
    }

    private static TenureBuilder WithDebugLog(TenureBuilder jobs) =>
        jobs.ConfigureElections(set => set.Services.AddLogging(log => log.SetMinimumLevel(LogLevel.Debug)));

    private sealed class SwitchedFence : IMultiElectionFence
    {
        public bool IsDown { get; set; } = true;

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken) =>
            IsDown ? throw new IOException($"no connection for '{token.Scope}'") : Task.CompletedTask;

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken) => throw new IOException();

        public Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken) => throw new IOException();
    }

    private sealed class BrokenLog(string brokenPart) : ILogger<LeaderElection>, IDisposable
    {
        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Use("line");

        public IDisposable BeginScope<TState>(TState state)
            where TState : notnull => Use("scope");

        public void Dispose() => Use("end of scope");

        private BrokenLog Use(string part) => part == brokenPart ? throw new IOException() : this;
    }
}
