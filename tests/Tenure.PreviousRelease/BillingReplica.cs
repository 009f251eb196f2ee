namespace Tenure.Hosting.Tests;

/// <summary>The tests' replica of this name, on the calls that only the release has.</summary>
public static class BillingReplica
{
    public static IHost Build(
        string connection, TimeProvider clock, IReadOnlyDictionary<string, string> schedules, Func<string, DateTimeOffset, Task> bill)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(clock).AddJobs("shop", set => set.SourceInterval = TimeSpan.FromMilliseconds(200))
            .Configure(election => election.CandidateId = $"replica-{Guid.NewGuid():n}")
            .Configure(election => election.LeaseDuration = Eventually.Deadline)
            .UsePostgres(connection)
            .AddForEach(
                "bill",
                (_, _) => Task.FromResult(schedules.Select(tenant => new NamedSchedule(tenant.Key, tenant.Value))),
                (_, tick, _, _) => bill(tick.ScheduleName!, tick.Time),
                job => job.Missed = MissedTicks.All);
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
