using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Hosting;

/// <summary>What a host reports about its elections. The tests move the clock.</summary>
public sealed class HostHealthTests
{
    private readonly ManualTime _time = new();
    private readonly MemoryBackend _backend = new();
    private readonly Script _script = new();

    [Fact]
    public async Task Credentials_that_stop_working_degrade_the_host_until_they_work_again()
    {
        using IHost host = await StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync));
        await host.BecomesAsync(HealthStatus.Healthy, "leads with token 1");

        _backend.Failure = new LeaderElectionException("wrong password", isTransient: false);
        _backend.RemoveLeader();
        await Eventually.IsTrueAsync("several campaigns have failed", () => Step() && _backend.Sessions > 3);
        await host.BecomesAsync(HealthStatus.Degraded, "wrong password");
        host.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested.ShouldBeFalse();

        _backend.Failure = null;
        await host.BecomesAsync(HealthStatus.Healthy, "leads with token", () => Step());
    }

    [Fact]
    public async Task A_leader_whose_renewals_get_no_response_is_degraded_when_its_lease_ends()
    {
        using IHost host = await StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync));
        await host.BecomesAsync(HealthStatus.Healthy, "leads with token 1");

        (_backend.Unanswered, _backend.IsTaken) = ([], true);
        await Eventually.IsTrueAsync("its lease has ended", () => Step() && !host.Get<ILeaderStatus>().IsLeader);
        await host.BecomesAsync(HealthStatus.Degraded, "no renewal was confirmed");

        await Eventually.IsTrueAsync("a poll has ended that", () => Step() && host.Services.Election("work").Health.ServiceError is null);
    }

    [Fact]
    public async Task A_standby_is_degraded_if_nobody_leads_for_a_lease()
    {
        _backend.IsTaken = true;
        using IHost host = await StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync));
        await host.BecomesAsync(HealthStatus.Healthy, "stands by");

        await host.BecomesAsync(HealthStatus.Degraded, "nobody has led for", () => Step());
    }

    [Fact]
    public async Task A_leader_does_not_report_a_vacancy_that_another_of_its_campaigns_has_seen()
    {
        _backend.IsTaken = true;
        using IHost host = await StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync));
        await host.BecomesAsync(HealthStatus.Degraded, "nobody has led for", () => Step());

        _backend.IsTaken = false;
        await using Leadership leadership = await host.Get<ILeaderElection>().CampaignAsync();

        (await host.HealthAsync()).Description.ShouldBe("'work': leads with token 1");
    }

    [Fact]
    public async Task A_host_that_no_longer_campaigns_is_healthy_again_when_the_service_is_back()
    {
        using IHost host = await StartAsync(_ => { });
        using CancellationTokenSource givenUp = new();
        _backend.Failure = MemoryBackend.Unreachable;
        Task campaign = host.Get<ILeaderElection>().CampaignAsync(givenUp.Token).AsTask();
        await host.BecomesAsync(HealthStatus.Degraded, "unreachable");
        await givenUp.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(campaign);

        _backend.Failure = null;

        await host.BecomesAsync(HealthStatus.Healthy, "is not campaigning", () => Step());
    }

    [Fact]
    public async Task Failed_work_degrades_the_host_until_it_has_run_for_a_while()
    {
        using IHost host = await StartAsync(election => election.RunWhileLeader<ScriptedWork>());

        (await _script.NextAsync()).End.SetException(new FormatException("the customer's secret"));

        await host.BecomesAsync(HealthStatus.Degraded, "leads with token 2", () => _time.Advance(TimeSpan.FromMilliseconds(10)));
        (await host.HealthAsync()).Description.ShouldBe("'work': leads with token 2; the work failed with FormatException");
        await host.BecomesAsync(HealthStatus.Healthy, "leads", () => Step());
    }

    [Fact]
    public async Task A_watchdog_ends_only_a_leadership_without_progress_and_the_host_is_degraded_while_the_work_hangs()
    {
        using IHost host = await StartAsync(
            election => election.Configure(options => options.LeaseDuration = TimeSpan.FromHours(1)).RunWhileLeader<ScriptedWork>(),
            TimeSpan.FromHours(1));
        ScriptedWork work = await _script.NextAsync();
        work.Leadership.StartWatchdog(TimeSpan.FromSeconds(1)).Dispose();
        using Watchdog watchdog = work.Leadership.StartWatchdog(TimeSpan.FromSeconds(2));
        for (int turn = 0; turn < 3; turn++)
        {
            _time.Advance(TimeSpan.FromSeconds(1.9));
            watchdog.ReportProgress();
        }

        work.Leadership.LossReason.ShouldBeNull();
        _time.Advance(TimeSpan.FromSeconds(2));

        work.Leadership.LossReason.ShouldBe(LossReason.Stalled);
        work.Leadership.Remaining.ShouldBe(TimeSpan.Zero);
        await work.ToldToStopAsync();
        await host.BecomesAsync(HealthStatus.Degraded, "was cancelled, but is still running", () => Step());
        work.End.SetResult();
        await host.BecomesAsync(HealthStatus.Degraded, "leads with token 2; the work reported no progress for 00:00:02", () => Step());
    }

    [Fact]
    public async Task Metrics_distinguish_a_failing_election_from_a_healthy_one()
    {
        ConcurrentDictionary<string, long> measured = [];
        using MeterListener listener = new() { InstrumentPublished = (instrument, own) => own.EnableMeasurementEvents(instrument) };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
            measured[$"{instrument.Name} {string.Join(' ', tags.ToArray().Select(tag => tag.Value))}"] = value);
        listener.Start();

        using IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddLeaderElection("metrics-fine").UseInMemory().RunWhileLeader(TestHost.IdleAsync);
            election.Services.AddLeaderElection("metrics-broken").UseInMemory().RunWhileLeader((_, _) => throw new FormatException());
        });

        await Eventually.IsTrueAsync("both have led", () =>
            measured.ContainsKey("tenure.leadership.losses metrics-broken work_failed")
                && measured.ContainsKey("tenure.leadership.active metrics-fine"));
        listener.RecordObservableInstruments();
        measured["tenure.election.problems metrics-broken work_failing"].ShouldBe(1);
        measured["tenure.election.problems metrics-fine work_failing"].ShouldBe(0);
        measured.Keys.ShouldNotContain("tenure.leadership.losses metrics-broken resigned");
    }

    private bool Step()
    {
        _time.Advance(TimeSpan.FromMilliseconds(500));
        return true;
    }

    private Task<IHost> StartAsync(Action<LeaderElectionBuilder> configure, TimeSpan? lease = null) => TestHost.StartAsync(election =>
    {
        _backend.Granted = lease ?? _backend.Granted;
        election.Services.AddSingleton(ElectionRuntime.Of(_time)).AddSingleton(_script)
            .AddKeyedSingleton<IElectionBackend>("work", _backend);
        configure(election);
    });
}
