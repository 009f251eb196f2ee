using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Hosting;

/// <summary>An operator who reads only the log knows what a host waits for.</summary>
public sealed class LeaderServiceLogTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly InMemoryElections _elections;
    private readonly Script _script = new();
    private readonly LineLog _log = new();
    private readonly IHost _host;

    public LeaderServiceLogTests()
    {
        _elections = new InMemoryElections(_time);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        builder.Services.AddSingleton<TimeProvider>(_time).AddSingleton(_script).AddSingleton(_elections);
        builder.Services.AddLeaderElection("work", options => options.CandidateId = "b").UseInMemory().RunWhileLeader<ScriptedWork>();
        _host = builder.Build();
    }

    public void Dispose() => _host.Dispose();

    [Fact]
    public async Task A_host_that_waits_says_once_who_leads()
    {
        using LeaderElection other = LeaderElection.CreateInMemory("work", _elections, new() { CandidateId = "a" }, _time);
        Leadership leadership = await other.CampaignAsync();
        await _host.StartAsync();

        await AfterAsync("b says who leads", TimeSpan.FromMilliseconds(200), () => Said("waits").Any());
        int looks = 0;
        await AfterAsync("more time has passed", TimeSpan.FromMilliseconds(200), () => ++looks > 15);

        Said("waits").ShouldHaveSingleItem().ShouldBe(
            (LogLevel.Information, $"Election 'work': 'b' waits; 'a' leads with token {leadership.Token.Number}"));
        await leadership.DisposeAsync();
        (await _script.NextAsync()).End.SetResult();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Work_that_does_not_end_when_it_is_cancelled_is_named(bool stopsHost)
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();
        Task stopped = stopsHost ? _host.StopAsync() : Task.CompletedTask;
        if (!stopsHost) _elections.Depose("work");
        await work.ToldToStopAsync();
        Said("still running").ShouldBeEmpty();

        await AfterAsync("the host names the work", TimeSpan.FromSeconds(1), () => Said("still running").Any());

        (LogLevel level, string line) = Said("still running").ShouldHaveSingleItem();
        level.ShouldBe(LogLevel.Warning);
        line.ShouldStartWith("Election 'work': the work of token 1 is still running 00:00:05 after its cancellation. "
            + "Pass 'lost' to everything that it awaits");
        work.End.SetResult();
        await stopped;
    }

    [Fact]
    public async Task A_leader_whom_the_fence_refuses_learns_why_that_can_be()
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();

        work.End.SetException(new FenceRefusedException(
            FenceProblem.StaleToken, work.Leadership.Token, new FenceStatus("work", FencingToken.Create("work", 9, "b"))));

        await Eventually.IsTrueAsync("the host logs the refusal", () => Said("refused").Any());
        Said("refused").ShouldHaveSingleItem().Text.ShouldEndWith("run: tenure lift work --above 9 (see docs/backends/moving.md).");
    }

    private IEnumerable<(LogLevel Level, string Text)> Said(string words) =>
        _log.Lines.Where(line => line.Text.Contains(words, StringComparison.Ordinal)).Select(line => (line.Level, line.Text));

    private Task AfterAsync(string what, TimeSpan step, Func<bool> happened) => Eventually.IsTrueAsync(what, () =>
    {
        _time.Advance(step);
        return happened();
    });
}
