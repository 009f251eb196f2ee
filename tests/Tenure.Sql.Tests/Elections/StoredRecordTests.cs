using System.Data.Common;

namespace Tenure.Sql.Tests;

public sealed class PostgresStoredRecordTests() : SqlStoredRecordTests(new PostgresDatabase(), "postgres")
{
    protected override string DumpCommand(DbConnectionStringBuilder database) =>
        $"pg_dump -h 127.0.0.1 -p {database["Port"]} -U postgres --no-owner --no-acl --inserts -t 'tenure_*' {database["Database"]}"
        + @" | grep -v -e '^--' -e '^\\' -e '^SET' -e '^SELECT' -e '^$'";
}

public sealed class MariaDbStoredRecordTests() : SqlStoredRecordTests(new MariaDatabase(), "mysql")
{
    protected override string DumpCommand(DbConnectionStringBuilder database) =>
        $"mariadb-dump --no-defaults -h 127.0.0.1 -P {database["Port"]} -u root --compact --hex-blob {database["Database"]}"
        + @" tenure_record tenure_fence tenure_fence_position tenure_fence_log | grep -v '^/\*'";
}

public sealed class SqliteStoredRecordTests() : SqlStoredRecordTests(new SqliteDatabase(), "sqlite")
{
    protected override string DumpCommand(DbConnectionStringBuilder database) => $"sqlite3 '{database["Data Source"]}' '.dump tenure_%'";
}

/// <summary>The database also has the fences, ticks and logs that tools/release/Fences.cs wrote.</summary>
public abstract class SqlStoredRecordTests(Database server, string backend) : StoredRecordSuite($"{backend}.sql"), IAsyncLifetime
{
    private string _connectionString = "";

    protected override string[] FenceArguments => [backend, _connectionString];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => server.DisposeAsync();

    protected abstract string DumpCommand(DbConnectionStringBuilder database);

    protected override async Task<string[]> StartAsync() =>
        ["--backend", backend, "--connection", _connectionString = await server.ConnectionStringAsync()];

    protected override async Task ExportAsync(string file)
    {
        CommandOutput dump = await Command.RunAsync("sh", ["-c", DumpCommand(new() { ConnectionString = _connectionString })]);
        dump.ErrorLines.ShouldBeEmpty();
        await File.WriteAllLinesAsync(file, dump.Lines);
    }

    protected override async Task ImportAsync(string file)
    {
        await using DbConnection connection = await server.OpenAsync();
        await using DbCommand script = connection.CreateCommand();
        script.CommandText = await File.ReadAllTextAsync(file);
        await script.ExecuteNonQueryAsync();
    }

    protected override async Task CheckFencesAsync()
    {
        await using DbDataSource database = Database.Source(server.Dialect, _connectionString);
        await using DbConnection connection = database.CreateConnection();
        SqlFence job = new("job"), orders = SqlFence.ForGroup("orders");
        FencingToken token = FencingToken.Create("job", 35, "worker");
        await CheckFenceAsync(job.Over(database), "job");
        await CheckFenceAsync(orders.Over(database), "orders/acme");

        (await RunAsync(day: 1)).ShouldBeFalse("the release has run this tick");
        (await RunAsync(day: 2)).ShouldBeTrue();
        (await job.ReadLogAsync(database, after: null, 10)).Select(entry => entry.Content.ToArray()).ShouldBe([[0, 255], [2]]);
        (await orders.ReadPartitionLogAsync(database, "acme", after: null, 10)).Single().Content.ToArray().ShouldBe([0, 255]);

        Task<bool> RunAsync(int day) => job.RunTickAsync(
            connection,
            token,
            new Tick("job", new DateTimeOffset(2026, 1, day, 0, 0, 0, TimeSpan.Zero)),
            async (_, transaction, cancellationToken) =>
                (await job.AppendLogAsync(transaction, token, new[] { (byte)day }, cancellationToken)).ShouldBe(2));
    }
}
