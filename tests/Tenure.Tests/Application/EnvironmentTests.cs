using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Startup;

namespace Tenure.Tests.Application;

/// <summary>Hosts of several environments on one directory. Once its hosts have stopped, it is as good as a copy.</summary>
public sealed class EnvironmentTests : IAsyncLifetime
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private readonly TempFolder _folder = new(inMemory: true);
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-01T00:30:00Z"));
    private readonly ConcurrentQueue<string> _ran = [];
    private readonly List<IHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            if (host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested)
                await host.StopAsync();
            host.Dispose();
        }

        _folder.Dispose();
    }

    [Fact]
    public void The_examples_are_the_code_of_this_test() => new ManualPage("docs/library/environments.md").ShouldHaveItsCodeInThisFile();

    [Theory]
    [InlineData("Staging")]
    [InlineData("Testing")]
    [InlineData("Dev")]
    public async Task Another_environment_is_refused_before_any_step_and_writes_nothing(string environment)
    {
        await LeaveAsync("Production", Hourly);
        string[] before = ReadFiles();

        string refusal = await RefusalAsync(
            environment, tenure => Hourly(tenure.RunAtStartup<object>("step", (_, _) => NoteAsync("step"))));

        refusal.ShouldContain($"this host runs in the environment {environment}, but its records belong to Production, so ");
        ReadFiles().ShouldBe(before);
        _ran.ShouldBeEmpty();
        await StartAsync("PRODUCTION", Hourly);
    }

    [Fact]
    public async Task Each_application_has_its_own_environment_which_a_rename_keeps()
    {
        await LeaveAsync("Production", Hourly);

        await StartAsync("Staging", _ => { }, "blog");
        await RefusalAsync("Testing", _ => { }, "news");
        await RefusalAsync("Staging", Renamed, "store");
        await StartAsync("Production", Renamed, "store");
        await RefusalAsync("Staging", Hourly, "store");

        void Renamed(TenureBuilder tenure) => Hourly(tenure.Configure(options => options.FormerApplications.Add("shop")));
    }

    [Fact]
    public async Task The_option_admits_only_the_environments_that_it_names()
    {
        await LeaveAsync("Europe", Hourly);

        (await HealthAsync(await StartAsync("AMERICA", AsInTheManual))).Status.ShouldBe(HealthStatus.Healthy);
        await RefusalAsync("Staging", Shares("Europe", "America"));
        await RefusalAsync("Staging", Shares("Staging", "America"));

        void AsInTheManual(TenureBuilder tenure)
        {
            Hourly(tenure);
            var builder = tenure.Application;
            builder.Services.AddTenure("shop").Configure(options =>
            {
                options.SharedEnvironments.Add("Europe");
                options.SharedEnvironments.Add("America");
            });
        }
    }

    [Theory]
    [InlineData("Production", "Worker")]
    [InlineData("Worker", "Production")]
    public async Task Environments_that_share_at_the_upgrade_are_degraded_until_the_option_is_set(string first, string second)
    {
        await LeaveAsEarlierReleaseAsync();

        IHost[] hosts = [await StartAsync(first, Hourly), await StartAsync(second, Hourly)];
        foreach (IHost host in hosts)
        {
            await Eventually.IsTrueAsync("it is degraded", async _ => (await HealthAsync(host)).Status == HealthStatus.Degraded);
            (await HealthAsync(host)).Data["problems"].ShouldBe("environments_shared");
        }

        await StartAsync("Production", Shares("Production", "Worker"));
        await StartAsync("Worker", Hourly);
        await RefusalAsync("Staging", Hourly);
        await StartAsync("Worker", Shares("Production", "Worker"));
        foreach (IHost host in hosts)
            await Eventually.IsTrueAsync("it is healthy", async _ => (await HealthAsync(host)).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_upgrade_admits_no_developer_and_no_further_environment_after_a_week()
    {
        await LeaveAsEarlierReleaseAsync();
        await RefusalAsync("Development", _ => { });
        await StartAsync("Worker", _ => { });

        _clock.Advance(Week);

        await RefusalAsync("Staging", _ => { });
        await StartAsync("Worker", _ => { });
    }

    [Fact]
    public async Task The_upgrade_admits_nobody_to_an_old_copy()
    {
        await LeaveAsEarlierReleaseAsync();
        _clock.Advance(TimeSpan.FromHours(2));

        await RefusalAsync("Staging", Hourly);
    }

    [Fact]
    public async Task Version_0_1_1365_can_read_the_record()
    {
        await LeaveAsEarlierReleaseAsync();
        await StartAsync("Worker", Hourly);

        using LeaderElection candidate = _hosts[^1].Services.Election("shop").OpenJob(ApplicationsRecord.Election);
        string[] lines = Encoding.UTF8.GetString((await candidate.OpenRecord("applications").ReadAsync(default))!.Content.Span).Split('\n');
        lines[..2].ShouldBe(["tenure-applications 1", "Production"]);
        lines[2..].ShouldAllBe(line => line.Count(letter => letter == '\t') == 2);
    }

    [Fact]
    public async Task An_adopted_copy_owes_and_lists_nothing_of_the_original()
    {
        IHost production = await StartAsync("Production", All);
        string[] jobs = ["hourly", "undeclared", "bill:acme", "bill:gone"];
        foreach (string job in jobs) await StoredAsync(production, job);
        await production.StopAsync();
        foreach (string job in jobs) await ChangeAsync(job, WithOpenWork);
        await ChangeAsync("bill:gone", state => state.Remove(state.Cursor));
        await new JobCatalog(production.Services.Election("shop")).RemoveAsync(["bill:gone"], default);
        _clock.Advance(Week);
        await RefusalAsync("Staging", Hourly);

        await RunProgramAsync(Build("Staging", Hourly), "adopt-copy", "production");

        await RefusalAsync("Production", Hourly);
        IHost staging = await StartAsync("Staging", All);
        await staging.Services.AdvanceJobsAsync(TimeSpan.FromHours(1), _clock.Advance);
        _ran.Order().ShouldBe(jobs.Select(job => $"{job} 01-08 01:00").Order());
        foreach (string job in jobs) (await StoredAsync(staging, job)).FailedTicks.ShouldBeEmpty();
        (await HealthAsync(staging)).Status.ShouldBe(HealthStatus.Healthy);

        void All(TenureBuilder tenure) => Hourly(tenure.AddJob<object>("undeclared", "@hourly", RecordAsync, CatchUp)
            .UseTenants<object>((_, _) => Task.FromResult<string[]>(["acme", "gone"]))
            .AddTenantJob<object>("bill", "@hourly", (self, _, tick, token) => RecordAsync(self, tick, token), CatchUp));

        static ScheduleState WithOpenWork(ScheduleState state) => WithFailedTick(state) with
        {
            Runs = [new(state.Cursor, Attempt: 1, IsManual: false, "web-1", state.Cursor, Ended: null, RunStatus.Running, Error: null)],
            IsRequested = true,
            Reruns = [new(state.Cursor - 1, Attempt: 1, Stops: 0, state.Cursor, state.Cursor)],
            Lost = new([state.Cursor - 2], IsIncomplete: false, IsRequested: true),
        };
    }

    [Fact]
    public async Task An_adoption_that_stops_halfway_admits_nobody_and_a_repeated_one_drops_no_tick()
    {
        await LeaveAsEarlierReleaseAsync();
        IHost adopter = Build("Staging", Hourly);
        EnvironmentChange change = adopter.Services.GetRequiredService<ApplicationCheck>().ChangeFrom("Production", default);
        await change.CheckAsync();
        using LeaderElection job = _hosts[0].Services.Election("shop").OpenJob("hourly");
        IVersionedObject record = job.OpenRecord(ScheduleFormat.Key);
        VersionedContent sound = (await record.ReadAsync(default))!;
        string? damaged = await record.TryWriteAsync("damaged"u8.ToArray(), sound.Version, default);

        await Should.ThrowAsync<LeaderElectionException>(change.ApplyAsync(isCopy: true));

        await record.TryWriteAsync(sound.Content, damaged, default);
        await RefusalAsync("Staging", Hourly);
        await Build("Staging", Hourly).AdoptCopyAsync("Production");
        _clock.Advance(TimeSpan.FromHours(1));
        await Build("Staging", Hourly).AdoptCopyAsync("Production");
        await StartAsync("Staging", Hourly);
        await Eventually.IsTrueAsync("its own tick runs", () => _ran.Contains("hourly 01-01 01:00"));
    }

    [Theory]
    [InlineData("job", "a replica attends to the job 'hourly'")]
    [InlineData("work", "holds the lease of 'relay'")]
    [InlineData("group", "holds the lease of 'relay'")]
    public async Task Records_that_a_host_uses_change_no_environment(string kind, string evidence)
    {
        IHost production = await StartAsync("Production", tenure =>
        {
            if (kind == "job") Hourly(tenure);
            else if (kind == "work") tenure.RunWhileLeader<object>("relay", (_, _) => NoteAsync("work"));
            else Tenant(tenure).RunForEachTenant<object>("relay", (_, _, _) => NoteAsync("work"));
        });
        if (kind == "job") await StoredAsync(production, "hourly");
        else await Eventually.IsTrueAsync("it works", () => !_ran.IsEmpty);

        (await Should.ThrowAsync<InvalidOperationException>(Build("Staging", _ => { }).AdoptCopyAsync("Production")))
            .Message.ShouldContain(evidence);

        await RefusalAsync("Staging", _ => { });
        (await HealthAsync(production)).Status.ShouldBe(HealthStatus.Healthy);

        static TenureBuilder Tenant(TenureBuilder tenure) => tenure.UseTenants<object>((_, _) => Task.FromResult<string[]>(["acme"]));
    }

    [Fact]
    public async Task A_correction_keeps_what_the_jobs_owe_and_list()
    {
        await LeaveAsync("Staging", Hourly);
        await ChangeAsync("hourly", WithFailedTick);
        _clock.Advance(TimeSpan.FromHours(2));

        await Build("Production", Hourly).CorrectEnvironmentAsync("Staging");

        IHost production = await StartAsync("Production", Hourly);
        await Eventually.IsTrueAsync("both missed ticks run", () => _ran.Count == 2);
        (await StoredAsync(production, "hourly")).FailedTicks.Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_developer_removes_a_mark()
    {
        await (await StartAsync("Production", _ => { })).StopAsync();
        await RefusalAsync("Development", _ => { });

        await RunProgramAsync(Build("Development", _ => { }), "correct-environment", "Production");

        foreach (string environment in new[] { "Development", "Testing", "Docker" }) await StartAsync(environment, _ => { });
        await RefusalAsync("Development", _ => { });
    }

    [Fact]
    public async Task An_adoption_needs_the_right_name_and_a_run_of_its_own()
    {
        IHost production = await StartAsync("Production", _ => { }), staging = Build("Staging", _ => { });

        (await MessageAsync(Build("Staging", _ => { }).AdoptCopyAsync("Live"))).ShouldContain("belong to Production, and not to Live");
        (await MessageAsync(Build("Production", _ => { }).AdoptCopyAsync("Production"))).ShouldContain("itself runs in Production");
        (await MessageAsync(production.AdoptCopyAsync("Staging"))).ShouldContain("a run of its own");
        await staging.AdoptCopyAsync("Production");
        (await MessageAsync(staging.StartAsync())).ShouldContain("a run of its own");

        static async Task<string> MessageAsync(Task task) => (await Should.ThrowAsync<InvalidOperationException>(task)).Message;
    }

    [Fact]
    public async Task An_observer_neither_takes_a_name_nor_needs_it()
    {
        await StartAsync("Production", Observe, "api");
        await StartAsync("Production", tenure => tenure.RunWhileLeader<object>("outbox", (_, _) => NoteAsync("work")), "worker");
        await StartAsync("Production", Observe, "admin");

        await Eventually.IsTrueAsync("the worker runs", () => !_ran.IsEmpty);

        static void Observe(TenureBuilder tenure) => tenure.AddLeaderElection("outbox", election => election.ObserveOnly());
    }

    [Fact]
    public async Task A_step_waits_for_the_same_step_under_the_former_name_and_does_not_repeat_it()
    {
        TaskCompletionSource mayEnd = new();
        Task former = StartAsync("Production", Step);
        await Eventually.IsTrueAsync("it runs", () => !_ran.IsEmpty);

        Task renamed = StartAsync(
            "Production", tenure => Step(tenure.Configure(options => options.FormerApplications.Add("shop"))), "store");
        await Eventually.IsTrueAsync("it is checked", () => _hosts[^1].Services.GetRequiredService<ApplicationCheck>().HasPassed);
        mayEnd.SetResult();

        await former;
        (await Should.ThrowAsync<StartupStepException>(renamed)).Message.ShouldContain("has succeeded for version 1 in the application");
        _ran.Count.ShouldBe(1);

        void Step(TenureBuilder tenure) =>
            tenure.RunAtStartup<object>("plans", (_, _) => Task.WhenAll(NoteAsync("step"), mayEnd.Task), step => step.Version = "1");
    }

    private static async Task RunProgramAsync(IHost app, params string[] args)
    {
        if (args is ["adopt-copy", var original, ..])
        {
            await app.AdoptCopyAsync(original);
            return;
        }

        if (args is ["correct-environment", var wrong, ..])
        {
            await app.CorrectEnvironmentAsync(wrong);
            return;
        }

        await app.RunAsync();
    }

    private static ScheduleState WithFailedTick(ScheduleState state) => FailedTicks.Add(state, [state.Cursor - 3], Timetable.TicksOf);

    private static void CatchUp(ScheduleOptions job) => job.Missed = MissedTicks.All;

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Values.MinBy(check => check.Status);

    private static async Task<JobStatus> StoredAsync(IHost host, string name)
    {
        ScheduledJob job = host.Services.GetRequiredService<JobSet>().GetJob(name);
        await Eventually.IsTrueAsync("the job is stored and listed", async token => await job.GetStatusAsync(token) is not null
            && (await new JobCatalog(host.Services.Election("shop")).ReadNamesAsync(token)).Contains(name));
        return (await job.GetStatusAsync())!;
    }

    private void Hourly(TenureBuilder tenure) => tenure.AddJob<object>("hourly", "@hourly", RecordAsync, CatchUp);

    private Action<TenureBuilder> Shares(params string[] environments) =>
        tenure => Hourly(tenure.Configure(options => Array.ForEach(environments, options.SharedEnvironments.Add)));

    private Task RecordAsync(object self, Tick tick, CancellationToken token) => NoteAsync($"{tick.Job} {tick.Time:MM-dd HH:mm}");

    private Task NoteAsync(string text)
    {
        _ran.Enqueue(text);
        return Task.CompletedTask;
    }

    private string[] ReadFiles() => [.. new DirectoryInfo(_folder["tenure"]).EnumerateFiles("*", SearchOption.AllDirectories)
        .Select(file => $"{file.FullName} {file.LastWriteTimeUtc.Ticks}").Order()];

    private IHost Build(string environment, Action<TenureBuilder> add, string application = "shop")
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        add(builder.Services.AddSingleton<TimeProvider>(_clock).AddTenure(application).WithoutDatabase(election => election
            .UseLocal(_folder["tenure"]).Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(2))));
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    private async Task<IHost> StartAsync(string environment, Action<TenureBuilder> add, string application = "shop")
    {
        IHost host = Build(environment, add, application);
        await host.StartAsync();
        return host;
    }

    private async Task<string> RefusalAsync(string environment, Action<TenureBuilder> add, string application = "shop")
    {
        string refusal = (await Should.ThrowAsync<OptionsValidationException>(StartAsync(environment, add, application))).Message;
        refusal.ShouldContain("its records belong to");
        return refusal;
    }

    private async Task LeaveAsync(string environment, Action<TenureBuilder> add)
    {
        IHost host = await StartAsync(environment, add);
        await StoredAsync(host, "hourly");
        await host.StopAsync();
    }

    /// <summary>Version 0.1.1365 stores the same, but no marks.</summary>
    private async Task LeaveAsEarlierReleaseAsync()
    {
        await LeaveAsync("Production", Hourly);
        using LeaderElection candidate = _hosts[0].Services.Election("shop").OpenJob(ApplicationsRecord.Election);
        await new ApplicationsRecord(candidate).UpdateAsync(seen => seen.State with { Marks = [] }, default);
    }

    private async Task ChangeAsync(string name, Func<ScheduleState, ScheduleState> change)
    {
        using JobHandle job = await JobHandle.OpenAsync(_hosts[0].Services.Election("shop"), name, default);
        await job.UpdateAsync(state => change(state!), default);
    }
}
