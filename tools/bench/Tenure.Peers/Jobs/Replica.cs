using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Hangfire.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quartz;

namespace Tenure.Peers.Jobs;

/// <summary>A process that runs jobs with one library. It takes commands from its input, and exits when that closes.</summary>
internal static class Replica
{
    public const string Ready = "ready", PauseProbe = "pause", ShutDown = "shut down";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>The peers create their jobs by reflection.</summary>
    private static Func<string, DateTimeOffset, Task> _runJob = null!;

    public static async Task<int> RunAsync(ReplicaSettings settings)
    {
        IHost host = await StartHostAsync(settings);
        Controls controls = settings.Scheduler.Library switch
        {
            Library.Tenure or Library.Elections or Library.None => new(
                () => host.StopAsync(),
                () => host.Services.GetRequiredService<JobSet>().GetJob(Workload.Probe).PauseAsync()),
            Library.Quartz => await StartQuartzAsync(settings),
            _ => StartHangfire(settings),
        };
        Console.WriteLine(Ready);
        if (settings.Scheduler.Library == Library.None) await RunShareAsync(host.Services, settings);
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } command)
        {
            await (command == ShutDown ? controls.ShutDownAsync() : controls.PauseProbeAsync());
            Console.WriteLine(command);
            if (command == ShutDown) break;
        }

        Processes.Raise(Signal.Kill); // The libraries' threads would keep this process alive.
        return 0;
    }

    /// <summary>The peers get a host too, as in a service, so that its memory and its start count for all.</summary>
    private static async Task<IHost> StartHostAsync(ReplicaSettings settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        MeasuredJob? job = settings.Workload.Burst is null ? new(settings.ConnectionString, settings.IsMySql) : null;
        if (job is null) Shop.Register(builder.Services, settings.ConnectionString, settings.IsMySql);
        switch (settings.Scheduler.Library)
        {
            case Library.Tenure when job is null: TenureJobs.AddBurst(builder.Services, settings); break;
            case Library.Tenure: TenureJobs.AddMeasured(builder.Services, settings, job); break;
            case Library.Elections: AddElections(builder.Services, settings); break;
        }

        IHost host = builder.Build();
        _runJob = job is null ? (name, tick) => Shop.RunJobAsync(host.Services, name, tick) : job.RunUnfencedAsync;
        await host.StartAsync();

        // A service has built its model and saved something before a job is due.
        if (job is null) await _runJob(BurstComparison.WarmUpJob, DateTimeOffset.UtcNow);
        return host;
    }

    private static void AddElections(IServiceCollection services, ReplicaSettings settings)
    {
        foreach (string name in settings.Workload.Names())
            services.AddLeaderElection(name).RunWhileLeader((_, _) => Task.CompletedTask).UsePostgres(settings.ConnectionString);
    }

    private static async Task RunShareAsync(IServiceProvider services, ReplicaSettings settings)
    {
        string[] share = [.. settings.Workload.Names().Where((_, index) => index % BurstComparison.Replicas == settings.Number)];
        foreach (DateTimeOffset tick in settings.Workload.Burst!)
        {
            if (tick - DateTimeOffset.UtcNow is { Ticks: > 0 } wait) await Task.Delay(wait);
            await Shop.RunJobsAsync(services, share, tick);
        }
    }

    private static async Task<Controls> StartQuartzAsync(ReplicaSettings settings)
    {
        bool isTuned = settings.Scheduler.IsTuned;
        IScheduler scheduler = await QuartzSchedulerBuilder.Create(quartz => quartz
            .ConfigureScheduler(options =>
            {
                options.InstanceId = $"{Environment.ProcessId}";
                if (isTuned) options.IdleWaitTime = Second;

                // Its thread pool has ten workers, but by default it acquires one trigger at a time.
                if (isTuned && settings.Workload.Burst is not null) options.MaxBatchSize = Shop.Workers;
            })
            .UsePersistentStore(store => Connect(store).ProvisionSchema().UseClustering(cluster =>
            {
                if (isTuned) (cluster.CheckinInterval, cluster.CheckinMisfireThreshold) = (Second, Second);
            }))).BuildScheduler();
        if (settings.IsFirst)
        {
            await scheduler.ScheduleJobs(settings.Workload.Jobs().ToDictionary(
                job => JobBuilder.Create<QuartzJob>().WithIdentity(job.Name).RequestRecovery().Build(),
                IReadOnlyCollection<ITrigger> (job) =>
                    [TriggerBuilder.Create().WithIdentity(job.Name)
                        .WithCronSchedule(job.Cron, cron => cron.InTimeZone(TimeZoneInfo.Utc)).Build()]));
        }

        await scheduler.Start();
        return new Controls(
            async () => await scheduler.Shutdown(waitForJobsToComplete: true),
            async () => await scheduler.DeleteJob(new JobKey(Workload.Probe)));

        IPersistentStoreBuilder Connect(IPersistentStoreBuilder store) =>
            settings.IsMySql ? store.UseMySqlConnector(settings.ConnectionString) : store.UsePostgres(settings.ConnectionString);
    }

    private static Controls StartHangfire(ReplicaSettings settings)
    {
        (PostgreSqlStorageOptions options, BackgroundJobServerOptions server) = (new(), new());
        if (settings.Workload.Burst is not null) server.WorkerCount = Shop.Workers;
        server.StopTimeout = 10 * Second;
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
        foreach ((string name, string cron) in settings.IsFirst ? settings.Workload.Jobs() : [])
            jobs.AddOrUpdate(name, () => RunHangfireJobAsync(name, null!), cron, eachTick);
        BackgroundJobServer running = new(server, storage);
        return new Controls(() => Task.Run(running.Dispose), () => Task.Run(() => jobs.RemoveIfExists(Workload.Probe)));
    }

    public static Task RunHangfireJobAsync(string name, PerformContext context) =>
        _runJob(name, DateTimeOffset.FromUnixTimeSeconds(context.GetJobParameter<long>("Time")));

    private sealed record Controls(Func<Task> ShutDownAsync, Func<Task> PauseProbeAsync);

    [DisallowConcurrentExecution]
    private sealed class QuartzJob : IJob
    {
        public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default) =>
            await _runJob(context.JobDetail.Key.Name, context.Recovering
                ? DateTimeOffset.Parse(context.MergedJobDataMap.GetString(SchedulerConstants.FailedJobOriginalTriggerScheduledFireTime)!)
                : context.ScheduledFireTimeUtc!.Value);
    }
}
