using System.Data.Common;
using Dapper;
using Microsoft.Extensions.Logging;
using MySqlConnector;

namespace Tenure.Sql.Tests;

/// <summary>Elections with the settings of servers and drivers that MySQL's users have.</summary>
public abstract class MySqlTableContract(DatabaseOnServer database) : TableTests(database)
{
    private readonly DatabaseOnServer _database = database;

    [SkippableTheory]
    [InlineData(";Use Affected Rows=true")]
    [InlineData(";Guid Format=Char32;Pooling=false")]
    public async Task Settings_of_the_driver_change_nothing(string settings) =>
        await ShouldTakeTurnsAsync(await CandidateAsync(settings: settings), await CandidateAsync(settings: settings));

    [SkippableFact]
    public async Task Oracles_driver_holds_an_election_and_reports_a_wrong_password()
    {
        await ShouldTakeTurnsAsync(await OracleCandidateAsync(), await OracleCandidateAsync());
        await ShouldRefuseAsync(await OracleCandidateAsync(";Password=wrong"), "Access denied");
    }

    [SkippableTheory]
    [InlineData("NO_BACKSLASH_ESCAPES")]
    [InlineData("ANSI,TRADITIONAL")]
    public Task Both_drivers_store_each_byte_unchanged_in_any_sql_mode(string mode) => WithAsync(
        $"sql_mode = '{mode}'",
        "sql_mode = DEFAULT",
        async () =>
        {
            byte[] content = [.. Enumerable.Range(0, 256).Select(each => (byte)each)];
            LeaderElection[] candidates =
                [await CandidateAsync(settings: ";Pooling=false"), await OracleCandidateAsync(";Pooling=false")];
            foreach (LeaderElection candidate in candidates)
            {
                IVersionedObject record = candidate.OpenRecord($"{Guid.NewGuid():n}");
                string? version = null;
                for (int write = 0; write < 2; write++)
                {
                    version = await record.TryWriteAsync(content, version, CancellationToken.None);
                    version.ShouldNotBeNull();
                    (await record.ReadAsync(CancellationToken.None))!.Content.ToArray().ShouldBe(content);
                }
            }
        });

    [SkippableFact]
    public Task Without_autocommit_each_write_is_committed_and_each_read_is_fresh() => WithAsync(
        "autocommit = 0, GLOBAL completion_type = 'CHAIN'",
        "autocommit = 1, GLOBAL completion_type = 'NO_CHAIN'",
        async () => await ShouldTakeTurnsAsync(await CandidateAsync(), await CandidateAsync()));

    [SkippableFact]
    public Task Candidates_take_turns_although_a_plain_commit_would_end_the_session() => WithAsync(
        "completion_type = 'RELEASE'",
        "completion_type = 'NO_CHAIN'",
        async () => await ShouldTakeTurnsAsync(await CandidateAsync(), await CandidateAsync()));

    [SkippableTheory]
    [InlineData(";Password=wrong", "Access denied")]
    [InlineData(";Database=", "No database selected")]
    [InlineData(";Database=absent", "absent")]
    public async Task An_error_that_no_retry_can_fix_ends_the_campaign(string settings, string text) =>
        await ShouldRefuseAsync(await CandidateAsync(settings: settings), text);

    [SkippableFact]
    public async Task A_table_without_transactions_is_refused()
    {
        await ExecuteAsync(StatementOfTheManual().Replace("InnoDB", "MyISAM"));

        await ShouldRefuseAsync(await CandidateAsync(), $"Run ALTER TABLE {Table} ENGINE = InnoDB");
        await ShouldRefuseAsync(await CandidateAsync(sql => sql.Table = $"app.{Table}"), "uses the engine MyISAM");
        await ExecuteAsync($"ALTER TABLE {Table} ENGINE = InnoDB");
        await (await CampaignAsync(await CandidateAsync())).DisposeAsync();
    }

    [SkippableFact]
    public Task A_server_that_does_not_flush_each_commit_is_named() =>
        WarnsAsync("innodb_flush_log_at_trx_commit is 2");

