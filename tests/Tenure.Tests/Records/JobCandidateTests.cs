using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tenure.Jobs;

namespace Tenure.Tests.Records;

/// <summary>What the candidates of a job set's ticks remember from each other.</summary>
public sealed class JobCandidateTests : IDisposable
{
    private readonly ConcurrentDictionary<string, StandInRecord> _records = [];
    private readonly LineLog _log = new();
    private readonly LeaderElectionOptions _options = new() { LeaseDuration = TimeSpan.FromMinutes(10) };
    private readonly LeaderElection _set;

    public JobCandidateTests() =>
        _set = RecordElection.Create("shop", Record, options: _options, loggerFactory: new LoggerFactory([_log]));

    public void Dispose() => _set.Dispose();

    [Fact]
    public async Task Only_the_first_tick_checks_the_store()
    {
        await TickAsync("first");
        int writes = 0;
        Record("second").Check = () => throw new UnauthorizedAccessException("checked again");
        Record("second").Refuses = () =>
        {
            writes++;
            return false;
        };

        await TickAsync("second");

        writes.ShouldBe(2, "one takes the lease, and one releases it");
    }

    [Fact]
    public async Task A_later_candidate_notices_that_the_store_has_lost_a_token()
    {
        await TickAsync("job");
        Record("job").Text = null;

        using LeaderElection later = _set.OpenJob("job");
        await later.GetLeaderAsync();

        await Eventually.IsTrueAsync("the loss is logged", () => LevelsOf("has lost the write").Any());
    }

    [Fact]
    public async Task A_missing_permission_is_reported_once()
    {
        Record("job.record.tenure-deposed").BeforeRead = () => throw new UnauthorizedAccessException("denied");

        await TickAsync("job");
        await TickAsync("job");

        LevelsOf("denied").ShouldBe([LogLevel.Information, LogLevel.Debug]);
    }

    private StandInRecord Record(string name) => _records.GetOrAdd(name, _ => new StandInRecord());

    private IEnumerable<LogLevel> LevelsOf(string text) =>
        _log.Lines.Where(line => line.Text.Contains(text)).Select(line => line.Level);

    private async Task TickAsync(string name)
    {
        using LeaderElection job = _set.OpenJob(name);
        await using Leadership leadership = await job.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
        await new DepositionNotice(job).WaitForFormerAsync(leadership, default);
    }
}
