using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;

namespace Tenure.Tests.Hosting;

/// <summary>The registrations, and the rules that a kind of work gets from <see cref="WorkRun"/> without writing them itself.</summary>
public sealed class WorkloadTests
{
    [Fact]
    public void The_registrations_list_what_a_host_runs()
    {
        ServiceCollection services = new();
        services.AddLeaderElection("relay").WithFence(_ => new MemoryFence("relay")).RunWhileLeader(TestHost.IdleAsync);
        services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>("report", "@daily", (_, _) => Task.CompletedTask);
        services.AddLeaderElection("orders").JoinGroup();
        services.AddLeaderElection("lock");
        using ServiceProvider provider = services.BuildServiceProvider();

        IReadOnlyList<Registration> all = Registration.AllIn(provider);

        all.Select(each => each.Name).ShouldBe(["relay", "shop", "orders", "lock"]);
        all.Single(each => each.HasFence).Name.ShouldBe("relay");
        all.Single(each => each.Workload is JobSetWorkload).Name.ShouldBe("shop");
        all.Single(each => each.HasPartitions).Name.ShouldBe("orders");
        all.Single(each => each.Workload is null).Name.ShouldBe("lock");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_election_that_is_added_again_keeps_its_work_unless_all_its_services_were_removed(bool removesAll)
    {
        ServiceCollection services = new();
        services.AddLeaderElection("work").RunWhileLeader(TestHost.IdleAsync);
        services.RemoveAllKeyed<ILeaderElection>("work");
        foreach (ServiceDescriptor keyed in services.Where(each => removesAll && each.IsKeyedService).ToArray()) services.Remove(keyed);

        Registration again = services.AddLeaderElection("work").Registration;

        (again.Workload is null).ShouldBe(removesAll);
    }

    [Fact]
    public async Task A_new_kind_runs_behind_a_raised_fence_with_its_leadership_current()
    {
        MemoryFence fence = new("work");
        Once workload = new(async (_, lost) => (await fence.GetStatusAsync(lost)).Highest.ShouldBe(Leadership.Current!.Token));

        using IHost host = await TestHost.StartAsync(election => election.WithFence(_ => fence).Run(workload));

        (await workload.OutcomeAsync()).ShouldBe(new WorkOutcome.Returned());
    }

    [Fact]
    public async Task A_new_kind_does_not_run_if_its_fence_knows_a_newer_token()
    {
        MemoryFence fence = new("work");
        await fence.RaiseAsync(FencingToken.Create("work", 1000, "newer"));
        Once workload = new((_, _) => Task.CompletedTask);

        using IHost host = await TestHost.StartAsync(election => election.WithFence(_ => fence).Run(workload));

        (await workload.OutcomeAsync()).ShouldBeOfType<WorkOutcome.Refused>().Refusal.Highest!.Number.ShouldBe(1000);
    }

    [Fact]
    public async Task A_new_kind_reports_its_own_problems()
    {
        Once workload = new((_, _) => throw new OperationCanceledException("a timeout of the work's own"));

        using IHost host = await TestHost.StartAsync(election => election.Run(workload));

        await host.BecomesAsync(HealthStatus.Degraded, "the only run has failed");
        (await host.HealthAsync()).Data["problems"].ShouldBe("run_failed");
    }

    [Fact]
    public async Task Work_whose_cancellation_callback_blocks_is_reported_until_it_ends()
    {
        using ManualResetEventSlim unblocked = new();
        Once workload = new(async (services, lost) =>
        {
            Task idle = Task.Delay(Timeout.InfiniteTimeSpan, lost);
            await using CancellationTokenRegistration blocking = lost.Register(() => unblocked.Wait(CancellationToken.None));
            Leadership.Current!.HandOver();
            await idle;
        });
        using IHost host = await TestHost.StartAsync(election => election.Run(workload));
        await host.BecomesAsync(HealthStatus.Degraded, workload.OverdueMessage);

        unblocked.Set();

        (await workload.OutcomeAsync()).ShouldBeOfType<WorkOutcome.Cancelled>();
        await host.BecomesAsync(HealthStatus.Healthy, "is not campaigning");
    }

    [Fact]
    public async Task No_work_starts_after_its_leadership_has_ended()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("work", new InMemoryElections());
        Leadership leadership = await election.CampaignAsync();
        using WorkRun run = new(election, leadership, policy: null);
        await leadership.ResignAsync();

        (await run.ExecuteAsync(_ => Task.CompletedTask)).ShouldBeOfType<WorkOutcome.Cancelled>();
    }

    /// <summary>The enclosing run of a tick learns of the stop in a later callback of the same token.</summary>
    [Fact]
    public async Task Work_with_a_finish_time_of_zero_is_cancelled_outside_the_callbacks_of_the_stop()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("work", new InMemoryElections());
        await using Leadership leadership = await election.CampaignAsync();
        using CancellationTokenSource stop = new();
        using WorkRun run = new(election, leadership, policy: null, finishTime: TimeSpan.Zero, stop.Token);
        await run.ExecuteAsync(lost => Task.FromResult(lost.Register(() => throw new FormatException())));

        Should.NotThrow(() => stop.Cancel());

        await Eventually.IsTrueAsync("the cancellation", () => run.IsCancelled);
    }

    /// <summary>A kind of work that runs once on each replica, on one replica at a time.</summary>
    private sealed class Once(Func<IServiceProvider, CancellationToken, Task> work) : IWorkload, IDrainPolicy, IWorkloadMonitor
    {
        private readonly TaskCompletionSource<WorkOutcome> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _hasFailed;

        public string Description => "a single run";

        public string OverdueMessage => "the only run does not end";

        public IEnumerable<string> ProblemKinds => ["run_failed"];

        public Task<WorkOutcome> OutcomeAsync() => _outcome.Task.WaitAsync(Eventually.Deadline);

        public async Task RunAsync(HostedElection hosted, CancellationToken stopping)
        {
            hosted.Election.Health.SetMonitor(this);
            await using Leadership leadership = await hosted.Election.CampaignAsync(stopping);
            using WorkRun run = new(hosted.Election, leadership, policy: this, finishTime: null, stopping);
            WorkOutcome outcome = await run.RaiseAndExecuteAsync(hosted, work);
            _hasFailed = outcome is WorkOutcome.Failed;
            _outcome.SetResult(outcome);
        }

        public WorkloadStatus GetStatus() => new(_hasFailed ? [new("run_failed", "the only run has failed")] : []);

        public TimeSpan BeginDrain() => TimeSpan.Zero;

        public void OnOverdue()
        {
        }
    }
}
