using System.Data.Common;
using System.Diagnostics;
using Dapper;
using Tenure.Contract;

namespace Tenure.Sql.Tests;

/// <summary>A fence on a database server keeps what every fence guarantees, with transactions and with single statements.</summary>
public abstract class SqlFenceContract<TDatabase>(TDatabase database, bool isInline) : RemoteFenceContract, IClassFixture<TDatabase>
    where TDatabase : DatabaseOnServer
{
    private readonly Documents _documents = new(database, isInline);

    protected override int Port => int.Parse((string)Settings["Port"]);

    private DbConnectionStringBuilder Settings => new() { ConnectionString = database.ConnectionStringAsync().Result };

    protected override Task ProvisionAsync(string scope) => _documents.ProvisionAsync(scope);

    protected override Task<IFencedResource> OpenAsync(string scope) => _documents.OpenAsync(scope);

    protected override Task<IFencedResource> OpenAsync(string scope, int port) => _documents.OpenAsync(scope, $";Port={port}");

    protected override ProcessStartInfo Writer(string scope) => _documents.Writer(scope);

    protected override Task RestartAsync() => database.RestartAsync();
}

/// <summary>The same without a relay or restarts: in SQLite, and on a server that the tests do not own.</summary>
public abstract class DirectFenceContract<TDatabase>(TDatabase database, bool isInline)
    : FenceContract, IClassFixture<TDatabase>
    where TDatabase : Database
{
    private readonly Documents _documents = new(database, isInline);

    protected override Task ProvisionAsync(string scope) => _documents.ProvisionAsync(scope);

    protected override Task<IFencedResource> OpenAsync(string scope) => _documents.OpenAsync(scope);

    protected override ProcessStartInfo Writer(string scope) => _documents.Writer(scope);
}

/// <summary>The table of <see cref="FencedDocument"/>s in a database.</summary>
internal sealed class Documents(Database database, bool isInline)
{
    public async Task ProvisionAsync(string scope)
    {
        await using DbConnection connection = await database.OpenAsync();
        await new SqlFence(scope, new() { Dialect = database.Dialect }).ProvisionAsync(connection);
        string create = database.Dialect == SqlDialect.SqlServer
            ? "IF OBJECT_ID('document') IS NULL CREATE TABLE"
            : "CREATE TABLE IF NOT EXISTS";
        await connection.ExecuteAsync($"{create} document (scope varchar(200) PRIMARY KEY, content varchar(200))");
        if (await connection.ExecuteScalarAsync<long>("SELECT count(*) FROM document WHERE scope = @scope", new { scope }) == 0)
            await connection.ExecuteAsync("INSERT INTO document (scope) VALUES (@scope)", new { scope });
    }

    /// <param name="settings">Is appended to the connection string.</param>
    public async Task<IFencedResource> OpenAsync(string scope, string settings = "") =>
        new FencedDocument(scope, database.Dialect, await database.ConnectionStringAsync() + settings, isInline);

    public ProcessStartInfo Writer(string scope) => new(
        "dotnet",
        [
            "exec", typeof(FencedDocument).Assembly.Location, FencedDocument.Verb,
            $"{database.Dialect}", database.ConnectionStringAsync().Result, scope, $"{isInline}",
        ]);
}

public sealed class PostgresTransactionContractTests(PostgresDatabase database)
    : SqlFenceContract<PostgresDatabase>(database, isInline: false);

public sealed class PostgresConditionContractTests(PostgresDatabase database)
    : SqlFenceContract<PostgresDatabase>(database, isInline: true);

public sealed class MariaDbTransactionContractTests(MariaDatabase database) : SqlFenceContract<MariaDatabase>(database, isInline: false);

[Trait("Category", "Long")]
public sealed class MariaDbConditionContractTests(MariaDatabase database) : SqlFenceContract<MariaDatabase>(database, isInline: true);

[Trait("Category", "Long")]
public sealed class MySqlTransactionContractTests(MySqlDatabase database) : SqlFenceContract<MySqlDatabase>(database, isInline: false);

[Trait("Category", "Long")]
public sealed class MySqlConditionContractTests(MySqlDatabase database) : SqlFenceContract<MySqlDatabase>(database, isInline: true);

public sealed class SqliteTransactionContractTests(SqliteDatabase database)
    : DirectFenceContract<SqliteDatabase>(database, isInline: false);

[Trait("Category", "Long")]
public sealed class SqliteConditionContractTests(SqliteDatabase database)
    : DirectFenceContract<SqliteDatabase>(database, isInline: true);

[Trait("Category", "All")]
public sealed class SqlServerTransactionContractTests(SqlServerDatabase database)
    : DirectFenceContract<SqlServerDatabase>(database, isInline: false);

[Trait("Category", "All")]
public sealed class SqlServerConditionContractTests(SqlServerDatabase database)
    : DirectFenceContract<SqlServerDatabase>(database, isInline: true);
