using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Hangfire.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quartz;

namespace Tenure.Peers.Jobs;

/// <summary>A process that runs jobs with one library. It prints "ready", and exits when its input is closed.</summary>
internal static class Replica
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>The peers create their jobs by reflection.</summary>
    private static MeasuredJob _job = null!;

    public static async Task<int> RunAsync(ReplicaSettings settings)
    {
        _job = new MeasuredJob(settings.ConnectionString);
        object scheduler = settings.Scheduler.Library switch
        {
            Library.Tenure => await StartTenureAsync(settings),
            Library.Quartz => await StartQuartzAsync(settings),
            _ => StartHangfire(settings),
        };
        Console.WriteLine("ready");
        await Task.Run(Console.In.ReadToEnd);
        GC.KeepAlive(scheduler);
        Processes.Raise(Signal.Kill); // The benchmark has died, and the libraries' threads would keep this process alive.
        return 0;
    }

    private static async Task<IHost> StartTenureAsync(ReplicaSettings settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        foreach (string name in settings.JobNames())
        {
            LeaderElectionBuilder election = builder.Services.AddLeaderElection(name).UsePostgres(settings.ConnectionString);
            if (settings.Scheduler.IsTuned) election.Configure(options => options.LeaseDuration = 2 * Second);
            if (settings.IdleJobs == 0)
            {
                await using var connection = await _job.Database.OpenConnectionAsync();
                await new SqlFence(name).ProvisionAsync(connection);
                election.WithSqlFence(_ => _job.Database);
            }

            if (settings.Cron.Length == 0) election.RunWhileLeader((_, _, lost) => Task.Delay(Timeout.Infinite, lost));
            else election.RunOnSchedule(settings.Cron, RunOnceAsync, job => job.Attempts = 5);
        }

        IHost host = builder.Build();
        await host.StartAsync();
        return host;

        static Task RunOnceAsync(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost) =>
            // Without the token, which would cancel a paused leader's write before the database can refuse it.
            _job.RunAsync(tick.Time, write => services.GetRequiredService<SqlFence>()
                .ExecuteOnceAsync(_job.Database, leadership.Token, tick, (connection, _, _) => write(connection), default));
    }

    private static async Task<IScheduler> StartQuartzAsync(ReplicaSettings settings)
    {
        bool isTuned = settings.Scheduler.IsTuned;
        IScheduler scheduler = await QuartzSchedulerBuilder.Create(quartz => quartz
            .ConfigureScheduler(options =>
            {
                options.InstanceId = $"{Environment.ProcessId}";
                if (isTuned) options.IdleWaitTime = Second;
            })
            .UsePersistentStore(store => store.UsePostgres(settings.ConnectionString).ProvisionSchema().UseClustering(cluster =>
            {
                if (isTuned) (cluster.CheckinInterval, cluster.CheckinMisfireThreshold) = (Second, Second);
            }))).BuildScheduler();
        if (!await scheduler.Exists(new JobKey(settings.JobNames().First())))
        {
            await scheduler.ScheduleJobs(settings.JobNames().ToDictionary(
                name => JobBuilder.Create<QuartzJob>().WithIdentity(name).RequestRecovery().Build(),
                IReadOnlyCollection<ITrigger> (name) =>
                    [TriggerBuilder.Create().WithIdentity(name).WithCronSchedule(settings.Cron).Build()]));
        }

        await scheduler.Start();
        return scheduler;
    }

    private static BackgroundJobServer StartHangfire(ReplicaSettings settings)
    {
        (PostgreSqlStorageOptions options, BackgroundJobServerOptions server) = (new(), new());
        if (settings.Scheduler.IsTuned)
        {
            server.SchedulePollingInterval = TimeSpan.FromMilliseconds(50);
            (options.EnableLongPolling, options.QueuePollInterval) = (true, Second);
            (options.UseSlidingInvisibilityTimeout, options.InvisibilityTimeout) = (true, 2 * Second);
            // If a lock expired during a pause, its holder would enqueue ticks a second time afterwards.
            options.DistributedLockTimeout = ReplicaGroup.Pause + (2 * Second);
        }

        PostgreSqlStorage storage = new(new NpgsqlConnectionFactory(settings.ConnectionString, options), options);
        RecurringJobManager jobs = new(storage);
        RecurringJobOptions eachTick = new() { MisfireHandling = MisfireHandlingMode.Strict };
        foreach (string name in settings.JobNames()) jobs.AddOrUpdate(name, () => RunHangfireJobAsync(null!), settings.Cron, eachTick);
        return new BackgroundJobServer(server, storage);
    }

    public static Task RunHangfireJobAsync(PerformContext context) =>
        _job.RunUnfencedAsync(DateTimeOffset.FromUnixTimeSeconds(context.GetJobParameter<long>("Time")));

    [DisallowConcurrentExecution]
    private sealed class QuartzJob : IJob
    {
        public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default) =>
            await _job.RunUnfencedAsync(context.Recovering
                ? DateTimeOffset.Parse(context.MergedJobDataMap.GetString(SchedulerConstants.FailedJobOriginalTriggerScheduledFireTime)!)
                : context.ScheduledFireTimeUtc!.Value);
    }
}
