using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Tenure.Sql.Tests;

/// <summary>A stand-in for a profiler's connection, which forwards all calls and events.</summary>
internal sealed class WrappedConnection : DbConnection
{
    private readonly object _inner;

    /// <param name="inner">The driver's connection.</param>
    /// <param name="isOpaque">Whether no field refers to it directly, so that Tenure knows as little as of an unknown driver.</param>
    public WrappedConnection(DbConnection inner, bool isOpaque)
    {
        _inner = isOpaque ? Tuple.Create(inner) : inner;
        inner.StateChange += (_, change) => OnStateChange(change);
    }

    [AllowNull]
    public override string ConnectionString { get => Inner.ConnectionString; set => Inner.ConnectionString = value; }

    public override string Database => Inner.Database;

    public override string DataSource => Inner.DataSource;

    public override string ServerVersion => Inner.ServerVersion;

    public override ConnectionState State => Inner.State;

    private DbConnection Inner => _inner as DbConnection ?? ((Tuple<DbConnection>)_inner).Item1;

    public override void ChangeDatabase(string databaseName) => Inner.ChangeDatabase(databaseName);

    public override void Close() => Inner.Close();

    public override void Open() => Inner.Open();

    public override Task OpenAsync(CancellationToken cancellationToken) => Inner.OpenAsync(cancellationToken);

    protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) => Inner.BeginTransaction(isolationLevel);

    protected override DbCommand CreateDbCommand() => Inner.CreateCommand();
}
