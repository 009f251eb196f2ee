using System.Data.Common;
using Npgsql;

namespace Tenure.Benchmarks;

/// <summary>
/// Compares fenced writes with plain ones on PostgreSQL: a prepared statement, a statement that the driver parses each
/// time, and a transaction with one statement. All take turns on one connection, and each changes one row of the same
/// table.
/// </summary>
internal static class FencedSql
{
    private const int Rows = 1000;
    private const string Update = "UPDATE tenure_benchmark SET value = value + 1 WHERE id = @id";

    public static async Task<int> RunAsync(string connectionString, int rounds)
    {
        await using NpgsqlConnection connection = new(connectionString);
        await connection.OpenAsync();
        string scope = $"benchmark-{Environment.ProcessId}";
        SqlFence fence = new(scope);
        FencingToken token = FencingToken.Create(scope, 1, "benchmark");
        await fence.ProvisionAsync(connection);
        await fence.RaiseAsync(connection, token);
        await ExecuteAsync(connection, "DROP TABLE IF EXISTS tenure_benchmark; "
            + $"CREATE TABLE tenure_benchmark AS SELECT id, 0 AS value FROM generate_series(1, {Rows}) AS id; "
            + "ALTER TABLE tenure_benchmark ADD PRIMARY KEY (id)");

        await using NpgsqlCommand plain = await PrepareAsync(connection, Update);
        await using NpgsqlCommand fenced = await PrepareAsync(connection, $"{Update} AND {fence.Condition(connection, token)}");
        (string Name, Func<Task> Write)[] kinds =
        [
            ("plain, prepared", () => ExecuteAsync(plain)),
            ("condition, prepared", () => ExecuteAsync(fenced)),
            ("plain statement", () => ExecuteAsync(connection, Update)),
            ("with the condition", () => ExecuteAsync(connection, $"{Update} AND {fence.Condition(connection, token)}")),
            ("plain transaction", async () => await CommitAsync(connection, await connection.BeginTransactionAsync())),
            ("fenced transaction", async () => await CommitAsync(connection, await fence.BeginTransactionAsync(connection, token))),
            ("plain transaction", async () => await CommitAsync(connection, await connection.BeginTransactionAsync())),
            ("fence.ExecuteAsync", () =>
                fence.ExecuteAsync(connection, token, (_, transaction, _) => ExecuteAsync(connection, Update, transaction))),
            ("plain transaction", async () => await CommitAsync(connection, await connection.BeginTransactionAsync())),
            ("with SELECT 1", async () => await CommitAsync(connection, await BeginWithRoundTripAsync(connection))),
        ];
        await WritePairs.CompareAsync(rounds, kinds);
        await ExecuteAsync(connection, "DROP TABLE tenure_benchmark");
        return 0;
    }

    private static async Task<NpgsqlCommand> PrepareAsync(NpgsqlConnection connection, string statement)
    {
        NpgsqlCommand command = new(statement, connection);
        command.Parameters.Add(new NpgsqlParameter<int>("id", 0));
        await command.PrepareAsync();
        return command;
    }

    private static Task<int> ExecuteAsync(NpgsqlCommand prepared)
    {
        ((NpgsqlParameter<int>)prepared.Parameters[0]).TypedValue = Random.Shared.Next(1, Rows + 1);
        return prepared.ExecuteNonQueryAsync();
    }

    /// <summary>Begins a transaction, and sends the cheapest statement. No check of a token can cost less.</summary>
    private static async Task<DbTransaction> BeginWithRoundTripAsync(NpgsqlConnection connection)
    {
        DbTransaction transaction = await connection.BeginTransactionAsync();
        await using NpgsqlCommand command = new("SELECT 1", connection);
        await command.ExecuteScalarAsync();
        return transaction;
    }

    private static async Task CommitAsync(DbConnection connection, DbTransaction begun)
    {
        await using DbTransaction transaction = begun;
        await ExecuteAsync(connection, Update, transaction);
        await transaction.CommitAsync();
    }

    private static async Task ExecuteAsync(DbConnection connection, string statement, DbTransaction? transaction = null)
    {
        await using DbCommand command = connection.CreateCommand();
        command.CommandText = statement;
        command.Transaction = transaction;
        DbParameter id = command.CreateParameter();
        (id.ParameterName, id.Value) = ("@id", Random.Shared.Next(1, Rows + 1));
        command.Parameters.Add(id);
        await command.ExecuteNonQueryAsync();
    }
}
