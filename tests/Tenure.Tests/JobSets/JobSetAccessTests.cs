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

    [Fact]
    public async Task A_refusal_after_other_requests_have_succeeded_is_a_problem_but_no_stop()
    {
        using LeaderElection election = RecordElection.Create("shop", _ => new StandInRecord());
        using CancellationTokenSource stopping = new();

        Task host = AccessCheck.RunBesideAsync(election, AfterOutageAsync, ended => Task.Delay(Timeout.Infinite, ended), stopping.Token);

        await Eventually.IsTrueAsync("it is reported", () => election.Health.Problems.Find(ElectionProblem.WorkFailing) is not null);
        host.IsCompleted.ShouldBeFalse();
        await stopping.CancelAsync();

        Task AfterOutageAsync(CancellationToken ended)
        {
            if (election.Health.HasReachedService) throw new LeaderElectionException("a refusal", isTransient: false);
            election.Health.PollSucceeded(leader: null);
            throw new LeaderElectionException("an outage", isTransient: true);
        }
    }

    private static async Task<Exception?> RequestAsync(bool isEnabled, Func<string, StandInRecord> open)
    {
        ServiceCollection services = new();
        TenureBuilder shop = services.AddTenure("shop").WithoutDatabase(election => election.UseRecords((_, name) => open(name)));
        foreach (string job in new[] { "first", "second" })
            shop.AddJob<IServiceProvider>(job, "@daily", (_, _) => Task.CompletedTask, options => options.Enabled = isEnabled);
        await using ServiceProvider provider = services.BuildServiceProvider();
        HostedElection hosted = HostedElection.Find(provider, "shop")!;

        return await Record.ExceptionAsync(
            () => JobSetAccess.RequestAsync(hosted.Election, (JobSetWorkload)hosted.Registration.Workload!, CancellationToken.None));
    }
}
