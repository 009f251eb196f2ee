using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;
using Tenure.Tests.Hosting;
using Tenure.Tests.Records;

namespace Tenure.Tests.JobSets;

/// <summary>
/// Hosts on a stand-in for Redis, which loses keys. The lease is so long that only a jump of the clock ends it, so each test shows
/// how many waits there are, also on a busy machine.
/// </summary>
[Trait("Category", "Liveness")]
public sealed class LostLeaseTests : IAsyncLifetime
{
    private const int Tenants = 6;

    private static readonly TimeSpan Lease = TimeSpan.FromHours(10);

    /// <summary>Most of a lease. Two of them are more than one.</summary>
    private static readonly TimeSpan Most = Lease * 0.7;

    private readonly ConcurrentDictionary<string, StandInRecord> _records = [];
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-01T00:10:00Z"));
    private readonly ConcurrentQueue<string> _started = [];
    private readonly ConcurrentQueue<FencingToken> _raised = [];
    private Func<CancellationToken, Task> _work = _ => Task.CompletedTask;
    private IHost _host = null!;

    private JobSet Jobs => _host.Get<JobSet>();

    private JobDispatcher Dispatcher => _host.Services.GetRequiredKeyedService<HostedJobSet>("shop").Dispatcher;

    private int Waiting => Dispatcher.GetJobs().Count(job => job.Visit is { WaitsForLostLease: true });

