using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Tests.JobSets;
using Tenure.Tests.Observation;
using static Tenure.Tests.Schedules.MonitoredJob;

namespace Tenure.Tests.Schedules;

/// <summary>A job's metrics, traces, log scope and ledger. Listeners see the whole process, so nothing else runs meanwhile.</summary>
[Collection(nameof(InstrumentTests))]
public sealed class JobTelemetryTests : IAsyncLifetime
{
    private readonly MonitoredJob _job = new("report");
    private readonly MeterListener _listener = new();
    private readonly ConcurrentQueue<(string Series, double Value)> _measured = [];

    public Task InitializeAsync()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == TenureDiagnostics.MeterName) listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Measured(instrument, value, tags));
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Measured(instrument, value, tags));
        _listener.Start();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _listener.Dispose();
        await _job.DisposeAsync();
    }

    [Fact]
    public async Task The_jobs_of_all_tenants_share_one_series()
    {
        using LeaderElection tenant = (await _job.StartAsync()).Services.Election("shop").OpenJob("report:acme");
        SchedulePlan plan = new ScheduleOptions { Expression = "@daily" }.ToPlan(tenant) with { Set = "shop" };
        ScheduleJournal journal = new(tenant, plan) { ScheduleName = "acme" };

        journal.Started(
            new(Tick: 0, 1, IsManual: false, "a", Started: 2000, null, RunStatus.Running, null), token: 1).Dispose();

        Values("tenure.job.start_delay report").ShouldBe([2]);
    }

    [Fact]
    public async Task Runs_are_counted_and_timed_and_missed_ticks_are_counted()
    {
        _job.Work = (_, tick, _) =>
        {
            _job.Clock.Pause(TimeSpan.FromMinutes(5));
            return tick.Time == FirstTick ? Task.CompletedTask : throw new FormatException();
        };
        await _job.StartAsync();

        await _job.RunAsync(FirstTick, RunResult.Succeeded);
        _job.Clock.Pause(FirstTick.AddDays(3).AddHours(1) - _job.Clock.GetUtcNow());
        await _job.HasRunAsync(FirstTick.AddDays(3), RunResult.Failed);

        Values("tenure.job.runs report succeeded").ShouldBe([1]);
        Values("tenure.job.runs report failed").ShouldBe([1]);
        Values("tenure.job.run.duration report succeeded").ShouldHaveSingleItem().ShouldBe(300, tolerance: 59);
        Values("tenure.job.start_delay report").ShouldBe([0, 3600], tolerance: 59);
        Values("tenure.job.skipped_ticks report").ShouldBe([2]);
    }

    [Fact]
    public async Task The_gauges_keep_the_last_success_after_more_failures_than_the_record_has_runs()
    {
        _job.Work = (_, tick, _) => tick.Time == FirstTick.AddDays(1) ? Task.CompletedTask : throw new FormatException();
        await _job.StartAsync();
        Gauge("tenure.job.last_success.timestamp report").ShouldBeNull();
        await _job.RunAsync(FirstTick, RunResult.Failed);
        await Eventually.IsTrueAsync("it has never succeeded", () => Gauge("tenure.job.last_success.timestamp report") == 0);

        for (int day = 1; day <= 22; day++) await _job.RunAsync(FirstTick.AddDays(day), day == 1 ? RunResult.Succeeded : RunResult.Failed);

        Gauge("tenure.job.last_success.timestamp report")!.Value.ShouldBe(FirstTick.AddDays(1).ToUnixTimeSeconds(), tolerance: 59);
        Gauge("tenure.job.last_run.timestamp report")!.Value.ShouldBe(FirstTick.AddDays(22).ToUnixTimeSeconds(), tolerance: 59);
        Gauge("tenure.job.next_tick.timestamp report").ShouldBe(FirstTick.AddDays(23).ToUnixTimeSeconds());
        await Eventually.IsTrueAsync("the failed ticks are counted", () => Gauge("tenure.job.failed_ticks report") == 22);
        Gauge("tenure.election.problems shop job_failing").ShouldBe(1);
        Gauge("tenure.election.problems shop job_overdue").ShouldBe(0);
        await _job.Job.PauseAsync();
        await Eventually.IsTrueAsync("no tick is planned", () => Gauge("tenure.job.next_tick.timestamp report") is null);
    }

    [Fact]
    public async Task The_failed_ticks_of_all_tenants_are_counted_after_a_success_and_on_a_new_replica()
    {
        await using SetReplicas replicas = new();
        replicas.Work = (tick, _) => tick.Time.Hour == 1 ? throw new IOException() : Task.CompletedTask;
        string[] tenants = ["a", "b"];
        IHost first = await replicas.StartAsync("first", Add);
        await replicas.AdvanceAsync(SetReplicas.Hour * 2);
        await first.StopAsync();
        await replicas.StartAsync("second", Add);

        await Eventually.IsTrueAsync("both are counted", () => Gauge("tenure.job.failed_ticks bill") == 2);
        await replicas.Jobs.GetJob("bill", "a").DismissFailuresAsync();
        await Eventually.IsTrueAsync("one is left", () => Gauge("tenure.job.failed_ticks bill") == 1);

        void Add(TenureBuilder jobs) =>
            jobs.UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants)).AddTenantJob("bill", "@hourly", replicas.RunForTenant);
    }

    [Fact]
    public async Task Each_run_is_a_trace_of_its_own_that_contains_the_works_spans()
    {
        using ActivitySource application = new("application");
        ConcurrentQueue<Activity> ended = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => source == application || source.Name == TenureDiagnostics.ActivitySourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        _job.Work = async (_, tick, _) =>
        {
            await Task.Yield();
            using Activity? query = application.StartActivity("query");
            if (tick.Attempt == 1) throw new FormatException();
        };
        using (application.StartActivity("startup"))
            await _job.StartAsync(options => (options.Attempts, options.RetryDelay) = (2, TimeSpan.Zero));

        await _job.RunAsync(FirstTick, RunResult.Succeeded);

        Activity[] runs = [.. ended.Where(activity => activity.OperationName == "tenure.job.run")];
        runs.Select(run => (run.ParentId, run.Status, run.GetTagItem("error.type"), run.Events.Count()))
            .ShouldBe([(null, ActivityStatusCode.Error, "System.FormatException", 1), (null, ActivityStatusCode.Unset, null, 0)]);
        ended.Where(activity => activity.OperationName == "query").Select(query => query.ParentId).ShouldBe(runs.Select(run => run.Id));
        runs[1].TagObjects.ShouldBe([
            new("tenure.election", "report"), new("tenure.candidate", "replica-0"), new("tenure.token", 1L),
            new("tenure.tick", "2026-01-01T02:30:00Z"), new("tenure.attempt", 2), new("tenure.result", "succeeded"),
        ]);
    }

    [Fact]
    public async Task What_the_work_logs_has_the_job_and_the_tick()
    {
        ScopeLog log = new();
        List<object?> scopes = [];
        _job.Work = (_, _, _) =>
        {
            log.Scopes!.ForEachScope((scope, found) => found.Add(scope), scopes);
            return Task.CompletedTask;
        };
        await _job.StartAsync(build: builder => builder.Services.AddSingleton<ILoggerProvider>(log));

        await _job.RunAsync(FirstTick, RunResult.Succeeded);

        ((IEnumerable<KeyValuePair<string, object?>>)scopes.ShouldHaveSingleItem()!).Take(3)
            .ShouldBe([new("Job", "report"), new("Tick", "2026-01-01T02:30:00Z"), new("Attempt", 1)]);
    }

    [Fact]
    public async Task The_ledger_has_each_run_with_its_fields()
    {
        using TempFolder folder = new();
        _job.Work = (_, tick, _) => tick.Attempt == 1 ? throw new FormatException() : Task.CompletedTask;
        await _job.StartAsync(
            options => (options.Attempts, options.RetryDelay) = (2, TimeSpan.Zero),
            builder => builder.Logging.AddTenureLedger(folder["ledger"]));

        await _job.RunAsync(FirstTick, RunResult.Succeeded);
        await Eventually.IsTrueAsync("the result is written", () => WrittenLedger.Names(folder["ledger"]).Contains("RunSucceeded"));

        JsonElement[] ended = [.. WrittenLedger.Read(folder["ledger"]).Where(line => line.TryGetProperty("result", out _))];
        ended.Select(line => string.Join(' ', ((string[])["event", "source", "election", "tick", "attempt", "result", "next"])
            .Select(field => line.Text(field)))).ShouldBe([
            "RunFailed replica-0 report 2026-01-01T02:30:00Z 1 failed 2026-01-02T02:30:00Z",
            "RunSucceeded replica-0 report 2026-01-01T02:30:00Z 2 succeeded 2026-01-02T02:30:00Z",
        ]);
        ended.ShouldAllBe(line => line.Text("duration").StartsWith("00:00:", StringComparison.Ordinal));
    }

    private double[] Values(string series) => [.. _measured.Where(each => each.Series == series).Select(each => each.Value)];

    private double? Gauge(string series)
    {
        _measured.Clear();
        _listener.RecordObservableInstruments();
        return Values(series) is [var value] ? value : null;
    }

    private void Measured(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        _measured.Enqueue(($"{instrument.Name} {string.Join(' ', tags.ToArray().Select(tag => tag.Value))}", value));

    /// <summary>Gets the scopes that all loggers of a host share, as the console's and OpenTelemetry's providers do.</summary>
    private sealed class ScopeLog : ILoggerProvider, ISupportExternalScope
    {
        public IExternalScopeProvider? Scopes { get; private set; }

        public void SetScopeProvider(IExternalScopeProvider scopeProvider) => Scopes = scopeProvider;

        public ILogger CreateLogger(string categoryName) => Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

        public void Dispose() { }
    }
}