    [SkippableFact]
    public async Task Not_even_an_administrator_leads_on_a_read_only_server_and_the_pool_connects_again()
    {
        MySqlServer server = await _database.MySqlServerAsync();
        await using MySqlDataSource source = new(server.AdminConnectionString);
        LeaderElection candidate = Candidate(source);
        long before = await SessionAsync(source);

        await WithAsync("read_only = 1", "read_only = 0", async () =>
        {
            var error = await Should.ThrowAsync<LeaderElectionException>(candidate.TryCampaignAsync().AsTask());
            error.IsTransient.ShouldBeTrue();
            error.Message.ShouldContain("read-only");
        });

        await (await CampaignAsync(candidate)).DisposeAsync();
        await UntilAsync("the first session has ended", async () => !await ExistsAsync(before));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_renews_while_the_application_exhausts_the_pool_and_returns_its_connection_at_the_end()
    {
        await using MySqlDataSource source = new(await _database.ConnectionStringAsync() + ";Maximum Pool Size=2");
        LeaderElection candidate = Candidate(source);
        await using Leadership leadership = await CampaignAsync(candidate);

        await using DbConnection first = await source.OpenConnectionAsync();
        await using DbConnection second = source.CreateConnection();
        Task opened = second.OpenAsync();
        await RenewedAsync(leadership);
        await RenewedAsync(leadership);

        opened.IsCompleted.ShouldBeFalse();
        candidate.Dispose();
        await opened.WaitAsync(Deadline);
    }

    [SkippableFact]
    public async Task An_observer_does_not_notice_that_the_server_closed_its_idle_connection()
    {
        await using MySqlDataSource source = new(await _database.ConnectionStringAsync());
        long session = await SessionAsync(source);
        IVersionedObject record = Candidate(source).OpenRecord("key");
        await record.ReadAsync(CancellationToken.None);

        await ExecuteAsync($"KILL {session}");

        (await record.ReadAsync(CancellationToken.None)).ShouldBeNull();
    }

    protected async Task WarnsAsync(string text)
    {
        using LineLog log = new(LogLevel.Warning);
        await using Leadership leadership = await CampaignAsync(await CandidateAsync(log: log));
        await log.WaitForAsync("StoreUnsafe", text);
    }

    private async Task<LeaderElection> OracleCandidateAsync(string settings = "")
    {
        string text = (await _database.ConnectionStringAsync())
            .Replace("SSL Mode=None", "SSL Mode=Disabled")
            .Replace("Allow Public Key Retrieval", "AllowPublicKeyRetrieval");
        return Candidate(MySql.Data.MySqlClient.MySqlClientFactory.Instance.CreateDataSource(text + settings));
    }

    /// <summary>Runs a test while the server has another global setting.</summary>
    protected async Task WithAsync(string setting, string usual, Func<Task> test)
    {
        await using MySqlConnection admin = new((await _database.MySqlServerAsync()).AdminConnectionString);
        await admin.ExecuteAsync($"SET GLOBAL {setting}");
        try
        {
            await test();
        }
        finally
        {
            await admin.ExecuteAsync($"SET GLOBAL {usual}");
        }
    }

    private static async Task ShouldTakeTurnsAsync(LeaderElection a, LeaderElection b)
    {
        Leadership first = await CampaignAsync(a);
        (await b.TryCampaignAsync()).ShouldBeNull();
        await first.DisposeAsync();
        await using Leadership second = await CampaignAsync(b);
        (await a.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(second.Token.Number);
    }

    /// <summary>Returns the session that the pool gives out next.</summary>
    private static async Task<long> SessionAsync(MySqlDataSource source)
    {
        await using MySqlConnection connection = await source.OpenConnectionAsync();
        return connection.ServerThread;
    }

    private async Task<bool> ExistsAsync(long session)
    {
        await using MySqlConnection admin = new((await _database.MySqlServerAsync()).AdminConnectionString);
        return await admin.ExecuteScalarAsync<bool>(
            "SELECT count(*) FROM information_schema.processlist WHERE id = @session", new { session });
    }
}

[Collection(nameof(MariaDatabase))]
public sealed class MariaDbTableTests(MariaDatabase database) : MySqlTableContract(database)
{
    private readonly MariaDatabase _database = database;

    /// <summary>By default, the binary log is off and <c>sync_binlog</c> is 0. Only the tests' own setting is at fault.</summary>
    [SkippableFact]
    public async Task The_elections_of_a_host_warn_once_and_not_of_a_binary_log_that_is_off()
    {
        using LineLog log = new(LogLevel.Debug), ofOtherHost = new(LogLevel.Debug);

        foreach (LineLog each in (LineLog[])[log, log, log, ofOtherHost])
            await (await CampaignAsync(await CandidateAsync(log: each))).DisposeAsync();

        await Eventually.IsTrueAsync("all have checked", () => Findings(log).Length >= 3 && Findings(ofOtherHost).Length > 0);
        Findings(log).Select(line => line.Level).Order().ShouldBe([LogLevel.Debug, LogLevel.Debug, LogLevel.Warning]);
        Findings(log).ShouldAllBe(line => line.Text.Contains("innodb_flush_log_at_trx_commit is 2"));
        Findings(ofOtherHost).ShouldHaveSingleItem().Level.ShouldBe(LogLevel.Warning);

        static LineLog.Line[] Findings(LineLog log) => [.. log.Lines.Where(line => line.Event.Name == "StoreUnsafe")];
    }

    /// <summary>The server has the setting of a Galera node, but no cluster.</summary>
    [SkippableFact]
    public async Task A_node_of_Galera_is_refused()
    {
        MySqlServer server = await _database.MySqlServerAsync();
        await server.KillAsync();
        await server.ServeAsync(["--wsrep-on=ON", "--binlog-format=ROW"]);
        try
        {
            await ShouldRefuseAsync(await CandidateAsync(), "wsrep_on is ON");
        }
        finally
        {
            await _database.RestartAsync();
        }
    }
}

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "All")]
public sealed class MySqlTableTests(MySqlDatabase database) : MySqlTableContract(database)
{
    [SkippableFact]
    public Task A_binary_log_that_is_not_flushed_is_named() =>
        WithAsync("sync_binlog = 0", "sync_binlog = 1", () => WarnsAsync("sync_binlog is 0"));
}
