using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Hosting;

/// <summary>The rules of <c>RunAtStartup</c>, with replicas that share their elections in memory.</summary>
[Collection(nameof(Environment.ExitCode))]
public sealed class StartupStepTests : IDisposable
{
    private const string StepElection = "work.startup.migrate";

    private readonly InMemoryElections _elections = new();
    private readonly ConcurrentQueue<string> _events = [];
    private readonly LineLog _log = new();
    private readonly List<IHost> _hosts = [];

    [Theory]
    [InlineData(null, new[] { "a migrates", "b migrates" })]
    [InlineData("1", new[] { "a migrates" })]
    public async Task A_replica_starts_nothing_while_another_runs_the_step_and_logs_whom_it_waits_for(string? version, string[] runs)
    {
        TaskCompletionSource finish = new();
        Task first = Replica("a", _ => finish.Task, version).StartAsync();
        await Eventually.IsTrueAsync("a runs the step", () => !_events.IsEmpty);
        Task second = Replica("b", _ => Task.CompletedTask, version).StartAsync();

        await LogsAsync("waiting up to 00:10:00 for 'a', which runs the startup step 'migrate'");
        _events.ShouldBe(["a migrates"]);
        finish.SetResult();
        await Task.WhenAll(first, second);

        _events.ShouldBe([.. runs, "a starts", "b starts"], ignoreOrder: true);
    }

