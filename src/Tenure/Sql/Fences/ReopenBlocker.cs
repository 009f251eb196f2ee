using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>
/// Keeps a connection from being reopened. EF Core and Dapper reopen a connection whose session the next leader has ended,
/// and would continue in autocommit mode, where nothing checks the token.
/// </summary>
internal sealed class ReopenBlocker : IDisposable
{
    private readonly DbConnection _connection;
    private readonly SqlDialect _dialect;
    private readonly Func<Exception> _error;

    public ReopenBlocker(DbConnection connection, SqlDialect dialect, Func<Exception> error)
    {
        (_connection, _dialect, _error) = (connection, dialect, error);
        connection.StateChange += OnStateChange;
    }

    /// <summary>Leaves a connection closed whose <see cref="DbConnection.StateChange"/> handler is about to throw.</summary>
    /// <remarks>
    /// Most drivers stay open when a handler throws. Npgsql returns the session to its pool itself, and
    /// would return it a second time after a call of Close. With multiplexing it has no session, and stays open too.
    /// </remarks>
    public static void UndoOpen(DbConnection connection, SqlDialect dialect)
    {
        if (dialect == SqlServer.Dialect) SqlClientOpen.Close(connection);
        else if (dialect != SqlDialect.PostgreSql || PostgresPooler.IsMultiplexed(connection)) connection.Close();
    }

    public void Dispose() => _connection.StateChange -= OnStateChange;

    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState != ConnectionState.Open) return;
        UndoOpen(_connection, _dialect);
        throw _error();
    }
}
