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
    private readonly SqlProvider _provider;
    private readonly Func<Exception> _error;

    public ReopenBlocker(DbConnection connection, SqlProvider provider, Func<Exception> error)
    {
        _connection = connection;
        _provider = provider;
        _error = error;
        connection.StateChange += OnStateChange;
    }

    public void Dispose() => _connection.StateChange -= OnStateChange;

    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState != ConnectionState.Open) return;
        _provider.UndoOpen(_connection);
        throw _error();
    }
}