    private DateTimeOffset NextTick => DateTimeOffset.FromUnixTimeMilliseconds(Dispatcher.Find("bill:0")!.State!.Next!.Value);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        Task stop = _host.StopAsync();
        await PassUntilAsync("the host stops", () => stop.IsCompleted);
        _host.Dispose();
    }

    [Fact]
    public async Task Tenants_wait_together_without_slots_and_health_names_the_cause()
    {
        await StartAfterFirstTicksAsync();
        foreach (int tenant in Enumerable.Range(0, Tenants)) _records[$"bill:{tenant}"].Text = null;

        _clock.SetUtcNow(NextTick);
        await WaitForAllTenantsAsync();
        _clock.Advance(Lease * 1.1);

        await PassUntilAsync("all tenants run", () => _started.Count == 2 * Tenants);
    }

    [Fact]
    public async Task A_flush_that_was_seen_a_lease_ago_delays_no_tick()
    {
        await StartAfterFirstTicksAsync();
        await FlushAsync();

        _clock.SetUtcNow(NextTick);

        await PassUntilAsync("all tenants run", () => _started.Count == 2 * Tenants);
    }

    [Fact]
    public async Task A_second_flush_starts_the_wait_again_so_that_a_paused_holder_has_no_overlap()
    {
        await StartAfterFirstTicksAsync();
        _clock.SetUtcNow(NextTick - (2 * Most));
        await FlushAsync();
        _clock.Advance(Most);

        // The host sees neither this holder's lease nor its run.
        await BeginElsewhereAsync();
        await FlushAsync();
        _raised.Clear();
        _clock.SetUtcNow(NextTick);

        await WaitForAllTenantsAsync();
        _raised.ShouldBeEmpty();
        _clock.Advance(Most);
        await PassUntilAsync("all tenants run", () => _started.Count == 2 * Tenants);
    }

    [Fact]
    public async Task A_second_eviction_starts_the_wait_again_so_that_a_paused_holder_has_no_overlap()
    {
        await StartAfterFirstTicksAsync();
        _records["bill:0"].Text = null;
        _clock.SetUtcNow(NextTick);
        await PassUntilAsync("the first tenant waits", () => _started.Count == (2 * Tenants) - 1 && Waiting == 1);
        _clock.Advance(Most);

        await BeginElsewhereAsync();
        _records["bill:0"].Text = null;
        _raised.Clear();
        _clock.Advance(Most);

        await PassUntilAsync("the host has seen the run", () => Dispatcher.Find("bill:0")!.State!.Last!.Runner == "paused");
        await PassUntilAsync("it waits or has taken over", () => Waiting == 1 || !_raised.IsEmpty);
        _raised.ShouldBeEmpty();
        _clock.Advance(Lease * 1.1);
        await PassUntilAsync("the job is taken over", () => !_raised.IsEmpty);
    }

    [Fact]
    public async Task The_loss_of_only_the_record_does_not_begin_the_wait_for_a_later_loss_of_the_lease()
    {
        await StartAfterFirstTicksAsync();
        _records[StoreRecord.NameOf("bill:0", ScheduleFormat.Key)].Text = null;
        await new JobCatalog(_host.Services.Election("shop")).AnnounceAsync(["bill:0"], default);
        await PassUntilAsync("the record exists again", () => Dispatcher.Find("bill:0") is { State.Token: 0, Visit: null });

        _records["bill:0"].Text = null;
        _clock.SetUtcNow(NextTick);

        await PassUntilAsync("the others have run", () => _started.Count + Waiting == 2 * Tenants);
        Waiting.ShouldBe(1);
    }

    [Fact]
    public async Task A_run_whose_record_is_lost_is_fenced_before_the_next_tick()
    {
        await StartAfterFirstTicksAsync();
        await BeginElsewhereAsync();
        await new JobCatalog(_host.Services.Election("shop")).AnnounceAsync(["bill:0"], default);
        await PassUntilAsync("the host has seen the run", () => Dispatcher.Find("bill:0")!.State!.Last!.Runner == "paused");
        _raised.Clear();

        await FlushAsync();
        int reads = 0;
        _records["bill:0"].BeforeRead = () => Task.FromResult(Interlocked.Increment(ref reads));
        await PassUntilAsync("the host has found the lease missing", () => Volatile.Read(ref reads) > 1 || Waiting == 1);
        _clock.Advance(Lease * 1.1);

        await PassUntilAsync("the fence is raised", () => _raised.Any(token => token.Scope == "bill:0"));
        _started.Count.ShouldBe(Tenants);
    }

    [Fact]
    public async Task A_job_that_was_due_when_its_record_was_lost_is_fenced_although_nobody_has_seen_its_run()
    {
        await StartAfterFirstTicksAsync();
        _raised.Clear();
        foreach (StandInRecord record in _records.Values) record.Text = null;

        _clock.SetUtcNow(NextTick + TimeSpan.FromHours(1));
        await WaitForAllTenantsAsync();
        _clock.Advance(Lease * 1.1);

        await PassUntilAsync("all fences are raised", () => _raised.DistinctBy(token => token.Scope).Count() == Tenants);
        _started.Count.ShouldBe(Tenants);
    }

    [Fact]
    public async Task A_reader_finds_a_run_abandoned_when_its_lease_has_not_changed_since_an_earlier_read()
    {
        await StartAfterFirstTicksAsync();
        await _host.StopAsync();
        await BeginElsewhereAsync();

        (await ReadLeaderAsync()).ShouldBe(new KnownLeader("paused"));
        _clock.Advance(Lease * 1.1);

        (await ReadLeaderAsync()).ShouldBe(new KnownLeader(null));

        async Task<KnownLeader?> ReadLeaderAsync()
        {
            using JobHandle job = await JobHandle.OpenAsync(_host.Services.Election(Jobs.Name), "bill:0", default);
            return await job.ReadLeaderOfRunAsync(default);
        }
    }

    [Fact]
    public async Task The_wait_for_a_lease_without_a_run_begins_while_all_slots_are_blocked()
    {
        DateTimeOffset tick = await BlockSlotBeforeTickAsync();
        HoldElsewhere();

        _clock.SetUtcNow(tick);
        await Eventually.IsTrueAsync("the host stands by", () =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(50));
            return Dispatcher.Find("bill:0")!.Visit?.Candidate is not null;
        });

        // From then on, the late jobs are read in turn anyway.
        _clock.GetUtcNow().ShouldBeLessThan(tick.AddMilliseconds(JobVerdict.MinGrace));
    }

    [Fact]
    public async Task A_waiting_job_whose_lease_could_not_be_read_recovers_without_a_slot()
    {
        DateTimeOffset tick = await BlockSlotBeforeTickAsync();
        _records["bill:0"].BeforeRead = () => Task.FromException(new UnauthorizedAccessException());
        _clock.SetUtcNow(tick);
        await PassUntilAsync("the read fails", () => Dispatcher.Find("bill:0")!.Known.Failure is not null);

        _records["bill:0"].BeforeRead = () => Task.CompletedTask;

        await PassUntilAsync("the job recovers", () => Dispatcher.Find("bill:0")!.Known.Failure is null);
    }

    [Fact]
    public async Task Startup_steps_wait_together()
    {
        string[] steps = ["migrate", "roles", "index"];
        ConcurrentDictionary<string, int> reads = [];
        _host = Build(shop =>
        {
            foreach (string step in steps)
                shop.RunAtStartup<IServiceProvider>(step, (_, lost) => Task.Run(() => _started.Enqueue(step), lost), WaitLong);
        });
        foreach (string name in _host.Services.GetServices<Startup.StartupStep>().Select(step => step.Election))
            _records[name] = new() { BeforeRead = () => Task.FromResult(reads.AddOrUpdate(name, 1, (_, count) => count + 1)) };

        Task start = _host.StartAsync();
        await PassUntilAsync("all leases are watched", () => reads.Values.Count(count => count > 5) == steps.Length);
        _started.ShouldBeEmpty();
        _clock.Advance(Lease * 1.1);

        await PassUntilAsync("the host starts", () => start.IsCompleted);
        await start;
        _started.ShouldBe(steps);
    }

    [Fact]
    public async Task Startup_steps_wait_together_after_a_flush_during_the_first()
    {
        TaskCompletionSource flushed = new();
        bool areReadsFailing = false;
        _host = Build(shop => shop
            .RunAtStartup<IServiceProvider>("migrate", MigrateAsync, WaitLong)
            .RunAtStartup<IServiceProvider>("roles", (_, _) => Task.CompletedTask, WaitLong)
            .RunAtStartup<IServiceProvider>("index", (_, _) => Task.CompletedTask, WaitLong));
        ConcurrentDictionary<string, int> reads = [];
        string[] leases = [.. _host.Services.GetServices<Startup.StartupStep>().Select(step => step.Election)];
        foreach (string name in leases)
        {
            ElectionRecord free = ElectionRecord.Free(name, TokenHistory.NumberOfDate(_clock), Guid.NewGuid());
            _records[name] = new() { Text = Encoding.UTF8.GetString(free.ToBytes()), BeforeRead = () => CountAsync(name) };
        }

        Task start = _host.StartAsync();
        await PassUntilAsync("the first step runs", () => reads.Count == leases.Length && !_started.IsEmpty);
        _records[leases[1]].Text = _records[leases[2]].Text = null;
        flushed.SetResult();
        await PassUntilAsync("the first step has ended", () =>
            ElectionRecord.Parse(Encoding.UTF8.GetBytes(_records[leases[0]].Text!), leases[0], out _)!.Holder is null);
        foreach (bool fails in (bool[])[false, true])
        {
            reads.Clear();
            areReadsFailing = fails;
            await PassUntilAsync("the lost leases are watched", () => leases.Skip(1).All(name => reads.GetValueOrDefault(name) > 10));
            _clock.Advance(Most);
        }

        await PassUntilAsync("the host starts", () => start.IsCompleted);
        await start;

        Task MigrateAsync(IServiceProvider services, CancellationToken lost)
        {
            _started.Enqueue("migrate");
            return flushed.Task;
        }

        Task CountAsync(string name) => reads.AddOrUpdate(name, 1, (_, count) => count + 1) <= 3 && areReadsFailing
            ? Task.FromException(new IOException("The backend is restarting."))
            : Task.CompletedTask;
    }

    private async Task WaitForAllTenantsAsync()
    {
        await PassUntilAsync("all tenants wait", () => Waiting == Tenants);
        string health = (await SetReplicas.ReportsAsync(_host, $"{Tenants} wait for up to one lease, because the backend")).Description!;
        health.ShouldNotContain(nameof(JobSetOptions.MaxConcurrentRuns));
        _started.Count.ShouldBe(Tenants);
    }

    /// <summary>A stand-in for a replica that starts a run of the first tenant, and is then paused.</summary>
    private async Task BeginElsewhereAsync()
    {
        using LeaderElection paused = _host.Services.Election("shop").OpenJob("bill:0");
        long token = HoldElsewhere();
        long now = Timetable.Now(_clock);
        RunState run = new(now, Attempt: 1, IsManual: true, "paused", now, Ended: null, RunStatus.Running, Error: null);
        await new ScheduleDocument(paused).UpdateAsync(seen => seen.State! with { Token = token, Cursor = now, Runs = [run] }, default);
    }

    /// <summary>Returns the next tick.</summary>
    private async Task<DateTimeOffset> BlockSlotBeforeTickAsync()
    {
        await StartAfterFirstTicksAsync();
        DateTimeOffset tick = NextTick;
        _work = lost => Task.Delay(Timeout.Infinite, lost);
        _clock.SetUtcNow(tick - TimeSpan.FromHours(1));
        await Jobs.GetJob("bill", "1").RunNowAsync();
        await PassUntilAsync("the slot is blocked", () => _started.Count > Tenants);
        return tick;
    }

    private long HoldElsewhere()
    {
        long token = TokenHistory.NumberOfDate(_clock);
        ElectionRecord lease = ElectionRecord.Free("bill:0", token, Guid.NewGuid()).HeldBy("paused", Guid.NewGuid(), Lease);
        _records["bill:0"].Text = Encoding.UTF8.GetString(lease.ToBytes());
        return token;
    }

    /// <summary>Returns when the host has noticed it.</summary>
    private async Task FlushAsync()
    {
        long flushed = _clock.GetTimestamp();
        foreach (StandInRecord record in _records.Values) record.Text = null;
        await PassUntilAsync("the records exist again", () =>
            Dispatcher.GetJobs().All(job => job.State!.Token == 0 && (job.Known.LossWait?.Since >= flushed || job.Known.NeedsRaise)));
    }

    private async Task StartAfterFirstTicksAsync()
    {
        _host = Build(shop => shop
            .Configure(options => options.ConfigureJobSet(set => (set.MaxConcurrentRuns, set.SourceInterval) = (1, Lease)))
            .ConfigureElections(set => set.WithFence(_ => new NotingFence(_raised)))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Enumerable.Range(0, Tenants).Select(tenant => $"{tenant}")))
            .AddTenantJob<IServiceProvider>("bill", "@weekly", BillAsync, job => job.Attempts = 1));
        await _host.StartAsync();
        await PassUntilAsync("the first wait has begun", () =>
            Dispatcher.GetJobs().Count(job => job.Known.LossWait is not null) == Tenants);
        _clock.SetUtcNow(NextTick);
        await PassUntilAsync(
            "each tenant has run",
            () => Dispatcher.GetJobs().All(job => job is { Visit: null, State.Last.Status: RunStatus.Succeeded }));

        Task BillAsync(IServiceProvider services, string tenant, CancellationToken lost)
        {
            _started.Enqueue(tenant);
            return _work(lost);
        }
    }

    private static void WaitLong(StartupStepOptions step) => step.WaitTimeout = 2 * Lease;

    private void UseStore(LeaderElectionBuilder election) => election
        .Configure(options => options.LeaseDuration = Lease)
        .UseRecords(
            (_, name) => _records.GetOrAdd(name, _ => new()),
            records => (records.WaitIfMissing, records.AttemptTimeout) = (true, TimeSpan.FromMinutes(5)));

    private IHost Build(Action<TenureBuilder> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        add(builder.Services.AddSingleton(ElectionRuntime.Of(_clock)).AddTenure("shop").WithoutDatabase(UseStore));
        return builder.Build();
    }

    private Task PassUntilAsync(string expectation, Func<bool> condition) => Eventually.IsTrueAsync(expectation, () =>
    {
        _clock.Advance(TimeSpan.FromMilliseconds(500));
        return condition();
    });

    private sealed class NotingFence(ConcurrentQueue<FencingToken> raised) : IMultiElectionFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken)
        {
            raised.Enqueue(token);
            return Task.CompletedTask;
        }

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken) => Task.FromResult(new FenceStatus("shop", null));

        public Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken) => Task.FromResult<List<FencingToken>>([]);
    }
}
