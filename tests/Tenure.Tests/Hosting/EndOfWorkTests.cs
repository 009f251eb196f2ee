using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.Jobs;

namespace Tenure.Tests.Hosting;

/// <summary>What every kind of work and source does around the user's constructors, callbacks and disposals.</summary>
[Trait("Category", "Liveness")]
public sealed class EndOfWorkTests
{
    private const string Failure = "the broker has closed the connection";

    private static readonly WorkKind[] All = [.. Enum.GetValues<WorkKind>().Except([WorkKind.BareBesideOther])];
    private static readonly WorkKind[] Sources = [WorkKind.NameSource, WorkKind.TenantSource];

    public static TheoryData<WorkKind> Kinds => [.. All];

    public static TheoryData<WorkKind> Works => [.. All.Except(Sources)];

    public static TheoryData<WorkKind> SourceKinds => [.. Sources];

    /// <summary>
    /// A hosted service and the services of a leadership outlast a return, and a source has neither a leadership nor a fence.
    /// </summary>
    public static IEnumerable<object[]> Endings =>
    [
        .. Rows(All, "throws"),
        .. Rows(All.Except([WorkKind.HostedService, WorkKind.PerLeadership]), "returns"),
        .. Rows(All.Except(Sources), "is refused"),
        .. Rows(All.Except(Sources), "is cancelled"),
    ];

