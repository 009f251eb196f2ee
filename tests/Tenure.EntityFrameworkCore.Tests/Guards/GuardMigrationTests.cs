using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Each migration of <see cref="Archive"/> also changes the seeded row, so it must pass the guard.</summary>
public abstract partial class GuardMigrationTests<TDatabase>(TDatabase database, SqlDialect dialect)
    : IClassFixture<TDatabase>
    where TDatabase : Database
{
    protected TDatabase Server => database;

    [SkippableFact]
    public async Task The_guard_follows_the_model_up_and_down()
    {
        await using Archive archive = await OpenAsync();

        foreach (int version in (int[])[1, 2, 3, 4, 5, 6, 5, 4, 3, 2, 1])
        {
            await archive.Database.MigrateAsync(Archive.Id(version));
            await ShouldBeAtAsync(archive, version);
        }
    }

    [SkippableTheory]
    [InlineData(MigrationsSqlGenerationOptions.Default)]
    [InlineData(MigrationsSqlGenerationOptions.Idempotent)]
    public async Task A_script_creates_the_guard_in_the_databases_own_client(MigrationsSqlGenerationOptions options)
    {
        await using Archive archive = await OpenAsync();
        bool isIdempotent = options == MigrationsSqlGenerationOptions.Idempotent;
        if (isIdempotent && database is SqliteDatabase or MySqlDatabase)
        {
            Should.Throw<NotSupportedException>(Script).Message.ShouldContain("idempotent");
            return;
        }

        for (int run = 0; run < (isIdempotent ? 2 : 1); run++) (await RunInClientAsync(Script())).ShouldSucceed();

        await ShouldBeAtAsync(archive, Archive.Extended);
        (await RunInClientAsync("DELETE FROM summary;")).ErrorText.ShouldContain("'archive'");

        string Script() => archive.GetService<IMigrator>().GenerateScript(null, Archive.Id(Archive.Extended), options);
    }

    [SkippableFact]
    public async Task An_operator_writes_as_the_manual_says()
    {
        await using Archive archive = await OpenAsync();
        await archive.Database.MigrateAsync(Archive.Id(Archive.Guarded));
        string script = new ManualPage("docs/fences/guards.md").Blocks("sql")[database switch
        {
            PostgresDatabase => 0,
            SqliteDatabase => 2,
            _ => 1,
        }];

        (await RunInClientAsync(script)).ShouldSucceed();

        (await archive.Database.SqlQueryRaw<string>("SELECT tenant FROM report").ToListAsync()).ShouldBeEmpty();
        (await RunInClientAsync($"{script} INSERT INTO report VALUES (2, '');")).ErrorText.ShouldContain("'archive'");
    }

    [SkippableFact]
    public async Task Each_way_to_write_passes_in_the_work_and_is_refused_in_a_request()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await using Shop admin = database.Open();

        foreach ((string way, Func<Shop, Task> write) in WaysToWrite.Everywhere)
        {
            await admin.Database.ExecuteSqlRawAsync(new SqlFence(leader.Election).GuardScript(dialect, "orders"));
            (await Should.ThrowAsync<Exception>(leader.InRequestAsync(write), way)).ToString().ShouldContain(leader.Election);
            await leader.InWorkAsync(write);
            await admin.Database.ExecuteSqlRawAsync(SqlFence.DropGuardScript(dialect, "orders"));
            await database.ResetAsync();
        }
    }

    private static async Task ShouldBeAtAsync(Archive archive, int version)
    {
        string table = Archive.TableIn(version), read = $"SELECT tenant FROM {table}", write = $"UPDATE {table} SET tenant = tenant";
        (await archive.Database.SqlQueryRaw<string>(read).ToListAsync()).ShouldBe([$"v{version}"]);
        if (version is Archive.Plain or Archive.Unguarded)
        {
            await archive.Database.ExecuteSqlRawAsync(write);
            return;
        }

        (await Should.ThrowAsync<DbException>(archive.Database.ExecuteSqlRawAsync(write), $"v{version}")).Message.ShouldContain(table);
        if (Providers.ForGuards(archive.Database.ProviderName).Guards.ListSpoiled is { } listSpoiled)
            (await archive.Database.GetDbConnection().ExecuteScalarAsync<string>(listSpoiled)).ShouldBeNull("a dump must load");
        await SqlFence.ForGroup("tenants").ExecuteAsync(
            archive.Database.GetDbConnection(),
            FencingToken.Create($"tenants/v{version}", 1, "a"),
            async (connection, transaction, cancellationToken) =>
            {
                await using DbCommand command = connection.CreateCommand();
                (command.CommandText, command.Transaction) = (write, transaction);
                await command.ExecuteNonQueryAsync(cancellationToken);
            });
    }

    private async Task<Archive> OpenAsync(int version = Archive.Plain)
    {
        await database.ResetAsync();
        Archive archive = new(options => database.Configure(options), version);
        string history =
            archive.GetService<ISqlGenerationHelper>().DelimitIdentifier(HistoryRepository.DefaultTableName);
        foreach (string table in (string[])["report", "summary", "ef_temp_report", "ef_temp_summary", history])
            await archive.Database.GetDbConnection().ExecuteAsync($"DROP TABLE IF EXISTS {table}");
        await archive.Database.MigrateAsync(Migration.InitialDatabase);
        return archive;
    }

    private async Task<CommandOutput> RunInClientAsync(string script)
    {
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder["script.sql"], script);
        await using Shop shop = database.Open();
        DbConnectionStringBuilder settings = new() { ConnectionString = shop.Database.GetConnectionString() };
        string client = dialect switch
        {
            SqlDialect.PostgreSql => $"psql -v ON_ERROR_STOP=1 -h 127.0.0.1 -p {settings["Port"]} -U postgres",
            SqlDialect.MySql => $"mariadb --no-defaults -h 127.0.0.1 -P {settings["Port"]} -u app -papp app",
            _ => $"{Installed.Program("sqlite3", "sqlite3")} -bail '{settings["Data Source"]}'",
        };
        return await Command.RunAsync("sh", ["-c", $"{client} < script.sql"], workingDirectory: folder.FullName);
    }
}

