using System.Data.Common;
using System.Globalization;
using System.Text;
using Tenure.Sql;

namespace Tenure;

/// <summary>SQL Server and Azure SQL, with SqlClient. They are not tested against a real server.</summary>
internal sealed class SqlServerProvider : SqlProvider
{
    public static readonly SqlServerProvider Instance = new();

#pragma warning disable TEN9001 // The library uses this dialect only where its user has chosen it.
    public override SqlDialect Dialect => SqlDialect.SqlServer;
#pragma warning restore TEN9001

    public override IReadOnlyList<string> Products => ["SQL Server"];

    public override IReadOnlyList<string> CommandLineNames => ["sqlserver"];

    public override bool IsExperimental => true;

    /// <remarks>They do, but its savepoints have another syntax, so a failed command is rolled back as a whole.</remarks>
    public override bool CommitsEachStatement => false;

    public override bool IgnoresEndedTransaction => true;

    public override bool IgnoresCase => true;

    public override bool AllowsAsyncInOpenEvent => false;

    public override bool FunctionsCanWrite => false;

    /// <remarks>SQL Server refuses an OUTPUT clause without INTO on a table with a trigger.</remarks>
    public override IReadOnlyList<(string Name, object Value)> GuardedTableAnnotations =>
        [("SqlServer:UseSqlOutputClause", false)];

    public override ServerStatements Server => new SqlServerServerStatements();

    public override (string Condition, string Name) AnyTableQuery => ("[o].[is_ms_shipped] = 0", "[o].[name]");

    public override SqlGuards Guards => new SqlServerGuards();

    public override FenceTable Fences(string name, bool isForGroup = false, bool poolKeepsMarks = false) =>
        new SqlServerFenceTable(name);

    public override PartitionStatements Partitions(string fences) =>
        new SqlServerPartitionStatements(new SqlServerFenceTable(fences));

    public override PositionTables Positions(string fences) => new SqlServerPositionTables(fences);

    public override RecordTable Records(string name) => new SqlServerRecordTable(name);

    public override string QuoteUser(string user) => $"[{user.Replace("]", "]]", StringComparison.Ordinal)}]";

    public override bool MatchesConnection(string typeName) => typeName is "SqlConnection";

    public override bool MatchesEntityFramework(string providerName) =>
        providerName == "Microsoft.EntityFrameworkCore.SqlServer";

    public override SqlErrorKind Classify(DbException exception) => ErrorNumber(exception) switch
    {
        208 => SqlErrorKind.NoTable,
        3906 => SqlErrorKind.ReadOnly,
        1222 => SqlErrorKind.Locked,
        1205 or 3960 => SqlErrorKind.Conflict,
        229 or 262 or 2760 => SqlErrorKind.Denied,
        _ => SqlErrorKind.Other,
    };

    /// <remarks>A database that cannot be opened (4060) may be failing over.</remarks>
    public override bool IsPermanent(DbException exception) => ErrorNumber(exception)
        is 18456 or 229 or 230 or 262 // Access is denied.
        or 102 or 156 or 207 or 2760; // The table has other columns, or a name that the server does not accept.

    public override string Literal(string text) =>
        $"CONVERT(varchar(max),0x{Convert.ToHexString(Encoding.ASCII.GetBytes(text))})";

    public override void AllowCloseInOpenEvent(DbConnection connection) => SqlClientOpen.TryAllowClose(connection);

    public override void UndoOpen(DbConnection connection) => SqlClientOpen.Close(connection);

    /// <remarks>SqlClient's transaction is the same after a commit and after a lost session.</remarks>
    public override bool WasInterrupted(DbConnection connection, DbTransaction transaction) => true;

    /// <summary>Both of Microsoft's drivers store the server's error number under this key.</summary>
    public static int ErrorNumber(DbException exception) =>
        Convert.ToInt32(exception.Data["HelpLink.EvtID"], CultureInfo.InvariantCulture);
}
