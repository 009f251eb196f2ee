using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>A logical subscriber has the publisher's schema, so it has the fence and the guards too.</summary>
public sealed class PostgresSubscriberTests
{
    [SkippableFact]
    public async Task A_subscriber_copies_and_truncates_a_guarded_table_and_nobody_else_writes_there()
    {
        await using PostgresServer publisher = await PostgresServer.StartAsync(new() { ["wal_level"] = "logical" });
        await using PostgresServer subscriber = await PostgresServer.StartAsync(new() { ["wal_retrieve_retry_interval"] = "100ms" });
        SqlFence fence = new("report");
        FencingToken token = FencingToken.Create("report", 1, "a");
        await using DbConnection source = await CreateSchemaAsync(publisher, fence), copy = await CreateSchemaAsync(subscriber, fence);
        await source.ExecuteAsync("CREATE PUBLICATION everything FOR ALL TABLES");
        await copy.ExecuteAsync("DELETE FROM tenure_fence");
        await WriteAsync("INSERT INTO report VALUES (1)");

        await copy.ExecuteAsync(
            $"CREATE SUBSCRIPTION copy CONNECTION 'host=127.0.0.1 port={publisher.Port} user=postgres' PUBLICATION everything");
        await Eventually.IsTrueAsync("the row is copied", async _ => await CountAsync() == 1);
        await WriteAsync("TRUNCATE report");
        await Eventually.IsTrueAsync("the copy is truncated", async _ => await CountAsync() == 0);

        await Should.ThrowAsync<PostgresException>(copy.ExecuteAsync("INSERT INTO report VALUES (2)"));
        (await fence.TryRaiseAsync(copy, FencingToken.Create("report", 2, "b"), createsTables: true, default)).ShouldBeFalse();

        Task<int> CountAsync() => copy.ExecuteScalarAsync<int>("SELECT count(*) FROM report");
        Task WriteAsync(string change) => fence.ExecuteAsync(source, token, (connection, _, _) => connection.ExecuteAsync(change));
    }

    private static async Task<DbConnection> CreateSchemaAsync(PostgresServer server, SqlFence fence)
    {
        NpgsqlConnection connection = new($"{server.ConnectionString};Pooling=false");
        await connection.OpenAsync();
        await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync($"CREATE TABLE report (day int); {fence.GuardScript(SqlDialect.PostgreSql, "report")}");
        return connection;
    }
}
