using System.Data.Common;
using Dapper;
using Tenure.Contract;

namespace Tenure.Sql.Tests;

public abstract class SqlRecordContract(Database database) : RecordContract
{
    private readonly List<DbDataSource> _sources = [];

    public override async Task DisposeAsync()
    {
        foreach (DbDataSource source in _sources) await source.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override async Task<IVersionedObject> OpenAsync(string name)
    {
        DbDataSource source = Database.Source(database.Dialect, await database.ConnectionStringAsync());
        _sources.Add(source);
        return DirectCoordinator.Options(database.Dialect).Opener(ReservedConnection.Of(source), null)(name);
    }

    protected override async Task<bool> TryDeleteAsync(string name)
    {
        await using DbConnection connection = await database.OpenAsync();
        return await connection.ExecuteAsync("DELETE FROM tenure_record WHERE name = @name", new { name }) == 1;
    }
}

[Collection(nameof(MariaDatabase))]
public sealed class MariaDbRecordTests(MariaDatabase database) : SqlRecordContract(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "All")]
public sealed class MySqlRecordTests(MySqlDatabase database) : SqlRecordContract(database);

public sealed class SqliteRecordTests(SqliteDatabase database)
    : SqlRecordContract(database), IClassFixture<SqliteDatabase>;

public sealed class SqlServerRecordTests(SqlServerDatabase database)
    : SqlRecordContract(database), IClassFixture<SqlServerDatabase>;
