using Tenure.Contract;

namespace Tenure.Sql.Tests;

public abstract class SqlScheduleContract(Database database) : ScheduleContract
{
    protected override Task<ICoordinator> CoordinatorAsync() => DirectCoordinator.OfAsync(database);
}

[Collection(nameof(MariaDatabase))]
public sealed class MariaDbScheduleTests(MariaDatabase database) : SqlScheduleContract(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "Long")]
public sealed class MySqlScheduleTests(MySqlDatabase database) : SqlScheduleContract(database);

public sealed class SqliteScheduleTests(SqliteDatabase database) : SqlScheduleContract(database), IClassFixture<SqliteDatabase>;

public sealed class SqlServerScheduleTests(SqlServerDatabase database)
    : SqlScheduleContract(database), IClassFixture<SqlServerDatabase>;
