using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.InMemory;
using Tenure.Tests.Hosting;
using Tenure.Tests.Schedules;

namespace Tenure.Tests.Elections;

/// <summary>The log of a host whose store fails. As on MySQL, Redis and S3, each error names its record.</summary>
public sealed class OutageLogTests : IDisposable
{
    private static readonly string[] Names = ["outage-a", "outage-b", "outage-c"];

    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly ConcurrentDictionary<string, InMemoryRecord> _records = [];
    private readonly LineLog _log = new();
    private volatile bool _isDown;

    public OutageLogTests() => _builder.Logging.AddProvider(_log).SetMinimumLevel(LogLevel.Debug);

    public void Dispose() => _log.Dispose();

    [Fact]
    public Task Jobs_log_each_kind_of_failure_once() => AssertLoggedOnceAsync(
        job => PermanentJob.AddTo(job, new() { Expression = "@yearly" }, (_, _, _) => Task.CompletedTask),
        started: "this candidate runs",
        failures: ["could not renew", "the wait for its change continues"]);

    [Fact]
    public Task Groups_and_their_seats_log_each_kind_of_failure_once() => AssertLoggedOnceAsync(
        group => group.RunForEachPartition(1, (_, _, _, lost) => Task.Delay(Timeout.Infinite, lost)),
        started: "has joined",
        failures: ["could not renew", "the wait for its change continues"]);

    [Fact]
    public async Task Each_group_logs_its_failing_list_of_names_once()
    {
        foreach (string name in Names)
        {
            _builder.Services.AddLeaderElection(name).UseInMemory().RunForEachName(
                (_, _) => throw new IOException("unreachable"), (_, _, _, _) => Task.CompletedTask);
        }

        using IHost host = _builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("each list has failed twice", () => Names.All(name => LevelsOf(name).Count() >= 2));
        await host.StopAsync();

        foreach (string name in Names) LevelsOf(name).Take(2).ShouldBe([LogLevel.Error, LogLevel.Debug]);

        IEnumerable<LogLevel> LevelsOf(string name) =>
            _log.Lines.Where(line => line.Trace is IOException && Has(line.Text, name)).Select(line => line.Level);
    }

    [Fact]
    public async Task A_job_of_a_set_whose_run_ended_before_its_lease_reports_no_overlap()
    {
        FakeTimeProvider clock = new();
        _builder.Services.AddSingleton(ElectionRuntime.Of(clock)).AddTenure("outage")
            .WithoutDatabase(election => election.UseRecords(Open))
            .AddJob<IServiceProvider>("job", Schedule.Never, (_, _) => Task.FromResult(_isDown = true));
        using IHost host = _builder.Build();
        await host.Get<ScheduledJob>().RunNowAsync();
        await host.StartAsync();
        await Eventually.IsTrueAsync("the run ends", () => _log.Lines.Any(line => Has(line.Text, "succeeded")));

        await Eventually.IsTrueAsync("the leadership ends", () =>
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            return _log.Lines.Any(line => Has(line.Text, "a request for job 'job' failed"));
        });
        await host.StopAsync();

        _log.Lines.ShouldNotContain(line => Has(line.Text, "another candidate could lead"));
    }

    private static bool Has(string line, string text) => line.Contains(text, StringComparison.Ordinal);

    private async Task AssertLoggedOnceAsync(Action<LeaderElectionBuilder> run, string started, string[] failures)
    {
        foreach (string name in Names) run(AddElection(name));
        using IHost host = _builder.Build();
        await host.StartAsync();
        await LoggedForAllAsync(started);

        _isDown = true;
        foreach (string failure in failures) await LoggedForAllAsync(failure);
        _isDown = false;
        await host.StopAsync();

        // On a busy machine, a request can also time out, which is another reason.
        string[] warnings =
            [.. _log.Lines.Where(line => line.Level == LogLevel.Warning && Has(line.Text, "unreachable")).Select(line => line.Text)];
        foreach (string failure in failures) warnings.Where(line => Has(line, failure)).ShouldHaveSingleItem();
    }

    private LeaderElectionBuilder AddElection(string name) => _builder.Services
        .AddLeaderElection(name, options =>
        {
            options.LeaseDuration = Eventually.Deadline;
            options.RenewInterval = TimeSpan.FromMilliseconds(500);
        })
        .UseRecords(Open);

    private StandIn Open(IServiceProvider services, string key) => new(_records.GetOrAdd(key, _ => new InMemoryRecord(key)), () => _isDown);

    private Task LoggedForAllAsync(string text) =>
        Eventually.IsTrueAsync(text, () => Names.All(name => _log.Lines.Any(line => Has(line.Text, name) && Has(line.Text, text))));

    private sealed class StandIn(InMemoryRecord record, Func<bool> isDown) : IVersionedObject
    {
        public string Name => record.Name;

        private InMemoryRecord Reached => isDown() ? throw new IOException("unreachable") : record;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) => Reached.ReadAsync(cancellationToken);

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            Reached.TryWriteAsync(content, expected, cancellationToken);
    }
}
