namespace Tenure.Hosting.Tests;

/// <summary>A replica with a job for each tenant.</summary>
/// <remarks>It is also compiled against the previous release, so its signatures have no type of Tenure.</remarks>
public static class BillingReplica
{
    /// <param name="connection">A PostgreSQL.</param>
    /// <param name="clock">The clock of the ticks.</param>
    /// <param name="schedules">Each tenant's expression.</param>
    /// <param name="bill">Gets the tenant and the tick.</param>
    public static IHost Build(
        string connection, TimeProvider clock, IReadOnlyDictionary<string, string> schedules, Func<string, DateTimeOffset, Task> bill)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(clock).AddTenure("shop")
            .WithoutDatabase(election => election.UsePostgres(connection).Configure(options => options.LeaseDuration = Eventually.Deadline))
            .Configure(options => options.ConfigureJobSet(set => set.SourceInterval = TimeSpan.FromMilliseconds(200)))
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(schedules.Keys))
            .AddTenantJob<IServiceProvider>(
                "bill", Schedule.Never, (_, tenant, tick, _) => bill(tenant, tick.Time), job => job.Missed = MissedTicks.All)
            .UseTenantSchedules<IServiceProvider>(
                "bill", (_, _) => Task.FromResult(schedules.ToDictionary(tenant => tenant.Key, tenant => new Schedule(tenant.Value))));
        return builder.Build();
    }

    /// <summary>Each job whose record this version can read, with its expression and the days of its first skipped ticks.</summary>
    public static async Task<string[]> ListAsync(IHost host) =>
    [
        .. from job in await host.Services.GetRequiredService<JobSet>().ListJobsAsync()
           let skips = job.Skips.Select(skip => $", {skip.Reason} {skip.First:MM-dd}")
           select $"{job.Name} {job.Expression}{string.Concat(skips)}",
    ];
}
