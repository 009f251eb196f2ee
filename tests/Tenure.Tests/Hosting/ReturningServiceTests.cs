using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Hosting;

/// <summary>A <see cref="BackgroundService"/> that returns although it was not cancelled.</summary>
public sealed class ReturningServiceTests : Replicas
{
    private const string Problem = "has returned uncancelled";

    private readonly Script _script = new();

    [Fact]
    public async Task It_runs_once_on_each_replica_and_the_last_keeps_the_leadership_until_a_new_one_comes()
    {
        Dictionary<string, IHost> hosts = [];
        foreach (string name in (string[])["a", "b", "c"]) hosts[name] = await StartServiceAsync(name);
        await WaitersAreAsync(hosts["a"], 2);

        _script.Returns.Release(3);
        await Eventually.IsTrueAsync("it has run everywhere", () => _script.Starts.Count == 3);
        IHost last = hosts[_script.Starts.Last()];
        await last.BecomesAsync(HealthStatus.Degraded, Problem);
        await KeepsLeadershipAsync(last);
        _script.Starts.Order().ShouldBe(["a", "b", "c"]);
        _script.Stops.ShouldBe(2);

        await StartServiceAsync("d");

        await Eventually.IsTrueAsync("it runs again", () => _script.Starts.Count == 4);
        _script.Starts.Last().ShouldBe("d");
        await last.BecomesAsync(HealthStatus.Healthy, "stands by");
    }

    [Fact]
    public async Task It_moves_to_a_replica_that_has_just_failed()
    {
        IHost a = await StartServiceAsync("a");
        await Eventually.IsTrueAsync("it runs", () => _script.Starts.Count == 1);
        IHost b = await StartServiceAsync("b");
        await WaitersAreAsync(a, 1);
        a.Services.Election("work").Health.Leadership!.Stall(TimeSpan.Zero);
        await Eventually.IsTrueAsync("it has moved", () => _script.Starts.Count == 2);
        Stopwatch sinceFailure = Stopwatch.StartNew();

        _script.Returns.Release();

        await Eventually.IsTrueAsync("it has moved back", () => _script.Starts.Count == 3);
        _script.Starts.ShouldBe(["a", "b", "a"]);
        sinceFailure.Elapsed.ShouldBeLessThan(Protocols.Leases.Turn.MaxWait - TimeSpan.FromSeconds(5));
        await b.BecomesAsync(HealthStatus.Healthy, "stands by");
    }

    [Fact]
    public async Task A_replica_that_has_stopped_is_not_waited_for()
    {
        IHost a = await StartServiceAsync("a");
        await LeadsAsync(a);
        IHost b = await StartServiceAsync("b");
        await WaitersAreAsync(a, 1);
        await b.StopAsync();
        await WaitersAreAsync(a, 0);

        _script.Returns.Release();

        await a.BecomesAsync(HealthStatus.Degraded, Problem);
        await KeepsLeadershipAsync(a);
        _script.Starts.ShouldBe(["a"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_handover_in_vain_happens_only_once(bool hasCrashedWaiter)
    {
        if (!hasCrashedWaiter)
            Failure = (_, key) => key.Contains(ReserveRecord.Key, StringComparison.Ordinal) ? new UnauthorizedAccessException() : null;
        IHost a = await StartServiceAsync("a");
        await LeadsAsync(a);
        if (hasCrashedWaiter) await a.Services.Election("work").Reserves.Document.UpdateAsync(_ => "work\ncrashed", default);

        _script.Returns.Release(10);

        await Eventually.IsTrueAsync("it has returned twice", () => Log.TextsOf(nameof(LeaderLogMessages.ServiceReturned)).Length == 2);
        await KeepsLeadershipAsync(a);
    }

    [Fact]
    public async Task It_is_only_reported_while_another_work_runs()
    {
        TaskCompletionSource otherEnds = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IHost a = await StartServiceAsync("a", election => election.RunWhileLeader((_, lost) => otherEnds.Task.WaitAsync(lost)));
        await LeadsAsync(a);
        IHost b = await StartServiceAsync("b");
        await WaitersAreAsync(a, 1);

        _script.Returns.Release();
        await a.BecomesAsync(HealthStatus.Degraded, Problem);
        await KeepsLeadershipAsync(a);

        otherEnds.SetResult();
        await LeadsAsync(b);
    }

    [Fact]
    public async Task A_host_that_would_restart_keeps_a_service_that_returns_soon()
    {
        IHost a = await StartServiceAsync("a", election => election.StopHostOnLoss());
        await LeadsAsync(a);
        await StartServiceAsync("b");
        await WaitersAreAsync(a, 1);

        _script.Returns.Release();

        await a.BecomesAsync(HealthStatus.Degraded, Problem);
        await KeepsLeadershipAsync(a);
    }

    [Fact]
    public async Task A_return_after_the_cancellation_is_no_problem()
    {
        IHost a = await StartServiceAsync("a");
        await Eventually.IsTrueAsync("it runs", () => _script.Starts.Count == 1);

        await a.Get<ILeaderStatus>().StepDownAsync();

        await Eventually.IsTrueAsync("it runs again", () => _script.Starts.Count == 2);
        Log.TextsOf(nameof(LeaderLogMessages.ServiceReturned)).ShouldBeEmpty();
    }

    private static Task WaitersAreAsync(IHost host, int count) => Eventually.IsTrueAsync($"{count} wait", async _ =>
        host.Get<ILeaderStatus>().Leader is not null && ReserveState.Waiting(await ReserveStateAsync(host)).Length == count);

    private static async Task KeepsLeadershipAsync(IHost host)
    {
        Leadership leadership = host.Services.Election("work").Health.Leadership.ShouldNotBeNull();
        for (int renewals = 0; renewals < 5; renewals++)
        {
            TimeSpan remaining = leadership.Remaining;
            await Eventually.IsTrueAsync(
                "a renewal", () => leadership.LossReason is not null || remaining < (remaining = leadership.Remaining));
        }

        leadership.LossReason.ShouldBeNull();
    }

    private Task<IHost> StartServiceAsync(string name, Action<LeaderElectionBuilder>? add = null) => StartAsync(name, election =>
    {
        election.Services.AddSingleton(_script);
        election.RunWhileLeader<Poller>();
        add?.Invoke(election);
    });

    private sealed class Script
    {
        public int Stops;

        public ConcurrentQueue<string> Starts { get; } = [];

        public SemaphoreSlim Returns { get; } = new(0);
    }

    private sealed class Poller(Script script) : BackgroundService
    {
        public override Task StopAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref script.Stops);
            return base.StopAsync(cancellationToken);
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            script.Starts.Enqueue(Leadership.Current!.Token.Holder);
            await script.Returns.WaitAsync(stoppingToken).SuppressThrowing();
        }
    }
}
