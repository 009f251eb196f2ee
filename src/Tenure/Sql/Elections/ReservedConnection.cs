using System.Data;
using System.Data.Common;
using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Tenure.Sql;

/// <summary>
/// One connection that the elections of a data source keep out of its pool, so that a leader can renew its lease while the
/// application uses all the others. A <see cref="ConnectionPool"/> sends their requests, and borrows a few more connections while
/// this one is blocked. All return to the application's pool when the last reservation is disposed of.
/// </summary>
internal sealed class ReservedConnection : IConnector
{
    private static readonly ConditionalWeakTable<object, ReservedConnection> BySource = [];

    private readonly Func<DbConnection> _create;
    private readonly Lock _gate = new();
    private ConnectionPool? _pool;
    private volatile RecordTable? _table;
    private int _reservations;

    private ReservedConnection(Func<DbConnection> create) => _create = create;

    int IConnector.MaxSlots => 4;

    /// <remarks>The application may be waiting for them.</remarks>
    TimeSpan IConnector.IdleTimeout => TimeSpan.FromMilliseconds(500);

    public static ReservedConnection Of(DbDataSource source) =>
        BySource.GetValue(source, _ => new ReservedConnection(source.CreateConnection));

    public static ReservedConnection Of(Func<DbConnection> create) =>
        BySource.GetValue(create, _ => new ReservedConnection(create));

    public SqlDialect DetectDialect()
    {
        using DbConnection connection = Create();
        return SqlProviders.Detect(connection, nameof(SqlElectionOptions)).Dialect;
    }

    /// <param name="table">Any table of this database.</param>
    public Reservation Reserve(RecordTable table)
    {
        lock (_gate)
        {
            _table = table;
            _reservations++;

            // The connections belong to no election, so they use no election's clock.
            return new Reservation(this, _pool ??= new ConnectionPool(this, ElectionRuntime.Of(null)));
        }
    }

    /// <remarks>The driver chooses among several hosts.</remarks>
    DbConnection IConnector.Open(int firstHost) => Open();

    /// <remarks>A pool with several hosts may offer a replica, for which a leader must not give up the primary.</remarks>
    DbConnection IConnector.OpenReplacement()
    {
        using Activity untraced = Untraced.Start();
        DbConnection offered = Open();
        try
        {
            return !IsReadOnly(offered) || IsPresentReadOnly() ? offered : throw new IOException("The offered server is read-only.");
        }
        catch
        {
            offered.Dispose();
            throw;
        }
    }

    TimeSpan? IConnector.LifetimeOf(DbConnection first) => _table!.ReplacementInterval(first);

    /// <remarks>
    /// The states are those of bad data, a constraint and a trigger's signal. A query that was killed may have followed the write, so
    /// its batch is not repeated.
    /// </remarks>
    Remedy IConnector.RemedyFor(Exception failure, Statement statement) => failure is DbException error
        && (error.SqlState is ['2', '2' or '3', ..] or ['4', '5', ..] || _table!.Provider.Classify(error) == SqlErrorKind.Conflict)
        ? Remedy.Split
        : Remedy.None;

    private DbConnection Create() =>
        _create() ?? throw new ArgumentException("The function that creates the election's connection returned null.");

    private DbConnection Open()
    {
        using Activity untraced = Untraced.Start();
        DbConnection connection = Create();
        try
        {
            if (connection.State != ConnectionState.Open) connection.Open();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private bool IsReadOnly(DbConnection open)
    {
        using DbCommand check = open.CreateCommand();
        return _table!.IsReadOnly(check);
    }

    private bool IsPresentReadOnly()
    {
        using Reservation reservation = Reserve(_table!);
        RecordRequest request = new(RecordRequest.Query, _table!, (open, _) => [IsReadOnly(open)])
        {
            Sender = null,
            Timeout = ConnectionReplacement.RecheckInterval,
            CancellationToken = CancellationToken.None,
        };
        return reservation.Pool.ExecuteAsync(request).GetAwaiter().GetResult() is true;
    }

    private void Release()
    {
        ConnectionPool? unused = null;
        lock (_gate)
        {
            if (--_reservations == 0) unused = Interlocked.Exchange(ref _pool, null);
        }

        unused?.Dispose();
    }

    internal sealed class Reservation(ReservedConnection owner, ConnectionPool pool) : IDisposable
    {
        private int _isDisposed;

        public ConnectionPool Pool => pool;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0) owner.Release();
        }
    }
}