    [Theory]
    [MemberData(nameof(Endings))]
    public async Task A_disposal_can_wait_for_a_task_that_ends_with_the_token(WorkKind kind, string ending)
    {
        await using EndingWork work = new();
        TaskCompletionSource heartbeat = new();
        bool isWaiting = false;
        work.Dispose = _ => heartbeat.Task;
        work.Run = async lost =>
        {
            lost.Register(heartbeat.SetResult);
            if (ending == "throws") throw new IOException(Failure);
            if (ending == "is refused") await RefuseAsync(work.Leadership!.Token);
            if (ending != "is cancelled") return;

            // This continues within the token's first callback, before that of the heartbeat.
            TaskCompletionSource cancelled = new();
            lost.Register(cancelled.SetResult);
            isWaiting = true;
            await cancelled.Task.ConfigureAwait(false);
            lost.ThrowIfCancellationRequested();
        };

        await work.StartAsync(kind);
        if (ending == "is cancelled")
        {
            await work.UntilAsync("the start", () => isWaiting);
            _ = work.Leadership!.ResignAsync();
        }

        await work.UntilAsync("all disposals", () => work.Steps.Contains("rest"));
        work.Steps.ShouldBe(AllSteps(kind));
        if (ending == "throws") await work.UntilAsync("the failure's line", () => work.HasLogged(Failure));
        if (ending == "throws") await work.AfterLimitAsync("the next call", () => work.Calls > 1);
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task A_constructor_that_throws_is_reported_and_its_dependencies_are_disposed_of(WorkKind kind)
    {
        await using EndingWork work = new() { Construct = () => throw new IOException(Failure) };

        await work.StartAsync(kind);

        await work.UntilAsync("the next call", () => work.Calls > 0 && work.HasLogged(Failure));
        await work.UntilAsync("the disposal", () => work.Steps.Contains("rest"));
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task A_disposal_that_never_ends_hides_no_failure_and_ends_the_leadership(WorkKind kind)
    {
        await using EndingWork work = new() { Run = _ => throw new IOException(Failure) };
        work.Dispose = part => part == "service" ? work.Forever : Task.CompletedTask;
        await work.StartAsync(kind);
        await work.UntilAsync("the failure's line", () => work.HasLogged(Failure));

        await work.AfterLimitAsync("the health check", () => Describe(work).Contains("still run", StringComparison.Ordinal));

        await work.AfterLimitAsync("the end of the leadership", () => work.Leadership!.LossReason is not null);
        work.Steps.ShouldNotContain("rest");
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task A_disposal_that_waits_for_the_end_of_the_leadership_only_delays_the_restart(WorkKind kind)
    {
        await using EndingWork work = new() { Run = _ => throw new IOException(Failure) };
        work.Dispose = _ => Task.WhenAny(Task.Delay(Timeout.Infinite, work.Leadership!.Lost));

        await work.StartAsync(kind);

        await work.UntilAsync("the start", () => work.Calls > 0);
        await work.AfterLimitAsync("the next call", () => work.Calls > 1 && work.Steps.Contains("rest"));
    }

    [Theory]
    [MemberData(nameof(SourceKinds))]
    public async Task A_source_whose_disposal_never_ends_reports_its_failure_and_is_read_again(WorkKind kind)
    {
        await using EndingWork work = new() { Run = _ => throw new IOException(Failure) };
        work.Dispose = _ => work.Forever;
        await work.StartAsync(kind);

        await work.UntilAsync("the failure", () => Describe(work).Contains("failed with IOException", StringComparison.Ordinal));

        await work.AfterLimitAsync("the next read", () => work.Calls > 1 && work.HasLogged("a read of a source has ended"));
        (work.Clock.GetUtcNow() - work.Clock.Start).ShouldBeGreaterThan(TimeSpan.FromMinutes(1));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_disposal_that_throws_hides_no_failure_and_does_not_keep_the_scope(WorkKind kind)
    {
        await using EndingWork work = new()
        {
            Run = _ => throw new IOException(Failure),
            Dispose = part => throw new FormatException($"the {part} cannot close"),
        };

        await work.StartAsync(kind, isFenced: kind is WorkKind.Leader or WorkKind.Tick);

        await work.UntilAsync("both lines", () => work.HasLogged(Failure) && work.HasLogged("the service cannot close"));
        // The container itself stops at its first exception.
        work.Steps.Where(step => step != "rest").ShouldBe(AllSteps(kind).SkipLast(1));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_callback_that_throws_is_logged_and_hides_nothing(WorkKind kind)
    {
        await using EndingWork work = new();
        work.Run = lost =>
        {
            lost.Register(() => throw new FormatException("the callback fails"));
            throw new IOException(Failure);
        };

        await work.StartAsync(kind);

        await work.UntilAsync(
            "both lines", () => work.HasLogged(Failure) && work.HasLogged("the callback fails") && work.Steps.Contains("rest"));
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task A_callback_that_blocks_hides_no_failure_and_ends_the_leadership(WorkKind kind)
    {
        await using EndingWork work = new();
        work.Run = lost =>
        {
            lost.Register(work.Forever.Wait);
            throw new IOException(Failure);
        };
        await work.StartAsync(kind);

        await work.UntilAsync("the failure's line", () => work.HasLogged(Failure));

        await work.AfterLimitAsync("the health check", () => Describe(work).Contains("still run", StringComparison.Ordinal));
        await work.AfterLimitAsync("the end of the leadership", () => work.Leadership!.LossReason is not null);
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task A_constructor_that_blocks_is_given_up_after_a_minute(WorkKind kind)
    {
        await using EndingWork work = new();
        work.Construct = work.Forever.Wait;
        await work.StartAsync(kind);
        await work.UntilAsync("the constructor", () => work.Leadership is not null);
        work.Clock.Advance(TimeSpan.FromSeconds(45));
        work.Leadership!.LossReason.ShouldBeNull();

        await work.AfterLimitAsync("the end of the leadership", () => work.Leadership.LossReason is not null);

        await work.AfterLimitAsync(
            "the reports",
            () => work.HasLogged("was not created within 00:01:00") && Describe(work).Contains("still run", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_blocked_constructor_stalls_the_leadership()
    {
        await using EndingWork work = new();
        work.Construct = work.Forever.Wait;
        await work.StartAsync(WorkKind.Partition);
        await work.UntilAsync("the constructor", () => work.Leadership is not null);

        await work.AfterLimitAsync("the error", () => work.HasLogged("was not created"));

        await work.UntilAsync("the end of the leadership", () => work.Leadership!.LossReason == LossReason.Stalled);
    }

    [Fact]
    public async Task Work_that_is_created_too_late_does_not_start()
    {
        await using EndingWork work = new();
        TaskCompletionSource unblocked = new();
        work.Construct = unblocked.Task.Wait;
        await work.StartAsync(WorkKind.Leader);
        await work.UntilAsync("the constructor", () => work.Leadership is not null);
        await work.AfterLimitAsync("the end of the leadership", () => work.Leadership?.LossReason is not null);

        unblocked.SetResult();

        await work.AfterLimitAsync("all disposals", () => work.Steps.Contains("rest"));
        work.Lost.CanBeCanceled.ShouldBeFalse();
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task Work_that_has_started_has_no_limit(WorkKind kind)
    {
        await using EndingWork work = new() { Run = lost => Task.Delay(Timeout.Infinite, lost) };
        await work.StartAsync(kind);
        await work.UntilAsync("the start", () => work.Calls > 0);

        work.Clock.Advance(TimeSpan.FromMinutes(2));

        work.Leadership!.LossReason.ShouldBeNull();
        work.Lost.IsCancellationRequested.ShouldBeFalse();
    }

    [Theory]
    [InlineData("waits", RunResult.Succeeded)]
    [InlineData("is cancelled", RunResult.Failed)]
    [InlineData("hangs", RunResult.Failed)]
    [InlineData("throws", RunResult.Failed)]
    public async Task A_tick_that_has_returned_fails_only_if_its_disposal_does_not_complete(string disposal, RunResult expected)
    {
        await using EndingWork work = new();
        work.Dispose = _ => disposal switch
        {
            "waits" => Task.WhenAny(Task.Delay(Timeout.Infinite, work.Lost)),
            "is cancelled" => Task.Delay(Timeout.Infinite, work.Lost),
            "hangs" => work.Forever,
            _ => throw new IOException(Failure),
        };
        await work.StartAsync(WorkKind.Tick);
        await work.UntilAsync("the disposal", () => work.Steps.Any());

        if (disposal == "hangs") await work.AfterLimitAsync("the next tick", () => work.Calls > 1);
        else await work.UntilAsync("the next tick", () => work.Calls > 1);

        (await work.Host.Get<ScheduledJob>().GetStatusAsync())!.Runs.MinBy(run => run.Started)!.Result.ShouldBe(expected);
        if (disposal == "is cancelled") await work.UntilAsync("the warning", () => work.HasLogged("a disposal was cancelled"));
    }

    [Theory]
    [MemberData(nameof(Works))]
    public async Task A_disposal_can_still_write(WorkKind kind)
    {
        await using EndingWork work = new();
        bool isTick = kind == WorkKind.Tick;
        if (!isTick) work.Run = _ => throw new IOException(Failure);
        List<bool> mayWrite = [];
        work.Dispose = _ =>
        {
            if (isTick) ((TickAttempt)RunContext.Current!.Effect!).ThrowIfCannotCommit();
            mayWrite.Add(Leadership.Current == work.Leadership && work.Leadership!.Remaining > TimeSpan.Zero);
            return Task.CompletedTask;
        };

        await work.StartAsync(kind);

        await work.UntilAsync("all disposals", () => work.Steps.Contains("rest"));
        mayWrite.Distinct().ShouldBe([true]);
    }

    [Fact]
    public async Task The_token_is_cancelled_before_the_first_disposal_and_no_other_work_is()
    {
        await using EndingWork work = new();

        await work.StartAsync(WorkKind.LeaderBesideOther);

        await work.UntilAsync("all disposals", () => work.Steps.Count() == 3 && work.LostOfOther.CanBeCanceled);
        work.Steps.ShouldBe(["work", "service", "rest"]);
        work.LostOfOther.IsCancellationRequested.ShouldBeFalse();
    }

    [Fact]
    public async Task A_failure_is_reported_before_the_disposal()
    {
        await using EndingWork work = new() { Run = _ => throw new IOException(Failure) };
        work.Dispose = _ => work.Forever;

        await work.StartAsync(WorkKind.Leader);

        await work.UntilAsync("the disposal", () => work.Steps.Any());
        Describe(work).ShouldContain("failed with IOException");
    }

    [Fact]
    public async Task A_disposal_that_throws_is_not_the_outcome_of_work_that_has_failed()
    {
        await using EndingWork work = new() { Run = _ => throw new IOException(Failure), Dispose = _ => throw new FormatException() };

        await work.StartAsync(WorkKind.Leader);

        await work.UntilAsync("the next call", () => work.Calls > 1);
        Describe(work).ShouldContain("failed with IOException");
        work.Steps.Take(2).ShouldBe(["work", "service"]);
    }

    [Fact]
    public async Task A_work_that_returns_cancels_no_other_even_if_its_disposal_hangs()
    {
        await using EndingWork work = new();
        TaskCompletionSource closed = new();
        work.Dispose = _ => closed.Task;
        await work.StartAsync(WorkKind.LeaderBesideOther);
        await work.UntilAsync("the disposal", () => work.Steps.Any() && work.LostOfOther.CanBeCanceled);

        await work.DegradesAsync("has returned, but its disposal is still running");
        work.Clock.Advance(EndingWork.DrainTimeout * 2);
        closed.SetResult();

        await work.Host.BecomesAsync(HealthStatus.Healthy, "");
        work.LostOfOther.IsCancellationRequested.ShouldBeFalse();
        work.Leadership!.LossReason.ShouldBeNull();
    }

    [Fact]
    public async Task A_work_without_anything_to_dispose_of_keeps_its_tasks_while_other_works_run()
    {
        await using EndingWork work = new();

        await work.StartAsync(WorkKind.BareBesideOther);
        await work.UntilAsync("the work has returned", () => work.Calls > 0 && work.LostOfOther.CanBeCanceled);
        await work.AfterLimitAsync("some time has passed", () => work.Clock.GetUtcNow() - work.Clock.Start > EndingWork.DrainTimeout);

        work.Lost.IsCancellationRequested.ShouldBeFalse();
        _ = work.Leadership!.ResignAsync();
        await work.UntilAsync("its token follows the leadership", () => work.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_callback_that_blocks_does_not_hide_a_loss_from_another_work()
    {
        using ManualResetEventSlim unblocked = new();
        List<CancellationToken> tokens = [];
        using var host = await TestHost.StartAsync(election => election.RunWhileLeader(BlockAsync).RunWhileLeader(BlockAsync));
        await Eventually.IsTrueAsync("both works", () => Started().Length == 2);

        host.Get<InMemoryElections>().Depose("work");

        await Eventually.IsTrueAsync("both cancellations", () => Started().All(lost => lost.IsCancellationRequested));
        unblocked.Set();
        await host.StopAsync();

        CancellationToken[] Started()
        {
            lock (tokens) return [.. tokens];
        }

        Task BlockAsync(Leadership leadership, CancellationToken lost)
        {
            Task idle = TestHost.IdleAsync(leadership, lost);
            lost.Register(() => unblocked.Wait(CancellationToken.None));
            lock (tokens) tokens.Add(lost);
            return idle;
        }
    }

    [Fact]
    public async Task A_fence_whose_check_blocks_does_not_keep_the_host_from_starting()
    {
        using ManualResetEventSlim unblocked = new();
        LineLog log = new();
        using var host = TestHost.Build(election => election.WithFence(_ => new BlockingFence(unblocked))
            .RunWhileLeader(TestHost.IdleAsync).Services.AddSingleton<ILoggerProvider>(log));

        await Task.Run(() => host.StartAsync()).WaitAsync(Eventually.Deadline);

        unblocked.Set();
        log.Lines.ShouldContain(line => line.Text.Contains("BlockingFence has not responded", StringComparison.Ordinal));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_raise_whose_callback_blocks_still_ends_after_a_minute()
    {
        using ManualResetEventSlim unblocked = new();
        FakeTimeProvider clock = new();
        BlockingFence fence = new(unblocked);
        Task raise = TimedRaise.RaiseAsync([fence], FencingToken.Create("work", 1, "a"), ElectionRuntime.Of(clock), default);
        await fence.Raising.Task.WaitAsync(Eventually.Deadline);

        _ = Task.Run(() => clock.Advance(TimeSpan.FromMinutes(1)));

        await Should.ThrowAsync<FenceException>(raise.WaitAsync(Eventually.Deadline));
        unblocked.Set();
    }

    private static IEnumerable<object[]> Rows(IEnumerable<WorkKind> kinds, string ending) =>
        kinds.Select(kind => new object[] { kind, ending });

    private static string[] AllSteps(WorkKind kind) => kind == WorkKind.LeaderDelegate ? ["service", "rest"] : ["work", "service", "rest"];

    private static string Describe(EndingWork work) => work.Host.HealthAsync().GetAwaiter().GetResult().Description!;

    private static async Task RefuseAsync(FencingToken token)
    {
        MemoryFence fence = new(token.Scope);
        await fence.RaiseAsync(FencingToken.Create(token.Scope, token.Number + 1, "newer"));
        await fence.RaiseAsync(token);
    }

    private sealed class BlockingFence(ManualResetEventSlim unblocked) : IFence
    {
        private readonly MemoryFence _fence = new("work");

        public TaskCompletionSource Raising { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default)
        {
            Task raise = Task.Delay(Timeout.Infinite, cancellationToken);
            cancellationToken.Register(() => unblocked.Wait(CancellationToken.None));
            Raising.TrySetResult();
            return raise;
        }

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default)
        {
            unblocked.Wait(CancellationToken.None);
            return _fence.GetStatusAsync(cancellationToken);
        }
    }
}
