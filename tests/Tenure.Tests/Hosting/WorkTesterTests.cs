using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Tests.Hosting;

public sealed class WorkTesterTests
{
    private readonly IServiceCollection _services = new ServiceCollection().AddWorkTester();

    private TenureBuilder Shop => _services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory());

    [Fact]
    public async Task Each_run_has_a_later_tick_and_a_token_above_that_of_the_fence()
    {
        List<Tick> ticks = [];
        MemoryFence fence = new("job");
        fence.Raise(FencingToken.Create("job", 1L << 40, "an earlier process"));
        _services.AddSingleton<TimeProvider>(new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1)));
        Shop.WithFence("job", _ => fence)
            .AddJob<IServiceProvider>("job", "@daily", (_, tick, lost) => Task.Run(() => ticks.Add(tick), lost));
        await using ServiceProvider services = _services.BuildServiceProvider();

        await services.GetRequiredService<WorkTester>().RunJobAsync("job");
        await services.GetRequiredService<WorkTester>().RunJobAsync("job");

        ticks.Select(tick => tick.Id).ShouldBe(["job/1970-01-02T00:00:00Z", "job/1970-01-02T00:00:00.001Z"]);
    }

    [Fact]
    public async Task The_resource_itself_refuses_a_former_leader()
    {
        MemoryFence fence = new("relay");
        _services.AddLeaderElection("relay").WithFence(_ => fence).RunWhileLeader((own, lost) => fence.RaiseAsync(own.Token, lost));
        await using ServiceProvider services = _services.BuildServiceProvider();
        WorkTester tester = services.GetRequiredService<WorkTester>();

        tester.IsFormerLeader = true;

        (await Should.ThrowAsync<FenceRefusedException>(tester.RunLeaderWorkAsync("relay"))).Problem.ShouldBe(FenceProblem.StaleToken);
    }

    [Fact]
    public async Task A_former_leader_that_catches_its_refusal_is_cancelled_and_does_not_succeed()
    {
        MemoryFence fence = new("job");
        Shop.WithFence("job", _ => fence).AddJob<IServiceProvider>("job", "@daily", async (_, lost) =>
        {
            Should.Throw<FenceRefusedException>(() => fence.Raise(Leadership.Current!.Token));
            await Task.Delay(Timeout.Infinite, lost).SuppressThrowing();
        });
        await using ServiceProvider services = _services.BuildServiceProvider();
        WorkTester tester = services.GetRequiredService<WorkTester>();

        tester.IsFormerLeader = true;

        await Assert.ThrowsAsync<OperationCanceledException>(() => tester.RunJobAsync("job").WaitAsync(Eventually.Deadline));
    }

    [Theory]
    [InlineData("filter", "before the work of 'relay' had started")]
    [InlineData("constructor", "before the work of 'relay' had started")]
    [InlineData("work", "has ignored its cancellation")]
    public async Task Work_that_never_starts_or_never_ends_fails_the_test(string cancelledIn, string error)
    {
        using CancellationTokenSource timer = new();
        TimeSpan drain = cancelledIn == "work" ? TimeSpan.FromSeconds(1) : Eventually.Deadline;
        _services.AddLeaderElection("relay", relay => relay.DrainTimeout = drain)
            .RunWhileLeader<Stubborn>()
            .AddRunFilter((run, next) => Reach("filter") ? Task.Delay(Timeout.Infinite, run.CancellationToken) : next(run));
        await using ServiceProvider services = _services.AddSingleton<Func<string, bool>>(Reach).BuildServiceProvider();

        Task test = services.GetRequiredService<WorkTester>().RunLeaderWorkAsync("relay", timer.Token).WaitAsync(Eventually.Deadline);

        (await Assert.ThrowsAnyAsync<Exception>(() => test)).Message.ShouldContain(error);

        bool Reach(string place)
        {
            if (place == cancelledIn) timer.Cancel();
            return place == cancelledIn;
        }
    }

    [Fact]
    public async Task A_failure_ends_the_other_works_and_is_thrown()
    {
        _services.AddLeaderElection("relay").RunWhileLeader<Failing>().RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        await using ServiceProvider services = _services.BuildServiceProvider();

        Task run = services.GetRequiredService<WorkTester>().RunLeaderWorkAsync("relay");

        await Should.ThrowAsync<FormatException>(run.WaitAsync(Eventually.Deadline));
    }

    [Fact]
    public async Task A_host_runs_nothing_by_itself_and_a_token_ends_a_loop()
    {
        using CancellationTokenSource done = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddWorkTester().AddLeaderElection("orders").RunForEachPartition(8, async (_, partition, _, lost) =>
        {
            if (partition.Number == 7) await done.CancelAsync();
            await Task.Delay(Timeout.Infinite, lost);
        });
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.Services.GetServices<IHostedService>().OfType<WorkloadService>().Single().ExecuteTask!.WaitAsync(Eventually.Deadline);
        done.IsCancellationRequested.ShouldBeFalse();

        await host.Get<WorkTester>().RunGroupWorkAsync("orders", "7", done.Token).WaitAsync(Eventually.Deadline);

        done.IsCancellationRequested.ShouldBeTrue();
        await host.StopAsync();
    }

    [Fact]
    public async Task A_wrong_name_is_refused_with_the_right_ones()
    {
        Shop.UseTenants<IServiceProvider>((_, _) => throw new IOException())
            .AddTenantJob<IServiceProvider>("bill", "@daily", (_, _, _) => Task.CompletedTask);
        _services.AddLeaderElection("orders").RunForEachPartition(8, (_, _, _, _) => Task.CompletedTask);
        await using ServiceProvider services = _services.BuildServiceProvider();
        WorkTester tester = services.GetRequiredService<WorkTester>();

        await RefusesAsync(() => tester.RunJobAsync("shop"), "no job 'shop'. They have: bill.");
        await RefusesAsync(() => tester.RunJobAsync("bill"), "Pass a tenant");
        await RefusesAsync(() => tester.RunLeaderWorkAsync("orders"), "They have: none.");
        await RefusesAsync(() => tester.RunGroupWorkAsync("orders", "8"), "numbers below 8");
        await RefusesAsync(() => tester.RunAsLeaderAsync("orders", (_, _, _) => Task.CompletedTask), "shop, orders/TENANT");

        static async Task RefusesAsync(Func<Task> run, string words) =>
            (await Assert.ThrowsAsync<ArgumentException>(run)).Message.ShouldContain(words);
    }

    private sealed class Stubborn(Func<string, bool> reach) : ILeaderWork
    {
        private readonly bool _isLate = reach("constructor");

        public Task RunAsync(Leadership leadership, CancellationToken lost) =>
            !_isLate && reach("work") ? new TaskCompletionSource().Task : Task.CompletedTask;
    }

    private sealed class Failing : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => throw new FormatException();
    }
}
