using System.Data.Common;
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
    private static MeasuredJob _job = null!;

    public static async Task<int> RunAsync(ReplicaSettings settings)
    {
        _job = new MeasuredJob(settings.ConnectionString, settings.IsMySql, settings.Workload.HasFaults);
        Controls controls = settings.Scheduler.Library switch
        {
            Library.Tenure or Library.Elections => await StartTenureAsync(settings),
            Library.Quartz => await StartQuartzAsync(settings),
            _ => StartHangfire(settings),
        };
        Console.WriteLine(Ready);
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } command)
        {
            await (command == ShutDown ? controls.ShutDownAsync() : controls.PauseProbeAsync());
            Console.WriteLine(command);
            if (command == ShutDown) break;
        }

        Processes.Raise(Signal.Kill); // The libraries' threads would keep this process alive.
        return 0;
    }

    private static async Task<Controls> StartTenureAsync(ReplicaSettings settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        if (settings.Scheduler.Library == Library.Tenure) AddJobs(builder.Services, settings);
        else AddElections(builder.Services, settings);
        IHost host = builder.Build();
        await host.StartAsync();
        return new Controls(
            () => host.StopAsync(),
            () => host.Services.GetRequiredService<JobSet>().GetJob(Workload.Probe).PauseAsync());
    }

    private static void AddJobs(IServiceCollection services, ReplicaSettings settings)
    {
        TenureBuilder shop = services.AddSingleton(_job.Database).AddScoped<Effect>().AddTenure("shop").Configure(options =>
        {
            options.ConfigureJobSet(set => set.MaxConcurrentRuns = settings.Workload.Workers);
            options.ConfigureJobDefaults(job => job.Attempts = 5);
        });
        if (settings.Scheduler.IsUnfenced) shop.WithoutDatabase(election => Connect(election, settings));
        else shop.ConfigureElections(election => Connect(election, settings)).AddFilter(MeasureAsync);

        Dictionary<string, Schedule> tenants = [];
        foreach ((string name, string cron) in settings.Workload.Jobs())
        {
            if (settings.Scheduler.HasSource && name != Workload.Probe) tenants.Add(name, new(cron));
            else if (!settings.Scheduler.IsUnfenced) shop.AddAtomicJob<Effect>(name, cron, WriteAsync, CatchUp);
            else shop.AddJob<IServiceProvider>(name, cron, (_, tick, _) => _job.RunUnfencedAsync(name, tick.Time));
        }

        if (tenants.Count == 0) return;
        shop.UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants.Keys.AsEnumerable()))
            .AddAtomicTenantJob<Effect>("tenant", Schedule.Never, (effect, _, token) => WriteAsync(effect, token), CatchUp)
            .UseTenantSchedules<IServiceProvider>("tenant", (_, _) => Task.FromResult(tenants));

        // The faults can fill both cores, so that a tick starts over a minute late.
        static void CatchUp(ScheduleOptions job) => job.Missed = MissedTicks.All;

        // It ignores the token, which would cancel a paused leader's write before the database can refuse it.
        static Task WriteAsync(Effect effect, CancellationToken _) => effect.WriteAsync();

        // Some faults come before the job's transaction, or after its commit.
        static Task MeasureAsync(RunFilterContext run, RunFilterDelegate next) => _job.RunAsync(run.Tick!.Job, run.Tick.Time, write =>
        {
            run.Services.GetRequiredService<Effect>().Write = write;
            return next(run);
        });
    }

    private static void AddElections(IServiceCollection services, ReplicaSettings settings)
    {
        foreach ((string name, _) in settings.Workload.Jobs())
            Connect(services.AddLeaderElection(name).RunWhileLeader((_, _) => Task.CompletedTask), settings);
    }

    private static void Connect(LeaderElectionBuilder election, ReplicaSettings settings)
    {
        if (settings.IsMySql) election.UseSql(_job.Database);
        else election.UsePostgres(settings.ConnectionString);
        if (settings.Scheduler.IsTuned) election.Configure(options => options.LeaseDuration = 2 * Second);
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
                if (isTuned && settings.Workload.Workers is { } workers) options.MaxBatchSize = workers;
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
        server.WorkerCount = settings.Workload.Workers ?? server.WorkerCount;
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
        _job.RunUnfencedAsync(name, DateTimeOffset.FromUnixTimeSeconds(context.GetJobParameter<long>("Time")));

    private sealed record Controls(Func<Task> ShutDownAsync, Func<Task> PauseProbeAsync);

    [DisallowConcurrentExecution]
    private sealed class QuartzJob : IJob
    {
        public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default) =>
            await _job.RunUnfencedAsync(context.JobDetail.Key.Name, context.Recovering
                ? DateTimeOffset.Parse(context.MergedJobDataMap.GetString(SchedulerConstants.FailedJobOriginalTriggerScheduledFireTime)!)
                : context.ScheduledFireTimeUtc!.Value);
    }

    private sealed class Effect(DbConnection connection)
    {
        public Func<DbConnection, DbTransaction?, Task> Write { get; set; } = null!;

        public async Task WriteAsync()
        {
            await connection.OpenAsync();
            await Write(connection, null);
        }
    }
}
