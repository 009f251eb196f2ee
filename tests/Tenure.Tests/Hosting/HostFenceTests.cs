using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Tests.Hosting;

public sealed class HostFenceTests
{
    [Fact]
    public async Task The_host_raises_its_fences_and_directories_before_the_work_starts()
    {
        using TempFolder folder = new();
        await FencedDirectory.ProvisionAsync(folder.FullName, "work");
        MemoryFence fence = new("work");
        TaskCompletionSource<long?[]> seen = new();
        using IHost host = await TestHost.StartAsync(election => election
            .WithFence(_ => fence)
            .RunWhileLeader(async (services, _, lost) => seen.TrySetResult(
                [
                    (await fence.GetStatusAsync(lost)).Highest?.Number,
                    (await services.GetRequiredService<FencedDirectory>().GetStatusAsync(lost)).Highest?.Number,
                ]))
            .Services.AddFencedDirectory(folder.FullName));

        (await seen.Task.WaitAsync(Eventually.Deadline)).ShouldBe([1, 1]);
    }

    [Fact]
    public async Task A_host_does_not_start_with_the_fence_of_another_election()
    {
        using IHost host = TestHost.Build(election => election.WithFence(_ => new MemoryFence("other")).RunWhileLeader(TestHost.IdleAsync));

        (await Should.ThrowAsync<FenceException>(host.StartAsync())).Message
            .ShouldStartWith("Election 'work': its fence is for the election 'other'");
        host.Get<InMemoryElections>().CountCandidates("work").ShouldBe(0);
    }

    [Fact]
    public async Task A_host_does_not_start_with_a_fence_that_is_not_registered()
    {
        using IHost host = TestHost.Build(election => election.WithFence<MemoryFence>());

        (await Should.ThrowAsync<InvalidOperationException>(() => host.StartAsync())).Message
            .ShouldStartWith("Election 'work': WithFence found no MemoryFence in the container.");
    }

    [Fact]
    public async Task A_host_does_not_start_with_a_health_check_of_an_unknown_election()
    {
        using IHost host = TestHost.Build(election => election.Services.AddHealthChecks().AddLeaderElection("wrok"));

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldBe("A health check names the election 'wrok', which this host has not added.");
    }

    [Fact]
    public async Task A_campaign_inside_a_fenced_work_leaves_the_token_of_that_work_current()
    {
        TaskCompletionSource<string?> current = new();
        using IHost host = await TestHost.StartAsync(election => election
            .WithFence(_ => new MemoryFence("work"))
            .RunWhileLeader(async (services, _, lost) =>
            {
                await using Leadership inner = await services.GetRequiredKeyedService<ILeaderElection>("inner").CampaignAsync(lost);
                current.TrySetResult(Leadership.Current?.Token.Scope);
            })
            .Services.AddLeaderElection("inner").UseInMemory().WithFence(_ => new MemoryFence("inner")));

        (await current.Task.WaitAsync(Eventually.Deadline)).ShouldBe("work");
    }

    [Fact]
    public async Task A_host_does_not_start_without_its_fence()
    {
        StandInFence fence = new() { Failure = new FenceException(FenceProblem.NotProvisioned, "There is no fence.") };
        using IHost host = TestHost.Build(election => election.WithFence(_ => fence).RunWhileLeader(TestHost.IdleAsync));

        (await Should.ThrowAsync<FenceException>(host.StartAsync())).Message.ShouldBe("Election 'work': There is no fence.");
    }

    [Fact]
    public async Task A_host_starts_while_the_resource_is_down_and_its_work_waits_for_the_fence()
    {
        StandInFence fence = new() { Failure = new TimeoutException() };
        TaskCompletionSource runs = new();
        using IHost host = await TestHost.StartAsync(
            election => election.WithFence(_ => fence).RunWhileLeader(async (_, _) => runs.TrySetResult()));
        await host.BecomesAsync(HealthStatus.Degraded, "TimeoutException");
        runs.Task.IsCompleted.ShouldBeFalse();

        fence.Failure = null;

        await runs.Task.WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public async Task A_host_gives_up_a_leadership_whose_raise_hangs()
    {
        FakeTimeProvider time = new();
        using IHost host = await TestHost.StartAsync(election => election
            .Configure(options => options.LeaseDuration = TimeSpan.FromHours(1))
            .WithFence(_ => new StandInFence { Hangs = true })
            .RunWhileLeader(TestHost.IdleAsync)
            .Services.AddSingleton<TimeProvider>(time));

        await host.BecomesAsync(HealthStatus.Degraded, nameof(FenceException), () => time.Advance(TimeSpan.FromSeconds(5)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_leader_whose_token_is_refused_is_degraded_and_names_the_cure_also_if_its_work_catches_the_refusal(bool catches)
    {
        MemoryFence fence = new("work");
        await fence.RaiseAsync(FencingToken.Create("work", 1_000_000, "elsewhere"));
        using IHost host = await TestHost.StartAsync(election => election.RunWhileLeader(async (leadership, lost) =>
        {
            try
            {
                await fence.RaiseAsync(leadership.Token, lost);
            }
            catch (FenceRefusedException refusal)
            {
                if (!catches) throw new InvalidOperationException("An ORM has wrapped it.", refusal);
                await TestHost.IdleAsync(leadership, lost);
            }
        }));

        await host.BecomesAsync(HealthStatus.Degraded, "tenure lift work --above 1000000");
        (await host.HealthAsync()).Data["problems"].ShouldBe("token_refused");
    }

    [Fact]
    public async Task Elections_that_a_test_has_moved_to_memory_need_no_settings_and_continue_above_the_fence()
    {
        MemoryFence fence = new("work");
        await fence.RaiseAsync(FencingToken.Create("work", 41, "an earlier test run"));
        TaskCompletionSource<Leadership> leads = new();
        using IHost host = await TestHost.StartAsync(election => election
            .UseEtcd("not an endpoint")
            .WithFence(_ => fence)
            .RunWhileLeader(async (leadership, _) => leads.TrySetResult(leadership))
            .Services.UseInMemoryElections());

        (await leads.Task.WaitAsync(Eventually.Deadline)).Token.Number.ShouldBe(42);
    }

    private sealed class StandInFence : IFence
    {
        public Exception? Failure { get; set; }

        public bool Hangs { get; init; }

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) =>
            Hangs ? new TaskCompletionSource().Task : GetStatusAsync(cancellationToken);

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
            Failure is { } failure ? Task.FromException<FenceStatus>(failure) : Task.FromResult(new FenceStatus("work", null));
    }
}
