using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

public sealed class SeveralWorksTests
{
    private readonly Script _script = new();
    private readonly ConcurrentQueue<string> _events = [];

    [Fact]
    public async Task Works_share_a_leadership_which_the_return_of_one_does_not_end()
    {
        using IHost host = await TestHost.StartAsync(AddTwoWorks);
        ScriptedWork first = await _script.NextAsync(), second = await _script.NextAsync();
        second.Leadership.ShouldBeSameAs(first.Leadership);
        host.Get<InMemoryElections>().CountCandidates("work").ShouldBe(1);

        first.End.SetResult();

        (await host.HealthAsync()).Description.ShouldBe("'work': leads with token 1");
        second.End.SetResult();
    }

    [Fact]
    public async Task A_work_that_throws_cancels_the_others_and_the_lease_is_kept_until_they_have_ended()
    {
        using IHost host = await TestHost.StartAsync(AddTwoWorks);
        ScriptedWork first = await _script.NextAsync(), second = await _script.NextAsync();

        first.End.SetException(new InvalidOperationException());

        await second.ToldToStopAsync();
        second.Leadership.LossReason.ShouldBeNull();
        second.End.SetResult();
        (await _script.NextAsync()).Leadership.Token.Number.ShouldBe(2);
    }

    [Fact]
    public async Task A_lambda_that_blocks_delays_no_other_work_and_each_has_its_scope_and_the_current_leadership()
    {
        using ManualResetEventSlim secondRuns = new();
        TaskCompletionSource<(object Scoped, bool IsCurrent)> first = new(), second = new();
        using IHost host = await TestHost.StartAsync(election => election
            .RunWhileLeader((services, leadership, lost) =>
            {
                secondRuns.Wait(lost);
                return Report(first, services, leadership, lost);
            })
            .RunWhileLeader((services, leadership, lost) =>
            {
                secondRuns.Set();
                return Report(second, services, leadership, lost);
            })
            .Services.AddScoped<Script>());

        (object Scoped, bool IsCurrent)[] seen = await Task.WhenAll(first.Task, second.Task).WaitAsync(Eventually.Deadline);

        seen[0].Scoped.ShouldNotBeSameAs(seen[1].Scoped);
        seen.ShouldAllBe(each => each.IsCurrent);
        Leadership.Current.ShouldBeNull();

        static Task Report(
            TaskCompletionSource<(object, bool)> seen,
            IServiceProvider services,
            Leadership leadership,
            CancellationToken lost)
        {
            seen.TrySetResult((services.GetRequiredService<Script>(), Leadership.Current == leadership));
            return TestHost.IdleAsync(leadership, lost);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_background_service_runs_only_while_its_host_leads(bool wasHosted)
    {
        using IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddSingleton(_events);
            if (wasHosted) election.Services.AddHostedService<Relay>();
            election.RunWhileLeader<Relay>();
        });
        await Eventually.IsTrueAsync("it runs", () => !_events.IsEmpty);

        await using (await host.Get<InMemoryElections>().TakeOverAsync("work")) _events.ShouldBe(["runs with 1", "stopped", "disposed"]);

        await Eventually.IsTrueAsync("it runs again", () => _events.Contains("runs with 3"));
        await host.StopAsync();
        _events.Skip(3).ShouldBe(["runs with 3", "stopped", "disposed"]);
    }