    [Fact]
    public async Task A_replica_does_not_say_that_it_waits_for_itself()
    {
        TaskCompletionSource finish = new();
        Task former = Replica("a", _ => finish.Task).StartAsync();
        await Eventually.IsTrueAsync("a runs the step", () => !_events.IsEmpty);

        Task late = Replica("a", _ => Task.CompletedTask, waitTimeout: TimeSpan.FromSeconds(1)).StartAsync();

        await Should.ThrowAsync<StartupStepException>(late);
        finish.SetResult();
        await former;
        _log.Lines.ShouldNotContain(line => line.Text.Contains("waiting up to", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Hosts_with_elections_of_their_own_take_turns_too()
    {
        TaskCompletionSource finish = new();
        Task first = Replica("a", _ => finish.Task).StartAsync();
        await Eventually.IsTrueAsync("a runs the step", () => !_events.IsEmpty);

        Task late = Replica("late", _ => Task.CompletedTask, waitTimeout: TimeSpan.FromMilliseconds(50), own: new()).StartAsync();
        (await Should.ThrowAsync<StartupStepException>(late)).Message.ShouldEndWith("for another host of this machine, which runs it.");
        Task second = Replica("b", _ => Task.CompletedTask, own: new()).RunStartupStepsAsync();
        await LogsAsync("waiting up to 00:10:00 for 'another host of this machine'");
        finish.SetResult();
        await Task.WhenAll(first, second);

        _events.ShouldBe(["a migrates", "a starts", "b migrates"], ignoreOrder: true);
    }

    [Fact]
    public async Task A_version_runs_until_it_has_succeeded_and_not_again_after_a_rollback()
    {
        StartupStepException failure = await Should.ThrowAsync<StartupStepException>(
            () => Replica("bad", _ => throw new IOException("see below", new FormatException("no\ncolumn")), "1").StartAsync());
        foreach (string version in new[] { "1", "2", "1", "2" })
            await Replica(version, _ => Task.CompletedTask, version).RunStartupStepsAsync();

        failure.Message.ShouldBe("The startup step 'migrate' of 'work' has not succeeded: see below (no column)");
        failure.Step.ShouldBe("migrate");
        _events.ShouldBe(["bad migrates", "1 migrates", "2 migrates"]);
        VersionedContent? stored = await Record().ReadAsync(default);
        Encoding.UTF8.GetString(stored!.Content.Span).ShouldBe("tenure-startup 1\n1\n2");
    }

    [Fact]
    public async Task A_record_of_a_later_format_stops_the_start()
    {
        await Record().TryWriteAsync("tenure-startup 2"u8.ToArray(), null, default);

        (await Should.ThrowAsync<StartupStepException>(() => Replica("a", _ => Task.CompletedTask, "1").StartAsync()))
            .Message.ShouldContain("is damaged, or from a later version");
        _events.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_replica_gives_up_after_its_wait_timeout()
    {
        await using Leadership other = await _elections.TakeOverAsync(StepElection);

        Task start = Replica("b", _ => Task.CompletedTask, waitTimeout: TimeSpan.FromSeconds(1)).StartAsync();

        (await Should.ThrowAsync<StartupStepException>(start)).Message.ShouldContain("this replica has waited 00:00:01 for ");
        _events.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_step_that_returns_after_losing_its_lease_has_not_succeeded_and_does_not_repeat_for_ever()
    {
        IHost host = Replica("a", version: "1", step: async lost =>
        {
            _elections.Depose(StepElection);
            await Task.WhenAny(Task.Delay(Timeout.Infinite, lost));
        });

        (await Should.ThrowAsync<StartupStepException>(() => host.StartAsync())).Message.ShouldContain("lost the step's lease 3 times");
        _events.ShouldBe(["a migrates", "a migrates", "a migrates"]);
    }

    [Fact]
    public async Task A_stop_during_the_step_starts_no_service_and_leaves_the_step_to_the_next_replica()
    {
        IHost stopped = Replica("a", lost => Task.WhenAny(Task.Delay(Timeout.Infinite, lost)), "1");
        Task start = stopped.StartAsync();
        await Eventually.IsTrueAsync("a runs the step", () => !_events.IsEmpty);

        stopped.Get<IHostApplicationLifetime>().StopApplication();

        await Should.ThrowAsync<OperationCanceledException>(start);
        Environment.ExitCode.ShouldBe(1, "a job that catches the exception must not look successful");
        await Replica("b", _ => Task.CompletedTask, "1").StartAsync();
        _events.ShouldBe(["a migrates", "b migrates", "b starts"]);
    }

    [Fact]
    public async Task The_steps_run_once_in_their_order_while_another_replica_leads_a_work()
    {
        await using Leadership leader = await _elections.TakeOverAsync("relay");
        IHost host = Build(_elections, application => application
            .RunWhileLeader<IServiceProvider>("relay", (_, _) => Task.CompletedTask)
            .RunAtStartup<IServiceProvider>("b", (_, token) => Task.Run(() => _events.Enqueue($"b{Leadership.Current}"), token))
            .RunAtStartup<IHostEnvironment>("a", (_, token) => Task.Run(() => _events.Enqueue("a"), token)));

        await host.RunStartupStepsAsync();
        await host.StartAsync();

        _events.ShouldBe(["b", "a"]);
    }

    [Theory]
    [InlineData("a/b", null, "cannot name a startup step")]
    [InlineData("", null, "cannot name a startup step")]
    [InlineData("second", "1\n2", "without control characters")]
    [InlineData("second", "", "needs 1 to 100 bytes")]
    [InlineData("first", null, "was added to 'work' before")]
    public void A_bad_name_or_version_is_refused(string name, string? version, string rule)
    {
        TenureBuilder application = new ServiceCollection().AddTenure("work")
            .RunAtStartup<IServiceProvider>("first", (_, _) => Task.CompletedTask);

        Should.Throw<ArgumentException>(
                () => application.RunAtStartup<IServiceProvider>(name, (_, _) => Task.CompletedTask, step => step.Version = version))
            .Message.ShouldContain(rule);
    }

    public void Dispose()
    {
        foreach (IHost host in _hosts) host.Dispose();
        _log.Dispose();
        Environment.ExitCode = 0;
    }

    private IVersionedObject Record() => LeaderElection.CreateInMemory(StepElection, _elections).OpenRecord("versions");

    private Task LogsAsync(string text) =>
        Eventually.IsTrueAsync(text, () => _log.Lines.Any(line => line.Text.Contains(text, StringComparison.Ordinal)));

    private IHost Replica(
        string name, Func<CancellationToken, Task> step, string? version = null, TimeSpan? waitTimeout = null,
        InMemoryElections? own = null)
    {
        return Build(own ?? _elections, application => application
            .RunAtStartup<IServiceProvider>("migrate", RunAsync, options => (options.Version, options.WaitTimeout) = (version, waitTimeout))
            .ConfigureElections(election => election
                .Configure(options => (options.CandidateId, options.LeaseDuration) = (name, TimeSpan.FromMinutes(5)))
                .Configure(options => options.RenewInterval = TimeSpan.FromMilliseconds(200))
                .Services.AddHostedService(_ => new Server(() => _events.Enqueue($"{name} starts")))));

        Task RunAsync(IServiceProvider _, CancellationToken lost)
        {
            _events.Enqueue($"{name} migrates");
            return step(lost);
        }
    }

    private IHost Build(InMemoryElections elections, Action<TenureBuilder> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        add(builder.Services.Configure<HostOptions>(host => host.ServicesStartConcurrently = true)
            .AddSingleton<ILoggerProvider>(_log).UseInMemoryElections(elections)
            .AddTenure("work").WithoutDatabase(election => election.UseInMemory()));
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    private sealed class Server(Action start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.Run(start, CancellationToken.None);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
