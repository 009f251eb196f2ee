using Microsoft.Extensions.DependencyInjection;
using Tenure.Jobs;
using Tenure.Tests.Records;

namespace Tenure.Tests.JobSets;

/// <summary>Which refusals of a stand-in for a store concern a whole set.</summary>
public sealed class JobSetAccessTests
{
    [Theory]
    [InlineData(false, "shop")]
    [InlineData(false, "shop", "first")]
    [InlineData(true, "shop", "first", "second")]
    public async Task A_refused_catalog_stops_a_set_only_if_its_jobs_are_refused_too(bool stops, params string[] refused)
    {
        Exception? refusal = await RequestAsync(isEnabled: true, name => new StandInRecord
        {
            BeforeRead = () => refused.Any(name.StartsWith) ? throw new UnauthorizedAccessException() : Task.CompletedTask,
        });

        (refusal is LeaderElectionException { IsTransient: false }).ShouldBe(stops, refusal?.ToString());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_set_needs_the_permission_to_write_only_if_a_job_is_enabled(bool isEnabled)
    {
        Exception? refusal = await RequestAsync(isEnabled, _ => new() { Refuses = () => throw new UnauthorizedAccessException() });

        (refusal is LeaderElectionException { IsTransient: false }).ShouldBe(isEnabled, refusal?.ToString());
    }

    private static async Task<Exception?> RequestAsync(bool isEnabled, Func<string, StandInRecord> open)
    {
        ServiceCollection services = new();
        LeaderElectionBuilder set = services.AddJobs("shop").UseRecords((_, name) => open(name));
        foreach (string job in new[] { "first", "second" })
            set.Add(job, "@daily", (_, _, _, _) => Task.CompletedTask, options => options.Enabled = isEnabled);
        await using ServiceProvider provider = services.BuildServiceProvider();
        HostedElection hosted = HostedElection.Find(provider, "shop")!;

        return await Record.ExceptionAsync(
            () => JobSetAccess.RequestAsync(hosted.Election, (JobSetWorkload)hosted.Registration.Workload!, CancellationToken.None));
    }
}
