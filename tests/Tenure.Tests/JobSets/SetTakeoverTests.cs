using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

/// <summary>A replica with one busy slot, beside a stand-in for one that begins the job "begun" and then fails.</summary>
[Trait("Category", "Liveness")]
public sealed class SetTakeoverTests : IAsyncLifetime
{
    private readonly SetReplicas _replicas = new();
    private readonly ListingFence _fence = new();
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHost _survivor = null!;

    private JobDispatcher Dispatcher => _survivor.Services.GetRequiredKeyedService<HostedJobSet>("shop").Dispatcher;

    public async Task InitializeAsync()
    {
        _replicas.Work = (tick, lost) => tick.Job == "busy" ? _finish.Task.WaitAsync(lost) : Task.CompletedTask;
        _survivor = await _replicas.StartAsync("survivor", Add, slots: 1);
        await _replicas.Jobs.GetJob("busy").RunNowAsync();
        await _replicas.StartsAsync(1);
        _replicas.Clock.Advance(Hour + TimeSpan.FromSeconds(10));

        void Add(TenureBuilder jobs) => jobs.ConfigureElections(set => set.WithFence(_ => _fence))
            .AddJob("busy", Schedule.Never, _replicas.Run)
            .AddJob("older", "59 * * * *", _replicas.Run)
            .AddJob("begun", "@hourly", _replicas.Run, job => job.Attempts = 3);
    }

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Fact]
    public async Task A_takeover_raises_the_fence_without_a_slot_and_is_first_in_line()
    {
        long former = await BeginAndFailAsync();

        await _replicas.StatusAsync("begun", job => job.Runs is [{ Result: RunResult.Interrupted }]);
        _fence.Tokens["begun"].Number.ShouldBeGreaterThan(former);
        await Eventually.IsTrueAsync("the job waits again", () => Dispatcher.Find("begun")!.Visit is null);
        _finish.SetResult();
        await _replicas.StartsAsync(3);

        _replicas.Started.Select(run => $"{run.Tick.Job} {run.Tick.Attempt}").ShouldBe(["busy 1", "begun 2", "older 1"]);
    }

    [Fact]
    public async Task The_run_of_a_job_that_was_dropped_is_still_fenced_if_its_replica_fails()
    {
        long former = await BeginAndFailAsync(async () =>
        {
            Dispatcher.Update(changed: [], dropped: ["begun"]);
            await _replicas.LogsAsync("has left its source during a run");
        });

        await Eventually.IsTrueAsync("the fence is raised", () => _fence.Tokens["begun"].Number > former);
    }

    [Fact]
    public async Task A_run_that_has_failed_on_another_replica_is_fenced_because_that_may_have_lost_its_database()
    {
        long former = await BeginAndFailAsync(async () =>
        {
            using LeaderElection failing = _survivor.Services.Election("shop").OpenJob("begun");
            await new ScheduleDocument(failing).UpdateAsync(seen => Fail(seen.State!, seen.State!.Last!), default);
        });

        await Eventually.IsTrueAsync("the fence is raised", () => _fence.Tokens["begun"].Number > former);

        static ScheduleState Fail(ScheduleState state, RunState run) =>
            state.WithLast(run with { Status = RunStatus.Failed, Ended = run.Started, Error = "a timeout" });
    }

    [Fact]
    public async Task A_fence_that_refuses_a_takeover_without_a_slot_shows_in_health()
    {
        _fence.Failure = new FenceException(FenceProblem.Busy, "This user needs a right.");

        await BeginAndFailAsync();

        (await ReportsAsync(_survivor, "This user needs a right")).Status.ShouldBe(HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_fence_that_cannot_be_listed_in_a_backlog_shows_in_health()
    {
        _fence.IsUnreadable = true;

        (await ReportsAsync(_survivor, "a takeover may wait for a free slot: IOException")).Status.ShouldBe(HealthStatus.Degraded);
    }

    /// <summary>Nothing announces the start. Returns the token, after the survivor has begun to stand by.</summary>
    private async Task<long> BeginAndFailAsync(Func<Task>? meanwhile = null)
    {
        using LeaderElection failing = _survivor.Services.Election("shop").OpenJob("begun", new() { CandidateId = "failing" });
        await using Leadership leadership = await failing.CampaignAsync();
        long now = Timetable.Now(_replicas.Clock);
        await new ScheduleDocument(failing).UpdateAsync(seen => Start(seen.State!), default);
        _fence.Tokens["begun"] = leadership.Token;
        await Eventually.IsTrueAsync("the survivor stands by", () => _replicas.Elections.CountCandidates("begun") == 2);
        if (meanwhile is not null) await meanwhile();
        return leadership.Token.Number;

        ScheduleState Start(ScheduleState state) => state with
        {
            Token = leadership.Token.Number,
            Cursor = state.Next!.Value,
            Next = state.Next + (long)Hour.TotalMilliseconds,
            Runs = [new(state.Next.Value, Attempt: 1, IsManual: false, "failing", now, Ended: null, RunStatus.Running, Error: null)],
        };
    }

    private sealed class ListingFence : IMultiElectionFence
    {
        public ConcurrentDictionary<string, FencingToken> Tokens { get; } = [];

        public Exception? Failure { get; set; }

        public bool IsUnreadable { get; set; }

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken)
        {
            Tokens[token.Scope] = Failure is null ? token : throw Failure;
            return Task.CompletedTask;
        }

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken) => Task.FromResult(new FenceStatus("shop", null));

        public Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken) =>
            IsUnreadable ? throw new IOException("no connection") : Task.FromResult<List<FencingToken>>([.. Tokens.Values]);
    }
}
