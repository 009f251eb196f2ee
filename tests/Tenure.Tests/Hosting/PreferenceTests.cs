using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Hosting;

public sealed class PreferenceTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_preferred_host_takes_over_when_the_standbys_work_has_ended_and_the_standby_follows_it()
    {
        LineLog log = new();
        InMemoryElections elections = new();
        Script standbys = new(), preferreds = new();
        using IHost standby = Build(standbys, Preference.Standby, elections);
        using IHost preferred = Build(preferreds, Preference.Preferred, elections, log);
        await standby.StartAsync();
        ScriptedWork first = await standbys.NextAsync();

        await preferred.StartAsync();
        await first.ToldToStopAsync();
        first.Leadership.LossReason.ShouldBe(LossReason.HandedOver);
        await Eventually.IsTrueAsync("both stand, for the first one's work has not ended", () => elections.CountCandidates("work") == 2);
        first.End.SetResult();
        ScriptedWork second = await preferreds.NextAsync();
        second.Leadership.Token.ShouldBeGreaterThan(first.Leadership.Token);

        second.End.SetResult();
        await preferred.StopAsync();
        ScriptedWork third = await standbys.NextAsync();
        third.Leadership.Token.ShouldBeGreaterThan(second.Leadership.Token);
        third.End.SetResult();
        await standby.StopAsync();
        log.Lines.ShouldContain(line => line.Text.StartsWith("Election 'work': ", StringComparison.Ordinal));
        log.Lines.Where(line => line.Text.Contains(".preferred", StringComparison.Ordinal))
            .ShouldAllBe(line => line.Level == LogLevel.Debug);
    }

    /// <summary>Else a preferred host that fails would be back at once wherever handing over to it takes long.</summary>
    [Fact]
    public async Task The_wait_for_a_turn_does_not_shorten_the_pause_after_work_that_keeps_failing()
    {
        ManualTime time = new();
        MemoryBackend backend = new();
        Script script = new();
        using IHost host = Build(script, Preference.None, builder =>
        {
            builder.Services.AddSingleton(ElectionRuntime.Of(time));
            builder.Services.AddKeyedSingleton<IElectionBackend>("work", backend);
        });
        await host.StartAsync();

        TimeSpan longest = TimeSpan.Zero;
        for (int failure = 0; failure < 10; failure++)
        {
            ScriptedWork work = await script.NextAsync();
            int sessions = backend.Sessions;
            backend.OnTheWay = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            work.End.SetException(new InvalidOperationException("it fails whenever it leads"));
            await Eventually.IsTrueAsync("it has resigned", () => backend.Candidates == 0);

            TimeSpan pause = TimeSpan.Zero;
            await Eventually.IsTrueAsync("it stands again", () =>
            {
                time.Advance(Step);
                pause += Step;
                return backend.Sessions > sessions;
            });

            longest = pause > longest ? pause : longest;
            time.Advance(TimeSpan.FromSeconds(6));
            backend.OnTheWay.SetResult();
        }

        longest.ShouldBeGreaterThan(TimeSpan.FromSeconds(2), "pauses grow up to five seconds, of which at least half are waited");
        (await script.NextAsync()).End.SetResult();
        await host.StopAsync();
    }

    private static IHost Build(Script script, Preference preference, InMemoryElections elections, LineLog? log = null) =>
        Build(script, preference, election =>
        {
            if (log is not null) election.Services.AddLogging(logging => logging.SetMinimumLevel(LogLevel.Debug).AddProvider(log));
            election.Services.AddSingleton(elections);
            election.UseInMemory();
        });

    private static IHost Build(Script script, Preference preference, Action<LeaderElectionBuilder> use)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(script);
        use(builder.Services.AddLeaderElection("work", options => options.Preference = preference).RunWhileLeader<ScriptedWork>());
        return builder.Build();
    }
}
