using Tenure.Contract;

namespace Tenure.Sql.Tests;

public abstract class SqlPartitionContract(Database database) : PartitionContract
{
    protected override Task<ICoordinator> CoordinatorAsync() => DirectCoordinator.OfAsync(database);
}

[Collection(nameof(MariaDatabase))]
public sealed class MariaDbPartitionTests(MariaDatabase database) : SqlPartitionContract(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "Long")]
public sealed class MySqlPartitionTests(MySqlDatabase database) : SqlPartitionContract(database);

public sealed class SqlitePartitionTests(SqliteDatabase database) : SqlPartitionContract(database), IClassFixture<SqliteDatabase>;

public sealed class SqlServerPartitionTests(SqlServerDatabase database)
    : SqlPartitionContract(database), IClassFixture<SqlServerDatabase>;