    [Fact]
    public async Task A_hosted_singleton_is_started_for_each_leadership_and_never_disposed_of_in_between()
    {
        using IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddSingleton(_events).AddSingleton<Relay>()
                .AddHostedService(services => services.GetRequiredService<Relay>());
            election.RunWhileLeader<Relay>();
        });
        await Eventually.IsTrueAsync("it runs", () => !_events.IsEmpty);

        host.Get<InMemoryElections>().Depose("work");

        await Eventually.IsTrueAsync("it runs again", () => _events.Count == 3);
        _events.ShouldBe(["runs with 1", "stopped", "runs with 2"]);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_background_service_that_throws_ends_the_leadership_and_not_the_host()
    {
        using IHost host = await TestHost.StartAsync(election => election.RunWhileLeader<Broken>());

        await host.BecomesAsync(
            Microsoft.Extensions.Diagnostics.HealthChecks.HealthStatus.Degraded, "the work failed with FormatException");
        host.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested.ShouldBeFalse();
    }

    [Fact]
    public async Task A_host_does_not_start_if_every_replica_would_run_the_service()
    {
        using IHost host = TestHost.Build(
            election => election.RunWhileLeader<Relay>().Services.AddSingleton(_events).AddHostedService<Relay>());

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith("Election 'work': Relay is also added with AddHostedService");
        _events.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_host_does_not_start_if_a_work_needs_a_service_that_is_missing()
    {
        using IHost host = TestHost.Build(election => election.RunWhileLeader<ScriptedWork>());

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldBe(
            "Election 'work': ScriptedWork needs a Script for its parameter 'script', which is "
            + "not registered. Add it to the services.");
    }

    [Fact]
    public async Task A_work_starts_after_all_hosted_services_and_ends_before_them()
    {
        Bus bus = new(_events);
        using IHost host = TestHost.Build(
            election => election.RunWhileLeader<Relay>().Services.AddSingleton(_events).AddSingleton<IHostedService>(bus));
        Task started = host.StartAsync();
        await using (Leadership other = await host.Get<ILeaderElection>().CampaignAsync().AsTask().WaitAsync(Eventually.Deadline))
            other.Token.Number.ShouldBe(1);

        bus.Connected.SetResult();
        await started;
        await Eventually.IsTrueAsync("it runs", () => _events.Count == 2);
        await host.StopAsync();

        _events.ShouldBe(["bus up", "runs with 2", "stopped", "disposed", "bus down"]);
    }

    [Fact]
    public async Task A_work_that_does_not_end_after_another_has_failed_keeps_the_lease_only_for_the_drain_timeout()
    {
        using IHost host = await TestHost.StartAsync(
            election => AddTwoWorks(election.Configure(options => options.DrainTimeout = TimeSpan.Zero)));
        ScriptedWork first = await _script.NextAsync(), second = await _script.NextAsync();

        first.End.SetException(new InvalidOperationException());

        await Eventually.IsTrueAsync("the lease is no longer renewed", () => second.Leadership.LossReason == LossReason.Stalled);
        second.End.SetResult();
    }

    [Fact]
    public async Task What_a_work_leaves_running_is_cancelled_when_the_host_stops()
    {
        TaskCompletionSource<CancellationToken> given = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host =
            await TestHost.StartAsync(election => election.RunWhileLeader((_, lost) => Task.FromResult(given.TrySetResult(lost))));
        CancellationToken left = await given.Task.WaitAsync(Eventually.Deadline);

        await host.StopAsync();

        left.IsCancellationRequested.ShouldBeTrue();
    }

    [Fact]
    public async Task A_host_does_not_start_if_a_factory_would_run_the_service_on_every_replica()
    {
        using IHost host = TestHost.Build(election =>
        {
            election.Services.AddSingleton(_events).AddSingleton<Relay>()
                .AddSingleton<IHostedService>(services => services.GetRequiredService<Relay>());
            election.RunWhileLeader<Relay>();
        });

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith("Election 'work': Relay is also added with AddHostedService or as an IHostedService");
        _events.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_hosted_service_is_stopped_even_if_it_throws_while_stopping()
    {
        using IHost host = await TestHost.StartAsync(
            election => election.RunWhileLeader<FailsWhileStopping>().Services.AddSingleton(_events));
        await Eventually.IsTrueAsync("it runs", () => !_events.IsEmpty);

        await using (await host.Get<InMemoryElections>().TakeOverAsync("work")) _events.ShouldBe(["started", "stopped"]);
    }

    private void AddTwoWorks(LeaderElectionBuilder election) =>
        election.RunWhileLeader<ScriptedWork>().RunWhileLeader<ScriptedWork>().Services.AddSingleton(_script);

    private sealed class Relay(ConcurrentQueue<string> events) : BackgroundService
    {
        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken);
            events.Enqueue("stopped");
        }

        public override void Dispose()
        {
            events.Enqueue("disposed");
            base.Dispose();
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            events.Enqueue($"runs with {Leadership.Current?.Token.Number}");
            return Task.Delay(Timeout.InfiniteTimeSpan, stoppingToken);
        }
    }

    private sealed class FailsWhileStopping(ConcurrentQueue<string> events) : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task StartAsync(CancellationToken cancellationToken) => events.Enqueue("started");

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => throw new FormatException();

        public async Task StopAsync(CancellationToken cancellationToken) => events.Enqueue("stopped");

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Broken : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => throw new FormatException();
    }

    private sealed class Bus(ConcurrentQueue<string> events) : IHostedService
    {
        public TaskCompletionSource Connected { get; } = new();

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await Connected.Task;
            events.Enqueue("bus up");
        }

        public async Task StopAsync(CancellationToken cancellationToken) => events.Enqueue("bus down");
    }
}