public sealed class PostgresGuardMigrationTests(PostgresDatabase database)
    : GuardMigrationTests<PostgresDatabase>(database, SqlDialect.PostgreSql)
{
    [SkippableFact]
    public async Task A_tick_may_change_its_schema_and_no_local_choice_reaches_the_session()
    {
        await using Leader leader = await Leader.StartAsync(Server);
        await leader.InWorkAsync(async shop =>
        {
            DatabaseFacade work = shop.Database;
            await work.OpenConnectionAsync();
            await shop.ClaimAndCommitAsync(Day(1), () => work.ExecuteSqlRawAsync("SET LOCAL search_path = a"));
            await using (await work.BeginTransactionAsync())
            {
                await work.ExecuteSqlRawAsync("SET LOCAL search_path = b, public");
                (await work.ClaimOnceAsync(Day(2))).ShouldBeTrue();
                await work.ExecuteSqlRawAsync("SET LOCAL search_path = c");
                await work.CommitTransactionAsync();
            }

            string? path = await work.GetDbConnection().ExecuteScalarAsync<string>("SHOW search_path");
            path.ShouldBe("\"$user\", public");
            (await shop.ClaimAndCommitAsync(Day(2), () => Task.CompletedTask)).ShouldBeFalse();
        });

        Tick Day(int day) => new(leader.Election, DateTimeOffset.UnixEpoch.AddDays(day));
    }
}

public sealed class SqliteGuardMigrationTests(SqliteDatabase database)
    : GuardMigrationTests<SqliteDatabase>(database, SqlDialect.Sqlite);

public sealed class MariaDbGuardMigrationTests(MariaDatabase database)
    : GuardMigrationTests<MariaDatabase>(database, SqlDialect.MySql)
{
    [SkippableTheory]
    [InlineData("MyISAM")]
    [InlineData("Aria")]
    [InlineData("MEMORY")]
    public async Task A_host_does_not_start_if_a_guarded_table_cannot_roll_back(string engine) =>
        (await FailToStartAfterAsync($"ALTER TABLE diary ENGINE = {engine}")).ShouldContain("cannot roll back");

    [SkippableTheory]
    [InlineData("TRUNCATE orders")]
    [InlineData("DO 0; /* it's new */ create table staging (id int)")]
    public async Task A_statement_that_would_commit_a_part_of_a_tick_is_refused(string statement)
    {
        await using Leader leader = await Leader.StartAsync(Server);
        Tick tick = new(leader.Election, DateTimeOffset.UnixEpoch);

        await Should.ThrowAsync<FenceException>(RunAsync(statement));
        await RunAsync("CREATE TEMPORARY TABLE t SELECT '; DROP' AS a, TRUNCATE(1.5, 0) AS b; DROP TEMPORARY TABLE t");

        (await Server.ReadAsync()).ShouldBe(["seed", "tick"]);

        Task RunAsync(string sql) => leader.InWorkAsync(shop => shop.ClaimAndCommitAsync(tick, async () =>
        {
            await shop.AddOrderAsync("tick");
            await shop.Database.ExecuteSqlRawAsync(sql);
        }));
    }
}

[Trait("Category", "Long")]
public sealed class MySqlGuardMigrationTests(MySqlDatabase database)
    : GuardMigrationTests<MySqlDatabase>(database, SqlDialect.MySql);
