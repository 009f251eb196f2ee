using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Sql.Tests;

/// <summary>Hosts on PostgreSQL with many jobs at one instant. Their clock is paused, so they look ahead on any machine.</summary>
public sealed class BurstTests(SharedPostgres shared) : BurstTestBase(shared), IClassFixture<SharedPostgres>
{
    private const int Count = 80;
    private const int Slots = 2;
    private const string Leases = "SELECT count(*) FROM tenure_election WHERE expires > now()";

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow.Date.AddDays(-2).AddMinutes(5));
    private readonly List<IHost> _hosts = [];
    private readonly ConcurrentQueue<int> _concurrency = [];

    public override async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        await base.DisposeAsync();
    }

    [SkippableFact]
    public async Task A_burst_has_one_effect_for_each_job_within_the_slots_of_each_replica()
    {
        await StartAsync(() => Task.CompletedTask);
        await StartAsync(() => Task.CompletedTask);

        await TickAsync();

        await ShouldCompleteAsync();
        (await CountCommitsAsync("tenure_fence WHERE number > 0")).ShouldBeLessThan(Count);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Jobs_that_were_taken_ahead_go_to_another_replica_when_slow_jobs_fill_the_slots()
    {
        const int Quick = 20;
        TaskCompletionSource slow = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int starts = 0;
        await StartAsync(() => Interlocked.Increment(ref starts) > Quick ? slow.Task : Task.CompletedTask);
        await TickAsync();
        await Eventually.IsTrueAsync("slow jobs fill the slots", () => Volatile.Read(ref starts) == Quick + Slots);
        await Eventually.IsTrueAsync("only they have leases", async _ => await AskAsync(Leases) == Slots);
        (await AskAsync("SELECT count(*) FROM tenure_fence WHERE number > 0")).ShouldBeGreaterThan(Quick + Slots);

        await StartAsync(() => Task.CompletedTask);

        await Eventually.IsTrueAsync("all other jobs have run", async _ => await AskAsync("SELECT count(*) FROM effects") == Count - Slots);
        slow.SetResult();
        await ShouldCompleteAsync();
    }

    private async Task TickAsync()
    {
        await Eventually.IsTrueAsync("the jobs are stored", async _ =>
            await AskAsync("SELECT count(to_regclass('tenure_election_record'))") == 1
            && await AskAsync("SELECT count(*) FROM tenure_election_record WHERE key = 'schedule'") == Count);
        _clock.Advance(TimeSpan.FromMinutes(5));
    }

    private async Task ShouldCompleteAsync()
    {
        const string Results = "SELECT count(*) FROM tenure_election_record WHERE position('Succeeded' IN content) > 0";
        await Eventually.IsTrueAsync("all results are stored", async _ => await AskAsync(Results) == Count && await AskAsync(Leases) == 0);
        (await AskAsync("SELECT count(DISTINCT job) FROM effects")).ShouldBe(Count);
        _concurrency.Count.ShouldBe(Count);
        _concurrency.Max().ShouldBeLessThanOrEqualTo(Slots);
    }

    private async Task StartAsync(Func<Task> beforeEffect)
    {
        if (_hosts.Count == 0) await AskAsync("CREATE TABLE effects (job text)");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        TenureBuilder jobs = builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton<DbDataSource>(Source)
            .AddTenure("shop")
            .Configure(options => options.ConfigureJobSet(set => set.MaxConcurrentRuns = Slots))
            .ConfigureElections(election => election
                .Configure(options => (options.LeaseDuration, options.CandidateId) = (5 * Eventually.Deadline, $"{Guid.NewGuid()}"))
                .UsePostgres(postgres => (postgres.ConnectionString, postgres.AttemptTimeout) = (ConnectionString, Eventually.Deadline)));
        int running = 0;
        foreach (string name in Jobs(Count)) jobs.AddAtomicJob<DbConnection>(name, "*/5 * * * *", RunAsync);
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync();

        async Task RunAsync(DbConnection connection, Tick tick, CancellationToken lost)
        {
            _concurrency.Enqueue(Interlocked.Increment(ref running));
            await beforeEffect().WaitAsync(lost);
            await connection.ExecuteAsync("INSERT INTO effects VALUES (@Job)", tick);
            Interlocked.Decrement(ref running);
        }
    }
}
