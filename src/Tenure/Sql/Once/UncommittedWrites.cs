using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>The fenced transaction in which a run or a seed has last written. Until its end, no other connection sees that.</summary>
internal sealed class UncommittedWrites
{
    private volatile Write? _last;

    public void OnWrite(DbConnection connection) =>
        _last = TransactionOn(connection) is { } open ? new(connection, open, (connection.DataSource, connection.Database)) : null;

    public bool AreHiddenFrom(DbConnection reader) =>
        _last is { Connection.State: ConnectionState.Open } last && last.Connection != reader
        && TransactionOn(last.Connection) == last.Transaction && last.Database == (reader.DataSource, reader.Database);

    private static object? TransactionOn(DbConnection connection) =>
        FencedTransaction.On(connection) ?? (object?)FencedConnection.Find(connection)?.Checked;

    private sealed record Write(DbConnection Connection, object Transaction, (string, string) Database);
}
