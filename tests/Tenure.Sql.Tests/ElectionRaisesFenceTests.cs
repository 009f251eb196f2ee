using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>Whoever wins an election on PostgreSQL raises the fence in the same database, in the same transaction.</summary>
public sealed class ElectionRaisesFenceTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    private readonly string _election = $"election-{Guid.NewGuid():n}";

    [SkippableFact]
    public async Task The_fence_knows_the_token_when_the_leadership_begins()
    {
        SqlFence fence = new(_election);
        await using DbConnection connection = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        using LeaderElection election = await CandidateAsync("host 1/ü");

        await using Leadership leadership = await election.CampaignAsync();

        (await fence.GetStatusAsync(connection)).Highest.ShouldBe(leadership.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_open_transaction_of_the_former_leader_does_not_hold_up_the_next()
    {
        SqlFence fence = new(_election);
        await using DbConnection connection = await database.OpenAsync(), other = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        using LeaderElection former = await CandidateAsync("former"), next = await CandidateAsync("next");
        await using Leadership lost = await former.CampaignAsync();
        DbTransaction open = await fence.BeginTransactionAsync(connection, lost.Token);

        Task<Leadership> campaign = next.CampaignAsync().AsTask();
        await other.ExecuteAsync(
            "UPDATE tenure_election SET expires = clock_timestamp(), lease_id = NULL WHERE election = @_election",
            new { _election });
        await using Leadership leadership = await campaign.WaitAsync(Eventually.Deadline);

        (await fence.GetStatusAsync(other)).Highest.ShouldBe(leadership.Token);
        await Should.ThrowAsync<DbException>(open.CommitAsync());
    }

    /// <summary>The former leader writes as another user, whose sessions the candidate has no right to end.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_transaction_that_the_next_leader_may_not_end_is_waited_for()
    {
        SqlFence fence = new(_election);
        await using DbConnection connection = await database.OpenAsync(), other = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        using (LeaderElection former = await CandidateAsync("former"))
        await using (Leadership lost = await former.CampaignAsync())
            await fence.RaiseAsync(connection, lost.Token);
        DbTransaction open = await fence.BeginTransactionAsync(connection, (await fence.GetStatusAsync(connection)).Highest!);
        string role = $"candidate_{Guid.NewGuid():n}";
        await other.ExecuteAsync($"CREATE ROLE {role} LOGIN; GRANT SELECT, INSERT, UPDATE ON tenure_election, tenure_fence TO {role}");
        using LeaderElection next = await CandidateAsync("next", role: role);

        Task<Leadership> campaign = next.CampaignAsync().AsTask();
        await Eventually.IsTrueAsync(
            "the next leader waits for the transaction",
            async _ => campaign.IsCompleted || await IsWaitedForAsync(other, role));
        await open.CommitAsync();
        await using Leadership leadership = await campaign.WaitAsync(Eventually.Deadline);

        (await fence.GetStatusAsync(other)).Highest.ShouldBe(leadership.Token);
    }

    [SkippableFact]
    public async Task A_candidate_continues_above_the_fence_of_an_election_that_was_moved()
    {
        SqlFence fence = new(_election);
        await using DbConnection connection = await database.OpenAsync();
        await fence.ProvisionAsync(connection);
        await fence.RaiseAsync(connection, FencingToken.Create(_election, 4711, "elsewhere"));
        using LeaderElection refused = await CandidateAsync("a"), lifted = await CandidateAsync("b", tokensAbove: 4711);
        (await Should.ThrowAsync<LeaderElectionException>(async () => await refused.CampaignAsync())).Message.ShouldContain("tenure lift");

        await using Leadership leadership = await lifted.CampaignAsync();

        leadership.Token.Number.ShouldBe(4712);
        (await fence.GetStatusAsync(connection)).Highest.ShouldBe(leadership.Token);
    }

    [SkippableFact]
    public async Task Without_a_fence_that_accepts_the_token_nobody_leads()
    {
        await using DbConnection connection = await database.OpenAsync();
        await new SqlFence("some other election").ProvisionAsync(connection);
        using LeaderElection election = await CandidateAsync("a");

        (await Should.ThrowAsync<LeaderElectionException>(async () => await election.CampaignAsync()))
            .Message
            .ShouldContain($"tenure_fence has no fence for the election '{_election}' that accepts the token 1; "
                + "create one once with SqlFence.ProvisionAsync");

        await Eventually.IsTrueAsync(
            "the lease is released", async cancellationToken => await election.GetLeaderAsync(cancellationToken) is null);
    }

    [SkippableTheory]
    [InlineData("format = 2")]
    [InlineData("token = scope || '#7@former'")]
    [InlineData("number = -1")]
    [InlineData("token = scope || '#0@former'")]
    public async Task A_row_that_is_damaged_or_of_a_later_version_stays_as_it_is(string change)
    {
        await using DbConnection connection = await database.OpenAsync();
        await new SqlFence(_election).ProvisionAsync(connection);
        string before = await connection.QuerySingleAsync<string>(
            $"UPDATE tenure_fence SET {change} WHERE scope = @_election RETURNING tenure_fence::text", new { _election });
        using LeaderElection election = await CandidateAsync("a");

        (await Should.ThrowAsync<LeaderElectionException>(async () => await election.CampaignAsync())).Message
            .ShouldContain("SqlFence.GetStatusAsync");

        (await connection.QuerySingleAsync<string>(
            "SELECT tenure_fence::text FROM tenure_fence WHERE scope = @_election", new { _election })).ShouldBe(before);
    }

    [SkippableTheory]
    [InlineData("nowhere")]
    [InlineData("Nowhere")]
    public async Task A_table_of_fences_that_does_not_exist_is_named(string fences)
    {
        using LeaderElection election = await CandidateAsync("a", fences);

        (await Should.ThrowAsync<LeaderElectionException>(async () => await election.CampaignAsync()))
            .Message.ShouldContain("relation \"nowhere\" does not exist (42P01); create it once with SqlFence.ProvisionAsync");
    }

    private static Task<bool> IsWaitedForAsync(DbConnection connection, string role) => connection.ExecuteScalarAsync<bool>(
        "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE usename = @role AND wait_event_type = 'Lock')", new { role });

    private async Task<LeaderElection> CandidateAsync(
        string id,
        string fences = "tenure_fence",
        string role = "postgres",
        long tokensAbove = 0) => PostgresElection.Create(
        _election,
        new PostgresOptions { ConnectionString = $"{await database.ConnectionStringAsync()};Username={role}", FenceTable = fences },
        new LeaderElectionOptions { CandidateId = id, TokensAbove = tokensAbove });
}
