using System.Data.Common;

namespace Tenure;

/// <summary>A transaction in which a fence has accepted a token.</summary>
/// <remarks>Npgsql reuses its transaction objects, so whoever sees a transaction begin or end has to report that.</remarks>
internal sealed class CheckedTransaction
{
    private readonly DbTransaction _transaction;

    private CheckedTransaction(DbTransaction transaction, FencingToken token)
    {
        _transaction = transaction;
        Token = token;
    }

    /// <summary>The first token that was accepted in it.</summary>
    public FencingToken Token { get; }

    /// <summary>The tick that the transaction stores, if any.</summary>
    public TickClaim? Claim { get; set; }

    public static CheckedTransaction? Find(DbConnection connection, DbTransaction? transaction) =>
        transaction is not null && FencedConnection.Find(connection)?.Checked is { } latest && latest._transaction == transaction
            ? latest
            : null;

    /// <summary>Returns the connection's checked transaction, unless that has ended.</summary>
    public static DbTransaction? OpenOn(DbConnection connection)
    {
        try
        {
            DbTransaction? latest = FencedConnection.Find(connection)?.Checked?._transaction;
            return latest?.Connection == connection ? latest : null;
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }

    public static void OnBegun(DbConnection connection, DbTransaction transaction, FencingToken token) =>
        FencedConnection.Of(connection).Checked = new(transaction, token);

    public static void OnEnded(DbConnection connection) => FencedConnection.Find(connection)?.Checked = null;
}
