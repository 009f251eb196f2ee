using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Hosting;

/// <summary>Whoever gives up goes last, on a store that its standbys poll.</summary>
public sealed class SickReplicaTests : Replicas
{
    private readonly ConcurrentQueue<string> _starts = [];
    private readonly TaskCompletionSource _sickens = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static TheoryData<string, Preference> Ways { get; } = new()
    {
        { "throws", Preference.None },
        { "hangs", Preference.None },
        { "throws", Preference.Preferred },
        { "hangs", Preference.Preferred },
        { "steps down", Preference.Preferred },
    };

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task The_sound_replicas_lead_before_it_does_again(string way, Preference preference)
    {
        IHost sick = await StartAsync("sick", election => Sick(election, way).Configure(options => options.Preference = preference));
        await Eventually.IsTrueAsync("it works", () => !_starts.IsEmpty);
        IHost[] sound = [await StartSoundAsync("b", preference), await StartSoundAsync("c", preference)];

        _sickens.SetResult();
        await Eventually.IsTrueAsync("the work starts again", () => _starts.Count > 1);
        Leadership second = sound.Select(host => host.Services.Election("work").Health.Leadership).OfType<Leadership>().Single();
        for (int renewals = 0; renewals < 3; renewals++)
        {
            TimeSpan remaining = second.Remaining;
            await Eventually.IsTrueAsync("the lease is renewed", () => remaining < (remaining = second.Remaining));
        }

        second.LossReason.ShouldBeNull();
        await sound.Single(host => host.Get<ILeaderStatus>().IsLeader).StopAsync();
        await Eventually.IsTrueAsync("the work starts a third time", () => _starts.Count > 2);
        _starts.Skip(1).Order().ShouldBe(["b", "c"]);

        await Task.WhenAll(sound.Select(host => host.StopAsync()));
        await Eventually.IsTrueAsync("it leads when it is alone", () => _starts.Count > 3);
        await sick.StopAsync();
    }

    [Fact]
    public async Task Alone_it_pauses_longer_each_time_and_stays_degraded()
    {
        _sickens.SetResult();
        IHost sick = await StartAsync(
            "sick", election => Sick(election, "throws").Configure(options => options.RetryDelay = TimeSpan.FromSeconds(1)));

        await Eventually.IsTrueAsync("it has failed twice", () => Log.TextsOf(nameof(LogMessages.GoesLast)).Length == 2);

        Log.TextsOf(nameof(LogMessages.GoesLast)).Select(text => text[^10..]).ShouldBe(["02.1000000", "04.2000000"]);
        await sick.BecomesAsync(HealthStatus.Degraded, "the work failed");
    }

    /// <summary>After a restore of the backend, the fence refuses each replica, and each sees a successor at once.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Replicas_that_are_refused_or_step_down_at_once_take_turns_ever_more_slowly(bool isRefused)
    {
        ConcurrentQueue<long> starts = [];
        foreach (string name in (string[])["a", "b"])
        {
            await StartAsync(name, election => election
                .Configure(options => options.RetryDelay = TimeSpan.FromSeconds(5))
                .RunWhileLeader((leadership, _) =>
                {
                    starts.Enqueue(Stopwatch.GetTimestamp());
                    return isRefused
                        ? throw new FenceRefusedException(FenceProblem.StaleToken, leadership.Token, new FenceStatus("work", null))
                        : leadership.ResignAsync(CancellationToken.None);
                }));
        }

        await Eventually.IsTrueAsync("both have led often", () => starts.Count > 13);

        // One of them has had seven turns, and its pauses are at least half of 50 ms, 100 ms and so on.
        Stopwatch.GetElapsedTime(starts.First(), starts.ElementAt(13)).ShouldBeGreaterThan(TimeSpan.FromMilliseconds(1200));
    }

    [Fact]
    public async Task A_check_of_the_lease_throws_by_the_clock_and_not_while_the_work_may_finish()
    {
        IHost a = await StartAsync("a", election => election.ObserveOnly());
        await using Leadership leadership = await a.Get<ILeaderElection>().CampaignAsync();
        await using Leadership paused = await a.Services.Election("work").OpenAs("other").CampaignAsync();

        leadership.HandOver();
        Should.NotThrow(leadership.ThrowIfExpired);

        // As after a pause, no timer has noticed this yet.
        paused.Forfeit();
        Should.Throw<FenceRefusedException>(paused.ThrowIfExpired).Problem.ShouldBe(FenceProblem.LeaseEnded);
    }

    private async Task<IHost> StartSoundAsync(string name, Preference ofSick)
    {
        IHost host = await StartAsync(name, election => election
            .Configure(options => options.Preference = ofSick == Preference.None ? Preference.None : Preference.Standby)
            .RunWhileLeader((leadership, lost) =>
            {
                _starts.Enqueue(name);
                return TestHost.IdleAsync(leadership, lost);
            }));
        await host.BecomesAsync(HealthStatus.Healthy, "stands by");
        return host;
    }

    private LeaderElectionBuilder Sick(LeaderElectionBuilder election, string way) => election.RunWhileLeader(async (leadership, lost) =>
    {
        _starts.Enqueue("sick");
        await _sickens.Task.WaitAsync(lost);
        if (way == "throws") throw new IOException("The disk is full.");
        if (way == "steps down") await leadership.ResignAsync(CancellationToken.None);
        using Watchdog watchdog = leadership.StartWatchdog(TimeSpan.FromMilliseconds(10));
        await Task.Delay(Timeout.Infinite, lost);
    });
}
