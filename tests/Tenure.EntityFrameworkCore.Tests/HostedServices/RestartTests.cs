using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Quartz;

namespace Tenure.EntityFrameworkCore.Tests.HostedServices;

/// <summary>A host starts a service once, and a replica can lead many times.</summary>
public sealed class RestartTests
{
    private static readonly Dictionary<string, Action<TracedHost>> Singletons = new()
    {
        ["a cancelled source"] = host => host.Run<Sender>().Services.AddSingleton<Sender>(),
        ["two forwarding factories"] = host => host.Run<Sender>(all => all.AddSingleton<IPoller, Sender>()
            .AddSingleton(services => (Sender)services.GetRequiredService<IPoller>())
            .AddHostedService(services => services.GetRequiredService<Sender>())),
    };

    public static TheoryData<string> Names => [.. Singletons.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_singleton_that_cannot_start_twice_is_replaced_and_reported(string name)
    {
        await using TracedHost host = new();
        Singletons[name](host);

        await LeadTwiceAsync(host);

        await host.Trace.WaitForAsync("start", count: 2);
        await BecomesDegradedAsync(host, "cannot start twice, so a new one runs");
        host.Warnings.ShouldContain(550);
        await using (await host.TakeOverAsync()) (await host.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_singleton_that_refuses_its_second_start_gives_up_the_leadership()
    {
        await using TracedHost host = new();

        await LeadTwiceAsync(host.Run<Strict>(all => all.AddSingleton<Strict>()));

        await BecomesDegradedAsync(host, "the work failed with InvalidOperationException");
    }

    [Fact]
    public async Task A_singleton_whose_task_ends_is_reported_but_does_not_run_twice()
    {
        await using TracedHost host = new();

        await LeadTwiceAsync(host.Run<Drainer>(all => all.AddSingleton(_ => new Drainer(host.Trace, new()))));

        await BecomesDegradedAsync(host, "Drainer has ended at once");
        host.Trace.CountOf("start").ShouldBe(1);
    }

    [Fact]
    public async Task An_instance_that_cannot_start_twice_gives_up_the_leadership()
    {
        await using TracedHost host = new();
        using Sender sender = new(host.Trace);

        await LeadTwiceAsync(host.Run<Sender>(all => all.AddSingleton<IHostedService>(sender)));

        await BecomesDegradedAsync(host, "the work failed with InvalidOperationException");
    }

    [Fact]
    public async Task A_singleton_that_shows_no_sign_of_its_state_gets_a_warning()
    {
        await using TracedHost host = new();

        await LeadTwiceAsync(host.Run<Flagged>(all => all.AddSingleton<Flagged>()));

        await Eventually.IsTrueAsync("it is logged", () => host.Warnings.Contains(550));
    }

    [Fact]
    public async Task A_new_service_whose_singleton_was_closed_is_named()
    {
        await using TracedHost host = new();

        await LeadTwiceAsync(host.Run<Drainer>(all => all.AddSingleton(new TaskCompletionSource())));

        await Eventually.IsTrueAsync("it is logged", () => host.Warnings.Contains(551));
    }

    [Fact]
    public async Task A_service_that_starts_again_shows_no_sign_of_idleness()
    {
        using Looper looper = new(new());
        using CancellationTokenSource lost = new();
        await looper.StartAsync(lost.Token);
        ServiceActivity activity = new(looper, lost.Token);
        await lost.CancelAsync();
        await looper.StopAsync(default);
        await Eventually.IsTrueAsync("it is idle", () => activity.Inspect(looper) == IdleEvidence.Strong);

        await looper.StartAsync(default);

        activity.Inspect(looper).ShouldBe(IdleEvidence.None);
    }

    [Fact]
    public async Task Quartzs_hosted_service_is_refused()
    {
        await using TracedHost host = new();
        host.Run<QuartzHostedService>(all => AddQuartz(all).AddQuartzHostedService());

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldMatch("QuartzHostedService .* Standby");
    }

    [Fact]
    public async Task A_Quartz_scheduler_that_stands_by_writes_in_each_leadership()
    {
        await using TracedHost host = new();
        LeaderElectionBuilder election = host.Election;
        AddQuartz(host.Services);
        election.Services.AddQuartzHostedService(options => options.AutoStart = false);
        election.RunWhileLeader(async (services, _, lost) =>
        {
            IScheduler scheduler = await services.GetRequiredService<ISchedulerFactory>().GetScheduler(lost);
            try
            {
                // The scheduler's threads outlive this leadership, so they must not inherit it.
                Task started;
                using (ExecutionContext.SuppressFlow()) started = Task.Run(async () => await scheduler.Start(), lost);
                await started;
                await Task.Delay(Timeout.Infinite, lost);
            }
            finally
            {
                await scheduler.Standby(CancellationToken.None);
            }
        });
        await host.StartAsync();
        await host.Trace.WaitForAsync("start");

        await using (await host.TakeOverAsync())
            (await host.Get<ISchedulerFactory>().GetScheduler()).Status.ShouldBe(SchedulerStatus.Standby);

        await host.Trace.WaitForAsync("start", host.Trace.CountOf("start") + 2);
    }

    private static IServiceCollection AddQuartz(IServiceCollection services) => services.AddQuartz(quartz => quartz.ScheduleJob<Writes>(
        trigger => trigger.WithSimpleSchedule(schedule => schedule.WithInterval(TimeSpan.FromMilliseconds(200)).RepeatForever())));

    private static async Task LeadTwiceAsync(TracedHost host)
    {
        await host.StartAsync();
        await host.Trace.WaitForAsync("start");
        await (await host.TakeOverAsync()).DisposeAsync();
    }

    private static Task BecomesDegradedAsync(TracedHost host, string text) => Eventually.IsTrueAsync(text, async _ =>
        await host.CheckHealthAsync() is { Status: HealthStatus.Degraded, Description: { } description }
        && description.Contains(text, StringComparison.Ordinal));

    private sealed class Sender(ServiceTrace trace) : IHostedService, IPoller, IDisposable
    {
        private readonly CancellationTokenSource _stop = new();

        public Task StartAsync(CancellationToken cancellationToken) => trace.AddAsync(_stop.IsCancellationRequested ? "idle" : "start");

        public Task StopAsync(CancellationToken cancellationToken) => _stop.CancelAsync();

        public void Dispose() => _stop.Dispose();
    }

    private sealed class Drainer(ServiceTrace trace, TaskCompletionSource queue) : BackgroundService
    {
        public override Task StopAsync(CancellationToken cancellationToken)
        {
            queue.SetResult();
            return base.StopAsync(cancellationToken);
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            if (!queue.Task.IsCompleted) trace.Add("start");
            return queue.Task;
        }
    }

    private sealed class Flagged(ServiceTrace trace) : IHostedService
    {
        private bool _hasStopped;

        public Task StartAsync(CancellationToken cancellationToken) => _hasStopped ? Task.CompletedTask : trace.AddAsync("start");

        public Task StopAsync(CancellationToken cancellationToken)
        {
            _hasStopped = true;
            return Task.CompletedTask;
        }
    }

    private sealed class Strict(ServiceTrace trace) : Poller(trace)
    {
        private int _starts;

        public override Task StartAsync(CancellationToken cancellationToken) =>
            ++_starts == 1 ? base.StartAsync(cancellationToken) : throw new InvalidOperationException("It was started before.");
    }

    [DisallowConcurrentExecution]
    private sealed class Writes(ServiceTrace trace, Shop shop) : IJob
    {
        public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
        {
            await shop.AddOrderAsync("job");
            trace.Add("start");
        }
    }
}
