using Npgsql;
using Tenure.Jobs;

namespace Tenure.Sql.Tests;

/// <summary>The leases and records of a set's jobs on PostgreSQL.</summary>
[Trait("Category", "Liveness")]
public sealed class BatchedWriteTests(SharedPostgres shared) : BurstTestBase(shared), IClassFixture<SharedPostgres>
{
    /// <summary>More than there are connections.</summary>
    private const int Locked = 4;

    private const string OfLocked = "WHERE election ~ '^job-[0-3]$'";

    private readonly List<LeaderElection> _candidates = [];

    public override Task DisposeAsync()
    {
        _candidates.ForEach(candidate => candidate.Dispose());
        return base.DisposeAsync();
    }

    [SkippableFact]
    public async Task Takes_share_commits_and_do_not_wait_for_the_locked_rows_of_others()
    {
        LeaderElection[] jobs = Open(Jobs(40));
        await Task.WhenAll(jobs.Select(async job => await (await job.CampaignAsync()).ResignAsync()));
        await using NpgsqlConnection locks = await LockAsync($"tenure_election {OfLocked}");

        Task<Leadership>[] campaigns = [.. jobs.Select(job => job.CampaignAsync().AsTask())];

        await Task.WhenAll(campaigns[Locked..]).WaitAsync(Eventually.Deadline);
        (await CountCommitsAsync("tenure_election WHERE token = 2")).ShouldBeLessThan(jobs.Length - Locked);
        campaigns[..Locked].ShouldAllBe(campaign => !campaign.IsCompleted);
        await locks.CloseAsync();
        (await Task.WhenAll(campaigns).WaitAsync(Eventually.Deadline)).ShouldAllBe(leadership => leadership.Token.Number == 2);
    }

    [SkippableFact]
    public async Task Updates_share_commits_and_do_not_wait_for_the_locked_rows_of_others()
    {
        IVersionedObject[] records = [.. Open(Jobs(40)).Select(job => job.OpenRecord("notes"))];
        string?[] versions = await Task.WhenAll(records.Select(record => WriteAsync(record, 0, expected: null)));
        await using NpgsqlConnection locks = await LockAsync($"tenure_election_record {OfLocked}");

        Task<string?>[] writes = [.. records.Select((record, index) => WriteAsync(record, index, versions[index]))];

        await Task.WhenAll(writes[Locked..]).WaitAsync(Eventually.Deadline);
        (await CountCommitsAsync("tenure_election_record")).ShouldBeLessThan(records.Length - Locked);
        writes[..Locked].ShouldAllBe(write => !write.IsCompleted);
        await locks.CloseAsync();
        for (int index = 0; index < records.Length; index++)
        {
            string? written = await writes[index].WaitAsync(Eventually.Deadline);
            VersionedContent stored = (await records[index].ReadAsync(default))!;
            (stored.Version, stored.Content.Span[0]).ShouldBe((written!, (byte)index));
        }
    }

    [SkippableFact]
    public async Task Of_the_rivals_in_one_batch_only_one_writes_and_only_one_leads()
    {
        LeaderElection[] rivals = Open([.. Enumerable.Repeat("job", 6)]);
        string? version = await WriteAsync(rivals[0].OpenRecord("notes"), 0, expected: null);

        string?[] written = await Task.WhenAll(rivals.Select(rival => WriteAsync(rival.OpenRecord("notes"), 1, version)));
        long[] tokens = await Task.WhenAll(rivals.Select(async rival =>
        {
            await using Leadership leadership = await rival.CampaignAsync();
            (await AskAsync("SELECT token FROM tenure_election")).ShouldBe(leadership.Token.Number);
            return leadership.Token.Number;
        })).WaitAsync(Eventually.Deadline);

        written.OfType<string>().ShouldHaveSingleItem();
        tokens.Order().ShouldBe([1, 2, 3, 4, 5, 6]);
    }

    private static Task<string?> WriteAsync(IVersionedObject record, int content, string? expected) =>
        record.TryWriteAsync(new[] { (byte)content }, expected, default);

    private LeaderElection[] Open(string[] names)
    {
        LeaderElection set = PostgresElection.Create(
            "shop",
            new() { ConnectionString = ConnectionString, AttemptTimeout = Eventually.Deadline },
            new() { LeaseDuration = 20 * Eventually.Deadline });
        LeaderElection[] jobs = [.. names.Select(name => set.OpenJob(name, isInBurst: true))];
        _candidates.AddRange([.. jobs, set]);
        return jobs;
    }
}
