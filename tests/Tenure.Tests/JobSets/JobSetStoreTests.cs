using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Hosting;
using Tenure.Tests.Records;

namespace Tenure.Tests.JobSets;

/// <summary>A set on a stand-in for a store such as S3: it has one space of names, and neither batches nor notifies.</summary>
public sealed class JobSetStoreTests
{
    private readonly ConcurrentDictionary<string, StandInRecord> _records = [];
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-01T00:10:00Z"));
    private readonly LineLog _log = new();
    private int _requests;

    [Theory]
    [InlineData(10)]
    [InlineData(1000)]
    public async Task Idle_requests_do_not_grow_with_the_number_of_jobs(int count)
    {
        const int Seconds = 30;
        using IHost host = await StartAsync([.. Enumerable.Range(0, count).Select(number => $"{number}")], _ => { });

        // The first periods may still have requests of the start.
        await Eventually.IsTrueAsync("three leases pass with at most two requests a second", async _ =>
        {
            int before = Volatile.Read(ref _requests);
            DateTimeOffset end = _clock.GetUtcNow().AddSeconds(Seconds);
            await Eventually.IsTrueAsync("the period is over", () =>
            {
                _clock.Advance(TimeSpan.FromSeconds(1));
                return _clock.GetUtcNow() >= end;
            });

            // With fewer requests, the set has not kept up with the clock.
            return Volatile.Read(ref _requests) - before is >= Seconds / 2 and <= Seconds * 2;
        });
        await host.StopAsync();
    }

    [Fact]
    public async Task A_tenant_may_have_the_name_of_another_tenants_record()
    {
        string[] tenants = ["a", "a.record.schedule", "a%2Erecord%2Eschedule"];
        ConcurrentBag<string?> started = [];
        using IHost host = await StartAsync(tenants, tick => started.Add(tick.ScheduleName));

        _clock.Advance(TimeSpan.FromDays(1));
        await Eventually.IsTrueAsync("each tenant's job runs", () =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            return !tenants.Except(started).Any();
        });
        await host.StopAsync();
    }

    [Fact]
    public async Task A_store_that_loses_all_records_is_logged_and_a_pause_remains()
    {
        using IHost host = await StartAsync(["a"], _ => { });
        JobSet set = host.Get<JobSet>();
        await set.GetJob("statement", "a").PauseAsync();
        await PassUntilAsync("the replica knows of the pause", () => set.FindDeclared("statement:a")!.State!.IsPaused);

        foreach (StandInRecord record in _records.Values) record.Text = null;

        await PassUntilAsync("the job is restored and listed", () =>
            _records.Values.Any(record => record.Text?.Contains("\"isPaused\":true") == true)
            && _records.Values.Any(record => record.Text?.Contains("jobs 1\n0\nstatement:a") == true));
        await Eventually.IsTrueAsync("the loss is logged", () =>
            _log.Lines.Any(line => line is { Level: LogLevel.Warning } && line.Text.Contains("has lost its record")));
        await host.StopAsync();
    }

    /// <summary>The clock does not advance, so the batch is never due.</summary>
    [Fact]
    public async Task A_stop_lists_the_jobs_that_still_wait_for_their_batch()
    {
        using IHost host = await StartAsync([.. Enumerable.Range(0, 200).Select(number => $"{number}")], _ => { });

        await host.StopAsync();

        (await new JobSet(host.Services.Election("shop")).ListJobsAsync()).Count.ShouldBe(200);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Jobs_whose_campaigns_keep_failing_do_not_keep_the_slot_from_a_later_one()
    {
        string[] broken = ["a", "b", "c", "d"];
        ConcurrentBag<string?> started = [];
        int campaigns = 0;
        using IHost host = await StartAsync([.. broken, "sound"], tick => started.Add(tick.ScheduleName), slots: 1);
        foreach (string name in broken)
        {
            _records.GetOrAdd($"statement:{name}", _ => NewRecord()).BeforeRead = FailSlowlyAsync;
            await host.Get<JobSet>().GetJob("statement", name).RunNowAsync();
        }

        await PassUntilAsync("the campaigns are repeated", () => Volatile.Read(ref campaigns) > 2 * broken.Length);
        await host.Get<JobSet>().GetJob("statement", "sound").RunNowAsync();

        await PassUntilAsync("the sound job runs", () => started.Contains("sound"));
        Task stop = host.StopAsync();
        await PassUntilAsync("the host stops", () => stop.IsCompleted);

        async Task FailSlowlyAsync()
        {
            Interlocked.Increment(ref campaigns);
            await Task.Delay(TimeSpan.FromSeconds(3), _clock);
            throw new IOException("The lease's row is locked.");
        }
    }

    private Task PassUntilAsync(string expectation, Func<bool> condition) => Eventually.IsTrueAsync(expectation, () =>
    {
        _clock.Advance(TimeSpan.FromMilliseconds(500));
        return condition();
    });

    private async Task<IHost> StartAsync(string[] tenants, Action<Tick> run, int slots = 10)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        builder.Services.AddSingleton(ElectionRuntime.Of(_clock)).AddTenure("shop")
            .WithoutDatabase(election => election.UseRecords((_, name) => _records.GetOrAdd(name, _ => NewRecord())))
            .Configure(options => options.ConfigureJobSet(set => set.MaxConcurrentRuns = slots))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            // On a busy machine, the clock can pass the lease between a stored start and its run, which uses an attempt.
            .AddTenantJob<IServiceProvider>(
                "statement", "@daily", (_, _, tick, lost) => Task.Run(() => run(tick), lost), job => job.Attempts = 100);
        IHost host = builder.Build();
        await host.StartAsync();
        await SetReplicas.HealthAsync(host, health => health.Data["jobs"] is > 0 && health.Data["unread"] is 0);
        return host;
    }

    private StandInRecord NewRecord() => new()
    {
        BeforeRead = () => Task.FromResult(Interlocked.Increment(ref _requests)),
        AfterWrite = () => Interlocked.Increment(ref _requests),
    };
}
