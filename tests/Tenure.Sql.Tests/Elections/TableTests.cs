using System.Data.Common;
using System.Transactions;
using Dapper;
using Microsoft.Extensions.Logging;
using Tenure.Contract;

namespace Tenure.Sql.Tests;

/// <summary>What elections do with their table, in every database. Each test has a table of its own.</summary>
public abstract class TableTests(Database database) : ElectionTestBase
{
    private readonly List<IDisposable> _created = [];

    protected string Table { get; } = $"t{Guid.NewGuid():n}";

    public override Task DisposeAsync()
    {
        foreach (IDisposable each in _created) each.Dispose();
        return base.DisposeAsync();
    }

    [SkippableFact]
    public async Task Replicas_that_start_together_create_the_table_and_one_of_them_leads()
    {
        List<LeaderElection> replicas = [];
        for (int replica = 0; replica < 8; replica++) replicas.Add(await CandidateAsync());

        Leadership?[] tries = await Task.WhenAll(replicas.Select(each => each.TryCampaignAsync().AsTask()));

        await tries.OfType<Leadership>().ShouldHaveSingleItem().DisposeAsync();
    }

    [SkippableFact]
    public async Task An_observer_creates_no_table()
    {
        (await (await CandidateAsync()).GetLeaderAsync()).ShouldBeNull();

        await Should.ThrowAsync<DbException>(ExecuteAsync($"SELECT * FROM {Table}"));
    }

    [SkippableFact]
    public async Task Without_CreateTable_a_missing_table_is_named_and_the_statement_of_the_manual_creates_it()
    {
        LeaderElection candidate = await CandidateAsync(sql => sql.CreateTable = false);
        await ShouldRefuseAsync(candidate, $"{Table} does not exist, and CreateTable is false");

        await ExecuteAsync(StatementOfTheManual());

        await using Leadership leadership = await CampaignAsync(candidate);
        byte[] content = new byte[128 * 1024];
        IVersionedObject record = candidate.OpenRecord("large");
        await record.TryWriteAsync(content, expected: null, CancellationToken.None);
        (await record.ReadAsync(CancellationToken.None))!.Content.Length.ShouldBe(content.Length);
    }

    [SkippableFact]
    public async Task A_table_with_other_columns_is_refused()
    {
        await ExecuteAsync($"CREATE TABLE {Table} (id int PRIMARY KEY, price int)");

        await ShouldRefuseAsync(await CandidateAsync(), "version");
    }

    [SkippableFact]
    public async Task A_damaged_row_is_refused_and_stays_unchanged()
    {
        await (await CampaignAsync(await CandidateAsync())).DisposeAsync();
        await ExecuteAsync(
            $"UPDATE {Table} SET version = 'edited', content = @content", new { content = "{"u8.ToArray() });

        await ShouldRefuseAsync(await CandidateAsync(), "leaves it unchanged");

        (await ExecuteAsync($"DELETE FROM {Table} WHERE version = 'edited'")).ShouldBe(1);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_whose_table_is_dropped_steps_down_and_leaves_the_creation_to_a_new_candidate()
    {
        LeaderElection candidate = await CandidateAsync(lease: Lease * 2);
        await using Leadership first = await CampaignAsync(candidate);

        await ExecuteAsync($"DROP TABLE {Table}");

        await LostAsync(first);
        (await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask())).Message.ShouldContain("waits for its");
        await using Leadership second = await CampaignAsync(await CandidateAsync());
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    /// <summary>A dump creates the table, and fills it a moment later.</summary>
    [SkippableFact]
    public async Task A_row_does_not_count_as_missing_when_its_table_has_just_returned()
    {
        await (await CampaignAsync(await CandidateAsync())).DisposeAsync();
        LeaderElection observer = await CandidateAsync();
        await observer.GetLeaderAsync();
        await ExecuteAsync($"DROP TABLE {Table}");
        await Should.ThrowAsync<LeaderElectionException>(observer.GetLeaderAsync().AsTask());

        await ExecuteAsync(SqlProviders.Of(database.Dialect).Records(Table).Create);

        await Should.ThrowAsync<LeaderElectionException>(observer.GetLeaderAsync().AsTask());
        await Eventually.IsTrueAsync("the wait ends", async token =>
        {
            Task read = observer.GetLeaderAsync(token).AsTask();
            await read.SuppressThrowing();
            return read.IsCompletedSuccessfully;
        });
    }

    [SkippableFact]
    public async Task The_rollback_of_an_ambient_transaction_undoes_no_write()
    {
        DbDataSource source = Database.Source(database.Dialect, await database.ConnectionStringAsync());
        _created.Add(source);
        SqlElectionOptions sql = new() { Table = Table, Dialect = database.Dialect };
        IVersionedObject record = sql.Opener(ReservedConnection.Of(source), null)("record");
        string? first = await record.TryWriteAsync("1"u8.ToArray(), expected: null, CancellationToken.None), second;

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            second = await record.TryWriteAsync("2"u8.ToArray(), first, CancellationToken.None);

        (await record.ReadAsync(CancellationToken.None))!.Version.ShouldBe(second);
    }

    protected static async Task ShouldRefuseAsync(LeaderElection candidate, string text)
    {
        LeaderElectionException error = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));
        error.IsTransient.ShouldBeFalse();
        error.Message.ShouldContain(text);
        error.Message.ShouldNotContain("\n");
    }

    protected string StatementOfTheManual()
    {
        int block = database.Dialect switch
        {
            SqlDialect.MySql => 0,
            SqlDialect.Sqlite => 1,
            _ => 2,
        };
        return new ManualPage("docs/reference/tables.md").Blocks("sql", "Create only the table of elections")[block]
            .Replace("tenure_record", Table);
    }

    /// <param name="settings">Is appended to the connection string.</param>
    protected async Task<LeaderElection> CandidateAsync(
        Action<SqlElectionOptions>? configure = null,
        string settings = "",
        TimeSpan? lease = null,
        ILoggerFactory? log = null)
    {
        DbDataSource source = Database.Source(database.Dialect, await database.ConnectionStringAsync() + settings);
        LeaderElection candidate = Candidate(source, configure, lease, log);
        _created.Add(source);
        return candidate;
    }

    protected LeaderElection Candidate(
        DbDataSource source,
        Action<SqlElectionOptions>? configure = null,
        TimeSpan? lease = null,
        ILoggerFactory? log = null)
    {
        SqlElectionOptions sql =
            DirectCoordinator.Options(database.Dialect == SqlDialect.SqlServer ? database.Dialect : null);
        (sql.Table, sql.AttemptTimeout) = (Table, Deadline);
        configure?.Invoke(sql);

        // A try gives up only when it has seen the leader renew.
        LeaderElectionOptions options = new() { LeaseDuration = lease ?? Deadline, RenewInterval = Lease / 2 };
        LeaderElection candidate = SqlElection.Create(Election, source, sql, options, loggerFactory: log);
        _created.Add(candidate);
        return candidate;
    }

    protected async Task<int> ExecuteAsync(string statement, object? parameters = null)
    {
        await using DbConnection connection = await database.OpenAsync();
        return await connection.ExecuteAsync(statement, parameters);
    }
}
