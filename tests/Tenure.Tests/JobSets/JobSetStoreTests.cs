using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Records;

namespace Tenure.Tests.JobSets;

/// <summary>A set on a stand-in for a store such as S3: it has one space of names, and neither batches nor notifies.</summary>
public sealed class JobSetStoreTests
{
    private readonly ConcurrentDictionary<string, StandInRecord> _records = [];
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-01T00:10:00Z"));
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

    private async Task<IHost> StartAsync(string[] tenants, Action<Tick> run)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(ElectionRuntime.Of(_clock)).AddHealthChecks().AddJobs("shop");
        builder.Services.AddJobs("shop")
            .UseRecords((_, name) => _records.GetOrAdd(name, _ => NewRecord()))
            .AddForEach(
                "statement",
                (_, _) => Task.FromResult(tenants.Select(name => new NamedSchedule(name, "@daily"))),
                (_, tick, _, lost) => Task.Run(() => run(tick), lost));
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
