using System.Data.Common;
using Tenure.Sql;

namespace Tenure;

/// <summary>Everything that is specific to one kind of SQL database and its drivers.</summary>
/// <remarks>
/// The library refers to no driver and not to EF Core, so a provider recognizes them by name. A provider has no state.
/// </remarks>
internal abstract partial class SqlProvider
{
    public abstract SqlDialect Dialect { get; }

    /// <summary>The products with this dialect, as messages name them.</summary>
    public abstract IReadOnlyList<string> Products { get; }

    /// <summary>The names that <c>tenure fence sql</c> accepts.</summary>
    public abstract IReadOnlyList<string> CommandLineNames { get; }

    /// <summary>Whether the database is used only where the options name its dialect.</summary>
    public virtual bool IsExperimental => false;

    /// <summary>Whether its default collations ignore case, and often trailing spaces too.</summary>
    public virtual bool IgnoresCase => false;

    /// <summary>A sentence on what can hide a fence's row that exists; null if nothing can.</summary>
    public virtual string? HiddenRowAdvice => null;

    /// <summary>Returns the file that <see cref="ForElections"/> has made beside this open database, or null.</summary>
    public virtual string? FindElectionFile(DbConnection connection) => null;

    public abstract SqlGuards Guards { get; }

    /// <param name="name">The table of fences.</param>
    /// <param name="isForGroup">Whether the owners of partitions, or the jobs of a set, use it.</param>
    /// <param name="poolKeepsMarks">The result of <see cref="PoolKeepsMarks"/> for the connections.</param>
    public abstract FenceTable Fences(string name, bool isForGroup = false, bool poolKeepsMarks = false);

    public abstract PartitionStatements Partitions(string fences);

    public abstract PositionTables Positions(string fences);

    /// <exception cref="ArgumentException">Elections on this database have a backend of their own.</exception>
    public abstract RecordTable Records(string name);

    /// <summary>Whether its elections need their own package, so that it has no <see cref="Records"/>.</summary>
    public virtual bool HasOwnBackend => false;

    /// <summary>Returns where <c>AddTenure</c> keeps the elections of a database; null if no other process can reach it.</summary>
    public virtual DbDataSource? ForElections(DbDataSource database) => database;

    /// <param name="typeName">The name of the connection's class, without its namespace.</param>
    public abstract bool MatchesConnection(string typeName);

    public abstract SqlErrorKind Classify(DbException exception);

    /// <summary>
    /// Returns a statement after which the connection knows whether a table exists; null if
    /// <see cref="SqlErrorKind.NoTable"/> is always right.
    /// </summary>
    public virtual string? RefreshSchema(string table) => null;

    /// <summary>Whether only an operator can fix an election's error, such as a wrong password.</summary>
    public virtual bool IsPermanent(DbException exception) => Classify(exception) == SqlErrorKind.Denied;

    /// <summary>
    /// Writes percent-encoded text as a constant without @ and %. Tools that rewrite SQL do not know what a string is:
    /// Dapper would expand a list named <c>orders</c> inside the token <c>report#1@orders-0</c>.
    /// </summary>
    public abstract string Literal(string text);

    /// <summary>Returns the value of the parameter <c>@content</c>, for a record or an entry of a log.</summary>
    public virtual object ContentParameter(ReadOnlyMemory<byte> content) => content.ToArray();

    /// <summary>Returns what messages call the connection's database.</summary>
    public virtual string DatabaseName(DbConnection connection) => connection.Database;

    /// <summary>Identifies the server or the file of a connection, which need not be open.</summary>
    public virtual string ServerOf(DbConnection connection) => connection.DataSource.ToUpperInvariant();
}
