using System.Data.Common;

namespace Tenure.Sql;

/// <summary>The table of records on SQL Server. It is not tested against a real server.</summary>
internal sealed class SqlServerRecordTable(string name) : RecordTable(SqlServerProvider.Instance, SqlServer.Qualify(name))
{
    /// <summary>The parameter is an nvarchar. Without the cast, the server may scan and lock all rows.</summary>
    private const string IsRow = "id = CAST(@id AS varchar(64))";

    private const string Columns = """
        id varchar(64) PRIMARY KEY, name nvarchar(max) NOT NULL,
            version varchar(32) NOT NULL, content varbinary(max) NOT NULL
        """;

    public override string Create => $"{SqlServer.Autocommit}\n{SqlServer.CreateIfMissing(Name, Columns)}";

    public override string Read(int count) => $"{SqlServer.Autocommit} SELECT version, content FROM {Name} WHERE {IsRow}";

    public override string List => $"{SqlServer.Autocommit} {base.List}";

    /// <remarks>The hints lock the missing key until the row is inserted.</remarks>
    public override string Insert(int count) => $"""
        {SqlServer.Autocommit}
        INSERT INTO {Name} (id, name, version, content) SELECT @id, @name, @version, @content
        WHERE NOT EXISTS (SELECT 1 FROM {Name} WITH (UPDLOCK, HOLDLOCK) WHERE {IsRow});
        SELECT @@ROWCOUNT
        """;

    /// <remarks>With the hint, the condition is checked on the locked row, also under optimized locking.</remarks>
    public override string Update(int count) => $"""
        {SqlServer.Autocommit}
        UPDATE {Name} WITH (UPDLOCK) SET version = @version, content = @content WHERE {IsRow} AND version = @expected;
        SELECT @@ROWCOUNT
        """;

    /// <remarks>The driver's count is -1 under NOCOUNT, and includes the rows that a trigger writes.</remarks>
    public override int Write(DbCommand command) => command.ExecuteScalar() is 1 ? 1 : 0;

    public override List<string> Check(Func<string, DbCommand> command)
    {
        using DbCommand query = command(
            $"{SqlServer.Autocommit} SELECT delayed_durability_desc FROM sys.databases WHERE name = DB_NAME()");
        return query.ExecuteScalar() is "FORCED"
            ? throw new NotSupportedException(
                "DELAYED_DURABILITY is FORCED, so a restart of SQL Server can lose commits and elect two leaders. "
                + "Set it to ALLOWED or DISABLED, or use another database.")
            : [];
    }
}
