namespace Tenure.EntityFrameworkCore.Tests;

public sealed class SqliteAtomicJobTests(SqliteDatabase database) : AtomicJobTests(database), IClassFixture<SqliteDatabase>;
