using System.Data.Common;

namespace Tenure.Sql;

/// <summary>The table of versioned records in one kind of database, and all statements on it.</summary>
/// <remarks>
/// A row's key is the SHA-256 of the record's name in hexadecimal, so no collation, padding or limit on keys can merge
/// two names. Each write is one request that commits by itself, so a paused process holds no lock on a server.
/// </remarks>
internal abstract class RecordTable(SqlProvider provider, string name) : IElectionTables
{
    public SqlProvider Provider => provider;

    public string Name => name;

    IReadOnlyList<string> IElectionTables.Names => [name];

    /// <summary>
    /// Whether its statements serve several rows, with the parameters of <see cref="Parameter"/>. Otherwise each count is 1.
    /// </summary>
    public virtual bool HasBatches => false;

    /// <summary>Creates the table unless it exists.</summary>
    public abstract string Create { get; }

    /// <summary>Ends the session, so that the pool connects again; null if <see cref="IsReadOnly"/> is never true.</summary>
    public virtual string? EndSession => null;

    /// <summary>Selects the names that are like <c>@pattern</c>, as text or as bytes of UTF-8.</summary>
    public virtual string List => $"SELECT name FROM {name} WHERE name LIKE @pattern";

    internal Statement Reads => field ??= new(Read(1), StatementKind.Read)
    {
        IsBatched = HasBatches,
        AwaitsBurst = false,
        MaxBatch = 128,
        Linger = TimeSpan.FromMilliseconds(40),
    };

    internal Statement Inserts => field ??= Writes(Insert(1));

    internal Statement Updates => field ??= Writes(Update(1));

    internal Statement UrgentUpdates => field ??= Updates with { Kind = StatementKind.Lease, AwaitsBurst = HasBatches };

    /// <summary>Names a parameter of one of a statement's rows.</summary>
    public static string Parameter(string name, int row) => row == 0 ? name : $"{name}{row}";

    /// <summary>Selects the version and the content of the row <c>@id</c>. With batches, a third column has the id.</summary>
    public virtual string Read(int count) => $"SELECT version, content FROM {name} WHERE id = @id";

    /// <summary>Inserts the row <c>@id</c> unless it exists.</summary>
    public abstract string Insert(int count);

    /// <summary>Replaces the row <c>@id</c> if it has the version <c>@expected</c>.</summary>
    public virtual string Update(int count) =>
        $"UPDATE {name} SET version = @version, content = @content WHERE id = @id AND version = @expected";

    /// <summary>
    /// Precedes an update with batches. For each of the rows that nobody has locked, it selects the id, the version, and whether the
    /// server is writable. It keeps no lock.
    /// </summary>
    public virtual string? FindFree(int count) => null;

    /// <summary>Makes the server end a wait for the table's lock, if it would not notice that the client has given up.</summary>
    internal virtual string LimitLockWait(string statement, int seconds) => statement;

    public string Grant(string user) => $"GRANT SELECT, INSERT, UPDATE ON {name} TO {user}";

    /// <summary>Returns the value of the parameter <c>@name</c>.</summary>
    public virtual string Encode(string text) => text;

    /// <summary>Runs <see cref="Insert"/> or <see cref="Update"/>, and returns how many rows it wrote.</summary>
    /// <remarks>The version always changes, so a driver may count either matched or changed rows.</remarks>
    public virtual int Write(DbCommand command) => command.ExecuteNonQuery();

    /// <inheritdoc cref="PoolSettings.ReplacementInterval"/>
    public virtual TimeSpan? ReplacementInterval(DbConnection connection) => PoolSettings.ReplacementInterval(connection.ConnectionString);

    /// <summary>Whether the server is known to refuse writes. It runs its query with the given command.</summary>
    public virtual bool IsReadOnly(DbCommand check) => false;

    /// <summary>Returns a warning for each setting with which the database can lose a commit.</summary>
    /// <exception cref="NotSupportedException">The database cannot hold an election.</exception>
    public abstract List<string> Check(Func<string, DbCommand> command);

    /// <remarks>A repeated write would be refused for its own effect. A job's start keeps its slot while it lingers.</remarks>
    private Statement Writes(string text) =>
        Statement.BatchedWrite(text) with { IsBatched = HasBatches, CanRepeat = false, Linger = TimeSpan.FromMilliseconds(30) };
}
