using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Jobs;

namespace Tenure.Tests.Hosting;

/// <summary>An application can register a candidate of its own under the election's name.</summary>
public sealed class OwnCandidateTests : IDisposable
{
    private readonly InMemoryElections _elections = new();
    private readonly LeaderElection _own;

    public OwnCandidateTests() => _own = LeaderElection.CreateInMemory("work", _elections);

    public void Dispose() => _own.Dispose();

    [Fact]
    public async Task The_health_check_reports_that_it_waits_for_a_group()
    {
        using IHost member = await TestHost.StartAsync(
            election => election.JoinGroup().Services.UseInMemoryElections(_elections));
        await Eventually.IsTrueAsync("the group's claim", async token => await _own.GetLeaderAsync(token) is not null);

        using IHost host = await TestHost.StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync)
            .Services.AddKeyedSingleton<ILeaderElection>("work", _own));

        await host.BecomesAsync(HealthStatus.Degraded, "waits until no replica runs this name as a group");
    }

    [Fact]
    public async Task Each_outage_of_a_jobs_record_is_one_warning_in_the_log_of_its_candidate()
    {
        using LineLog log = new();
        using LeaderElection election = LeaderElection.CreateInMemory("job", _elections, loggerFactory: log);
        ScheduleJournal journal = new(election, new ScheduleOptions { Expression = "@daily" }.ToPlan(election));
        LeaderElectionException failure = new("no route", isTransient: true);

        journal.RequestFailed(failure);
        journal.RequestFailed(failure);
        journal.Settled();
        journal.RequestFailed(failure);

        await Eventually.IsTrueAsync("all lines", () => log.Lines.Count() == 3);
        log.Lines.Select(line => line.Level).ShouldBe([LogLevel.Warning, LogLevel.Debug, LogLevel.Warning]);
    }
}
