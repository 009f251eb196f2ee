using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>What is cleared and what stays when a tenant has left. Each run fails with personal data.</summary>
public sealed class FormerTenantTests : IAsyncLifetime
{
    private const string Gone = "bill:gone";
    private const string Secret = "card of Jane Doe";

    private readonly SetReplicas _replicas = new() { Work = (_, _) => throw new FormatException(Secret) };
    private volatile bool _hasLeft;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Fact]
    public async Task A_removed_tenant_returns_without_its_runs_and_repeats_no_tick_or_token()
    {
        await StartAndFailAsync();
        ScheduleState before = await LeaveAsync();

        await _replicas.Jobs.GetJob(Gone).RemoveAsync();

        (await ReadAsync(HistoryFormat.HeadKey) + await ReadAsync(ScheduleFormat.Key)).ShouldNotContain(nameof(FormatException));
        (await StateAsync(state => state.IsForgotten)).Token.ShouldBe(before.Token);
        _hasLeft = false;
        await _replicas.Jobs.RefreshAsync();
        (await _replicas.StatusAsync(Gone, _ => true)).FailedTicks.ShouldBeEmpty();
        await _replicas.AdvanceAsync(Hour);
        _replicas.Ticks.ShouldBe([$"{Gone} 01:00", $"{Gone} 02:00"]);
        (await StateAsync(state => !state.IsForgotten)).Token.ShouldBeGreaterThan(before.Token);
    }

    [Fact]
    public async Task A_tenant_that_left_while_no_replica_ran_is_cleared_before_it_is_overdue()
    {
        await (await StartAndFailAsync()).StopAsync();
        using LeaderElection outside = Open(Gone);
        // A crash has left a page that the history's head does not name.
        await WriteAsync(HistoryFormat.PageKey(0), await ReadAsync(HistoryFormat.HeadKey));

        await new ScheduledJob(outside, _replicas.Clock).RemoveAsync();

        (await ReadAsync(HistoryFormat.HeadKey) + await ReadAsync(HistoryFormat.PageKey(0))).ShouldNotContain(Secret);
    }

    [Fact]
    public async Task An_operator_cannot_remove_a_present_tenant_even_if_it_seems_overdue()
    {
        await StartAndFailAsync();
        using LeaderElection outside = Open(Gone);
        ScheduledJob job = new(outside, new FakeTimeProvider(_replicas.Clock.GetUtcNow().AddYears(1)));

        (await Should.ThrowAsync<LeaderElectionException>(job.RemoveOrRefuseAsync(default))).Message.ShouldContain("still has it");

        (await job.GetHistoryAsync()).ShouldHaveSingleItem().ErrorMessage.ShouldBe(Secret);
    }

    [Fact]
    public async Task A_job_that_is_only_disabled_is_not_removed()
    {
        await _replicas.StartAsync("a", jobs => jobs.AddJob("job", "@hourly", _replicas.Run, job => job.Enabled = false));

        (await Should.ThrowAsync<LeaderElectionException>(_replicas.Jobs.GetJob("job").RemoveAsync())).Message.ShouldContain("registered");
    }

    [Fact]
    public async Task A_tenant_is_forgotten_after_the_retention_period_and_that_of_another_set_is_not()
    {
        await StartAndFailAsync(retention: 100 * Hour);
        ScheduleState left = await LeaveAsync();
        using LeaderElection foreign = Open("pay:gone");
        await new ScheduleDocument(foreign).UpdateAsync(_ => left with { Set = "bank", RetainedSince = 0 }, default);

        // The start of a pass shows that the one before it has ended.
        for (int pass = 0; pass < 4; pass++) await BeginPassAsync(after: 20 * Hour);
        (await ReadAsync(HistoryFormat.HeadKey)).ShouldContain(Secret);
        await BeginPassAsync(after: 60 * Hour);

        await _replicas.LogsAsync("cleared the runs and messages of 1 jobs");
        (await ReadAsync(HistoryFormat.HeadKey)).ShouldNotContain(Secret);
        (await new ScheduleDocument(foreign).ReadAsync(default)).State!.Runs.ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_history_that_the_retention_cannot_clear_is_a_problem()
    {
        IHost host = await StartAndFailAsync(retention: Hour);
        await LeaveAsync();
        await WriteAsync(HistoryFormat.PageKey(0), "history 2\n");

        for (int pass = 0; pass < 3; pass++) await BeginPassAsync(after: Hour);

        (await ReportsAsync(host, "former tenants cannot be forgotten")).Data["problems"].ShouldBe("job_retention_failing");
    }

    [Fact]
    public async Task A_replica_with_a_wrong_clock_forgets_nothing()
    {
        IHost host = await StartAndFailAsync(retention: 100 * Hour);
        await LeaveAsync();
        await BeginPassAsync(after: 20 * Hour);
        await StateAsync(state => state.RetainedSince is not null);
        ServerBehind server = new();
        host.Services.Election("shop").Clock.Add("the backend", server);

        _replicas.Clock.Advance(1000 * Hour);

        await Eventually.IsTrueAsync("the clock was checked many times", () => server.Reads >= 10);
        (await ReadAsync(HistoryFormat.HeadKey)).ShouldContain(Secret);
    }

    private async Task<IHost> StartAndFailAsync(TimeSpan? retention = null)
    {
        Dictionary<string, Schedule> schedules = new() { ["gone"] = new("@hourly") };
        IHost host = await _replicas.StartAsync("a", jobs => jobs
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(_hasLeft ? ["a"] : ["a", "gone"]))
            .AddTenantJob("bill", Schedule.Never, _replicas.RunForTenant, job => job.KeepErrorMessages = true)
            .UseTenantSchedules<IServiceProvider>("bill", (_, _) => Task.FromResult(schedules))
            .Configure(options => options.ConfigureJobSet(set =>
            {
                set.TenantRetention = retention;
                set.SourceInterval = TimeSpan.FromMilliseconds(50);
            })));
        await _replicas.StatusAsync(Gone, _ => true);
        await _replicas.AdvanceAsync(Hour);
        await Eventually.IsTrueAsync("the job is idle", () => _replicas.Elections.CountCandidates(Gone) == 0);
        (await ReadAsync(HistoryFormat.HeadKey)).ShouldContain(Secret);
        return host;
    }

    private Task<ScheduleState> LeaveAsync()
    {
        _hasLeft = true;
        return StateAsync(state => state.IsRemoved);
    }

    private Task BeginPassAsync(TimeSpan after)
    {
        _replicas.Clock.Advance(after);
        string now = $"{_replicas.Clock.GetUtcNow().ToUnixTimeMilliseconds()}";
        return Eventually.IsTrueAsync(
            "a pass has begun", async _ => (await ReadAsync(CatalogFormat.RetentionKey, "shop")).Contains(now, StringComparison.Ordinal));
    }

    private async Task<ScheduleState> StateAsync(Func<ScheduleState, bool> condition)
    {
        using LeaderElection job = Open(Gone);
        return await Eventually.HasAsync("the record has the expected state", async token =>
            (await new ScheduleDocument(job).ReadAsync(token)).State is { } state && condition(state) ? state : null);
    }

    private async Task<string> ReadAsync(string key, string election = Gone)
    {
        using LeaderElection owner = Open(election);
        return await owner.OpenRecord(key).ReadAsync(default) is { } found ? Encoding.UTF8.GetString(found.Content.Span) : "";
    }

    private async Task WriteAsync(string key, string content)
    {
        using LeaderElection job = Open(Gone);
        (await job.OpenRecord(key).TryWriteAsync(Encoding.UTF8.GetBytes(content), expected: null, default)).ShouldNotBeNull();
    }

    private LeaderElection Open(string election) => LeaderElection.CreateInMemory(election, _replicas.Elections);

    /// <summary>A stand-in for a server by whose clock this machine is a year ahead.</summary>
    private sealed class ServerBehind : IServerProbe
    {
        public int Reads { get; private set; }

        public Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken)
        {
            Reads++;
            return Task.FromResult<ServerStatus?>(new(DateTimeOffset.UtcNow.AddYears(-1)));
        }
    }
}
