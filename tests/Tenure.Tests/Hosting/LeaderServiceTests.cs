using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Hosting;

[Collection(nameof(Environment.ExitCode))]
public sealed class LeaderServiceTests : IDisposable
{
    private readonly MemoryBackend _backend = new();
    private readonly Script _script = new();
    private readonly LineLog _log = new();
    private readonly IHost _host;

    public LeaderServiceTests()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_script);
        builder.Logging.AddProvider(_log);
        builder.Services.AddKeyedSingleton<IElectionBackend>("work", _backend);
        builder.Services
            .AddLeaderElection("work", options => options.RetryDelay = TimeSpan.FromMilliseconds(20))
            .RunWhileLeader<ScriptedWork>();
        _host = builder.Build();
    }

    public void Dispose() => _host.Dispose();

    [Fact]
    public async Task Work_runs_while_this_host_leads_and_ends_before_the_release_when_the_host_stops()
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();
        work.Leadership.Token.Number.ShouldBe(1);

        Task stopped = _host.StopAsync();
        await work.ToldToStopAsync();
        work.Leadership.Lost.IsCancellationRequested.ShouldBeFalse();
        _backend.Candidates.ShouldBe(1);
        stopped.IsCompleted.ShouldBeFalse();

        work.End.SetResult();
        await stopped.WaitAsync(Eventually.Deadline);
        _backend.Candidates.ShouldBe(0);
        work.Leadership.LossReason.ShouldBe(LossReason.Resigned);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Work_is_notified_of_a_loss_and_only_when_it_has_ended_the_host_campaigns_again()
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();

        _backend.RemoveLeader();
        await work.ToldToStopAsync();
        _backend.Candidates.ShouldBe(0);

        work.End.SetResult();
        ScriptedWork next = await _script.NextAsync();
        next.ShouldNotBeSameAs(work);
        next.Leadership.Token.ShouldBeGreaterThan(work.Leadership.Token);
        next.End.SetResult();
        await _host.StopAsync();
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Work_that_throws_resigns_and_the_host_campaigns_again()
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();

        work.End.SetException(new InvalidOperationException("a user's mistake"));

        ScriptedWork next = await _script.NextAsync();
        work.Leadership.LossReason.ShouldBe(LossReason.Resigned);
        next.Leadership.Token.ShouldBeGreaterThan(work.Leadership.Token);
        next.End.SetResult();
        await _host.StopAsync();
    }

    [Fact]
    public async Task A_late_write_that_the_fence_refused_is_a_line_and_no_fault()
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();
        FencingToken newer = FencingToken.Create("work", 9, "b");
        _backend.RemoveLeader();
        await work.ToldToStopAsync();

        work.End.SetException(new FenceRefusedException(
            FenceProblem.StaleToken, work.Leadership.Token, new FenceStatus("work", newer)));

        (await _script.NextAsync()).End.SetResult();
        await _host.StopAsync();
        (LogLevel level, string line, Exception? trace) = _log.Lines.Single(line => line.Text.Contains("refuse", StringComparison.Ordinal));
        level.ShouldBe(LogLevel.Warning);
        line.ShouldBe($"Election 'work': the fence refused a write with token {work.Leadership.Token.Number}; its highest is 9: "
            + $"The fence refuses the token {work.Leadership.Token}: it was replaced by the token {newer}.");
        trace.ShouldBeNull();
    }

    [Fact]
    public async Task A_refusal_without_a_highest_token_is_logged_without_one()
    {
        await _host.StartAsync();
        ScriptedWork work = await _script.NextAsync();
        _backend.RemoveLeader();
        await work.ToldToStopAsync();

        work.End.SetException(new FenceRefusedException(FenceProblem.LeaseEnded, work.Leadership.Token, new FenceStatus("work", null)));

        (await _script.NextAsync()).End.SetResult();
        await _host.StopAsync();
        _log.Lines.Single(line => line.Text.Contains("refuse", StringComparison.Ordinal)).Text
            .ShouldStartWith($"Election 'work': a write with token {work.Leadership.Token.Number} was refused: The fence refuses");
    }

    [Fact]
    public async Task A_host_that_ends_because_its_candidate_cannot_lead_has_failed()
    {
        _backend.Failure = new LeaderElectionException("no permission", isTransient: false);
        TaskCompletionSource stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(stopping.SetResult);
        try
        {
            await _host.StartAsync();
            await stopping.Task.WaitAsync(Eventually.Deadline);

            Environment.ExitCode.ShouldBe(1, "else nobody would start it again");
            string[] traces = [.. _log.Lines.Select(line => line.Trace?.ToString()).OfType<string>()];
            traces.ShouldNotBeEmpty();
            traces.ShouldAllBe(trace => trace.EndsWith(": no permission"), "a stack trace would hide the line");
        }
        finally
        {
            Environment.ExitCode = 0;
        }
    }

    /// <summary>The host gives them the time of one, and stops its services one after the other.</summary>
    [Fact]
    public async Task The_work_of_several_elections_ends_side_by_side()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_script);
        // Longer than the test's own deadline: else the second would be told when the time of the first is over.
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromHours(1));
        foreach (string name in new[] { "a", "b" })
        {
            builder.Services.AddKeyedSingleton<IElectionBackend>(name, new MemoryBackend());
            builder.Services.AddLeaderElection(name).RunWhileLeader<ScriptedWork>();
        }

        using IHost host = builder.Build();
        await host.StartAsync();
        ScriptedWork[] works = [await _script.NextAsync(), await _script.NextAsync()];

        Task stopped = host.StopAsync();
        foreach (ScriptedWork work in works) await work.ToldToStopAsync();

        foreach (ScriptedWork work in works) work.End.SetResult();
        await stopped.WaitAsync(Eventually.Deadline);
        works.ShouldAllBe(work => work.Leadership.LossReason == LossReason.Resigned);
    }

    [Theory]
    [InlineData(null, 30, 35, false)]
    [InlineData(null, 90, 95, false)]
    [InlineData(120, 90, 120, false)]
    [InlineData(10, 90, 10, true)]
    public async Task The_host_waits_for_as_long_as_work_may_take_to_end_or_says_that_it_does_not(
        int? said, int drain, int expected, bool isTold)
    {
        LineLog log = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log);
        builder.Services.AddSingleton(_script);
        builder.Services.AddKeyedSingleton<IElectionBackend>("work", new MemoryBackend());
        builder.Services.AddLeaderElection("work", options => options.DrainTimeout = TimeSpan.FromSeconds(drain))
            .RunWhileLeader<ScriptedWork>();
        if (said is { } seconds)
            builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(seconds));
        using IHost host = builder.Build();

        await host.StartAsync();
        (await _script.NextAsync()).End.SetResult();
        await host.StopAsync();

        host.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout.ShouldBe(TimeSpan.FromSeconds(expected));
        log.Lines.Any(line => line.Text.Contains("Set a longer HostOptions.ShutdownTimeout", StringComparison.Ordinal)).ShouldBe(isTold);
    }
}
