using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Peers.Jobs;

/// <summary>Registers a workload with the calls that the manual teaches. <c>AddTenure</c> chooses the backend.</summary>
internal static class TenureJobs
{
    public static void AddBurst(IServiceCollection services, ReplicaSettings settings) => AddForTenants(
        services.AddTenure<Shop>("shop"),
        settings.Workload.Names(),
        settings.Workload.Crons[0],
        isAtomic: !settings.Scheduler.IsPlain,
        (shop, tenant, tick, _) => shop.SaveRowsAsync(tenant, tick.Time));

    public static void AddForTenants(
        TenureBuilder shop, string[] tenants, string cron, bool isAtomic, Func<Shop, string, Tick, CancellationToken, Task> run)
    {
        shop.UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants));
        if (isAtomic) shop.AddAtomicTenantJob("bill", cron, run);
        else shop.AddTenantJob("bill", cron, run);
    }

    public static void AddMeasured(IServiceCollection services, ReplicaSettings settings, MeasuredJob job)
    {
        TenureBuilder shop = services.AddSingleton(job.Database).AddScoped<Effect>().AddTenure("shop").AddFilter(MeasureAsync);
        shop.Configure(options => options.ConfigureJobDefaults(each => each.Attempts = 5));
        if (settings.Scheduler.IsTuned)
            shop.ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(2)));

        Workload workload = settings.Workload;
        if (workload.HasTenants)
        {
            string[] tenants = workload.Names();
            shop.UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
                .AddAtomicTenantJob<Effect>("tenant", workload.Crons[0], (effect, _, _) => effect.WriteAsync(), CatchUp);
        }

        foreach ((string name, string cron) in workload.Jobs().Where(each => !workload.HasTenants || each.Name == Workload.Probe))
            shop.AddAtomicJob<Effect>(name, cron, (effect, _) => effect.WriteAsync(), CatchUp);

        // The faults can fill both cores, so that a tick starts over a minute late.
        static void CatchUp(ScheduleOptions options) => options.Missed = MissedTicks.All;

        // Some faults come before the job's transaction, or after its commit.
        Task MeasureAsync(RunFilterContext run, RunFilterDelegate next) => job.RunAsync(run.Tick!.Job, run.Tick.Time, write =>
        {
            run.Services.GetRequiredService<Effect>().Write = write;
            return next(run);
        });
    }

    private sealed class Effect(DbConnection connection)
    {
        public Func<DbConnection, DbTransaction?, Task> Write { get; set; } = null!;

        /// <summary>It takes no token, which would cancel a paused leader's write before the database can refuse it.</summary>
        public async Task WriteAsync()
        {
            await connection.OpenAsync();
            await Write(connection, null);
        }
    }
}
