using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

// Migrations that fail half way, or that destroy a guard.
public abstract partial class GuardMigrationTests<TDatabase>
{
    private const string Failure = "DELETE FROM no_such_table;";

    private const string Swap = """
        CREATE TABLE summary AS SELECT * FROM report; DROP TABLE report; ALTER TABLE summary RENAME TO report;
        """;

    [SkippableTheory]
    [InlineData(Archive.Extended, Archive.Shared, false)]
    [InlineData(Archive.Extended, Archive.Shared, true)]
    [InlineData(Archive.Guarded, Archive.Unguarded, false)]
    [InlineData(Archive.Guarded, Archive.Rebuilt, false)]
    [InlineData(Archive.Guarded, Archive.Rebuilt, true)]
    [InlineData(Archive.Guarded, Archive.Renamed, false)]
    [InlineData(Archive.Renamed, Archive.Rebuilt, true)]
    public async Task A_migration_that_fails_after_a_commit_leaves_the_table_guarded(int from, int to, bool isScript)
    {
        await using Archive archive = await CreateAsync(from);

        string error = await TryApplyAsync(archive, [.. archive.Diff(from, to), Sql(Failure, true)], to, isScript);

        error.ShouldContain("no_such_table");
        await ShouldBeGuardedAsync(archive, Archive.TableIn(to));
    }

    [SkippableTheory]
    [InlineData(Archive.Extended, Archive.Shared)]
    [InlineData(Archive.Guarded, Archive.Renamed)]
    [InlineData(Archive.Rebuilt, Archive.Unguarded)]
    public async Task A_migration_of_several_transactions_ends_with_the_guards_of_its_model(int from, int to)
    {
        await using Archive archive = await CreateAsync(from);

        (await TryApplyAsync(archive, [.. archive.Diff(from, to), Sql("SELECT 1;", true)], to)).ShouldBeEmpty();

        await ShouldBeAtAsync(archive, to);
    }

    [SkippableTheory]
    [InlineData(Archive.Guarded, false)]
    [InlineData(Archive.Guarded, true)]
    [InlineData(0, false)]
    public async Task Raw_SQL_that_destroys_a_guard_leaves_it_in_place(int model, bool isScript)
    {
        await using Archive archive = await CreateAsync(Archive.Guarded);

        foreach (string sql in (string[])[Swap, SqlFence.DropGuardScript(dialect, "report")])
        {
            (await TryApplyAsync(archive, [Sql(sql)], model, isScript)).ShouldBeEmpty();
            await ShouldBeAtAsync(archive, Archive.Guarded);
        }
    }

    [SkippableFact]
    public async Task Raw_SQL_that_destroys_a_guard_and_then_fails_leaves_it_in_place()
    {
        await using Archive archive = await CreateAsync(Archive.Guarded);
        MigrationOperation[][] migrations =
        [
            [Sql(Swap), Sql(Failure, true)], [Sql(Swap, true), Sql(Failure)],
            [Sql(Swap + Failure)], [Sql(Swap + Failure, true)],
            [Sql(Swap), Sql("COMMIT; BEGIN;"), Sql("DELETE FROM report"), Sql(Failure)], [Sql($"{Swap} COMMIT; BEGIN;"), Sql(Failure)],
        ];

        foreach (MigrationOperation[] operations in migrations)
        {
            (await TryApplyAsync(archive, operations, Archive.Guarded)).ShouldContain("no_such_table");
            await ShouldBeGuardedAsync(archive, "report");
        }
    }

    [SkippableFact]
    public async Task A_migration_without_a_model_creates_no_guard_before_its_time()
    {
        await using Archive archive = await OpenAsync(Archive.Guarded);
        await archive.Database.MigrateAsync(Archive.Id(Archive.Plain));

        (await TryApplyAsync(archive, [Sql(Swap)], model: 0)).ShouldBeEmpty();

        await ShouldBeAtAsync(archive, Archive.Plain);
    }

    private static SqlOperation Sql(string sql, bool suppressTransaction = false) =>
        new() { Sql = sql, SuppressTransaction = suppressTransaction };

    /// <summary>Writes without a token, and with that of another partition.</summary>
    private static async Task ShouldBeGuardedAsync(Archive archive, string table)
    {
        DbConnection connection = archive.Database.GetDbConnection();
        string write = $"DELETE FROM {table}";
        (await Should.ThrowAsync<DbException>(connection.ExecuteAsync(write))).Message.ShouldContain("'archive'");
        Task foreign = SqlFence.ForGroup("tenants").ExecuteAsync(
            connection,
            FencingToken.Create("tenants/other", 1, "a"),
            (_, transaction, _) => connection.ExecuteAsync(write, transaction: transaction));
        (await Should.ThrowAsync<DbException>(foreign)).Message.ShouldContain("'tenants");
    }

    /// <summary>The connection stays open, so that a test also notices a bypass that has not ended.</summary>
    private async Task<Archive> CreateAsync(int version)
    {
        Archive archive = await OpenAsync(version);
        await archive.Database.OpenConnectionAsync();
        (await TryApplyAsync(archive, archive.Diff(0, version), version)).ShouldBeEmpty();
        return archive;
    }

    /// <summary>Returns the error, or an empty text.</summary>
    private async Task<string> TryApplyAsync(
        Archive archive, IReadOnlyList<MigrationOperation> operations, int model, bool isScript = false)
    {
        IReadOnlyList<MigrationCommand> commands = archive.GetService<IMigrationsSqlGenerator>()
            .Generate(operations, archive.ModelOf(model), isScript ? MigrationsSqlGenerationOptions.Script : default);
        if (!isScript)
        {
            Task migration = archive.GetService<IMigrationCommandExecutor>()
                .ExecuteNonQueryAsync(commands, archive.GetService<IRelationalConnection>());
            return $"{await Record.ExceptionAsync(() => migration)}";
        }

        IEnumerable<string> texts = commands.Select(command =>
            command.TransactionSuppressed ? $"COMMIT;\n{command.CommandText}\nBEGIN;" : command.CommandText);
        CommandOutput client = await RunInClientAsync(string.Join('\n', ["BEGIN;", .. texts, "COMMIT;"]));
        return client.ExitCode == 0 ? "" : client.ErrorText;
    }
}
