using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum Mishap { None, DuplicateRows, SqlFails, SqlFailsOutsideTransaction, LostConnection }

/// <summary>A migration of a guarded table in the job's database, before the host starts.</summary>
/// <param name="From">The table before.</param>
/// <param name="To">The table after a success.</param>
/// <param name="Mishap">What may make the migration fail.</param>
/// <param name="Position">Chooses the operation or the round trip that fails.</param>
/// <param name="SwapsTable">Whether raw SQL ends the migration by replacing the table with a copy, which has no guard.</param>
internal sealed record Deployment(Shape From, Shape To, Mishap Mishap, int Position, bool SwapsTable)
{
    /// <summary>About as many as EF Core needs to read its history.</summary>
    private const int FirstRoundTrips = 5;

    public async Task RunAsync(JobTrial trial)
    {
        await using DbConnection connection = await trial.Lane.Direct[Place.Main].Source.OpenConnectionAsync();
        Exception? error = await MigrateAsync(trial.Lane, connection);
        trial.Note($"migration: {error?.Message ?? "succeeded"}");
        if (error is not null && Mishap == Mishap.None) trial.Report("migration", $"{error}");

        string table = await SucceedsAsync(connection, $"SELECT 1 FROM {To.Table}") ? To.Table : From.Table;
        string update = $"UPDATE {table} SET tenant = tenant WHERE id = 1";
        await CheckAsync(update, writer: null, _ => false);
        await CheckAsync($"DELETE FROM {table} WHERE id = 2", writer: null, _ => false);
        await CheckAsync($"INSERT INTO {table} (id, tenant) VALUES (3, 'd')", writer: null, to => to.AllowsInserts);
        await CheckAsync(update, Depot.Election, _ => true);
        await CheckAsync(update, Depot.OtherElection, to => to.Writers == GuardWriters.TwoLeaders);
        await CheckAsync(update, $"{Lane.Group}/a", to => to.Writers == GuardWriters.LeaderAndGroup);
        if (error is null || !JobLimits.MayLeavePartitionsUnchecked(trial.Job))
            await CheckAsync(update, $"{Lane.Group}/b", _ => false);

        // After a failure, the guard may be that of either model.
        async Task CheckAsync(string sql, string? writer, Func<Shape, bool> allows)
        {
            // On MariaDB and SQLite, a session keeps its tokens until it is closed.
            await using DbConnection session = trial.Lane.Direct[Place.Main].Source.CreateConnection();
            Exception? refusal = await Record.ExceptionAsync(() => WriteAsync(session, sql, writer));
            bool lands = refusal is null;
            if (lands == allows(To) || (error is not null && lands == allows(From))) return;
            trial.Report("guard", $"{sql}, with the token of {writer ?? "nobody"}: {refusal?.Message ?? "lands"}");
        }
    }

    private static Task WriteAsync(DbConnection connection, string sql, string? writer)
    {
        if (writer is null) return connection.ExecuteAsync(sql);
        SqlFence fence = writer.Contains('/') ? SqlFence.ForGroup(Lane.Group) : new SqlFence(writer);
        return fence.ExecuteAsync(connection, FencingToken.Create(writer, 1, "a"), (_, transaction, _) =>
            connection.ExecuteAsync(sql, transaction: transaction));
    }

    private static async Task<bool> SucceedsAsync(DbConnection connection, string sql) =>
        await Record.ExceptionAsync(() => connection.ExecuteAsync(sql)) is null;

    private async Task<Exception?> MigrateAsync(Lane lane, DbConnection connection)
    {
        string target = lane.Relayed[Place.Main].ConnectionString;
        await using Depot depot = new(options => lane.Server.Configure(options, target, retries: false), this, To);
        string history = depot.GetService<ISqlGenerationHelper>().DelimitIdentifier("__EFMigrationsHistory");
        string[] leftovers = ["parcels", "packets", "ef_temp_parcels", "ef_temp_packets", history];
        await connection.ExecuteAsync(string.Concat(leftovers.Select(table => $"DROP TABLE IF EXISTS {table};")));
        await depot.Database.MigrateAsync(Depot.FirstMigration);

        if (Mishap == Mishap.LostConnection)
            lane.Relay?.Plan(FirstRoundTrips + Position, async _ => Delivery.LoseRequest);
        Exception? error = await Record.ExceptionAsync(() => depot.Database.MigrateAsync());
        lane.Relay?.CancelPlans();
        return error;
    }
}
