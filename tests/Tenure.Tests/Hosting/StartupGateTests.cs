using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.InMemory;

namespace Tenure.Tests.Hosting;

public sealed class StartupGateTests
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    [Fact]
    public async Task No_work_runs_in_a_host_whose_later_election_fails_its_check()
    {
        TaskCompletionSource ran = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _builder.Services.AddLeaderElection("sound").UseInMemory().RunWhileLeader((_, _) => Task.FromResult(ran.TrySetResult()));
        _builder.Services.AddLeaderElection("broken").UseInMemory().WithFence(_ => new MemoryFence("another"));
        using IHost host = _builder.Build();
        BackgroundService sound = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().First();

        await Should.ThrowAsync<FenceException>(() => host.StartAsync());

        await Task.WhenAny(sound.ExecuteTask!, ran.Task).WaitAsync(Eventually.Deadline);
        ran.Task.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task A_stop_during_the_check_of_a_fence_ends_the_host_without_an_exception()
    {
        _builder.Services.AddLeaderElection("stopped").UseInMemory()
            .WithFence(services => new StoppingFence(services.GetRequiredService<IHostApplicationLifetime>()));

        Exception? thrown = await Record.ExceptionAsync(() => _builder.Build().RunAsync().WaitAsync(Eventually.Deadline));

        thrown.ShouldBeNull();
    }

    [Fact]
    public async Task A_host_that_waits_for_a_missing_fence_says_at_once_how_to_create_it()
    {
        using LineLog log = new();
        InMemoryRecord record = new("price");
        _builder.Logging.AddProvider(log);
        _builder.Services.AddHostedService<Loop>().AddLeaderElection("prices").UseInMemory().WithFence(_ => new FencedObject(record));
        using IHost host = _builder.Build();

        Task start = host.StartAsync();

        (await log.WaitForAsync("FenceAwaited")).ShouldContain("FencedObject.ProvisionAsync");
        await FencedObject.ProvisionAsync(record, "prices");
        await start.WaitAsync(Eventually.Deadline);
    }

    private sealed class Loop : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Delay(Timeout.InfiniteTimeSpan, stoppingToken);
    }

    private sealed class StoppingFence(IHostApplicationLifetime lifetime) : IFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => Task.CompletedTask;

        public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default)
        {
            lifetime.StopApplication();
            return await new TaskCompletionSource<FenceStatus>().Task.WaitAsync(cancellationToken);
        }
    }
}
