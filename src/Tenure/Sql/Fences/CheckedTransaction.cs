using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>The latest transaction of a connection in which a fence has accepted a token.</summary>
/// <remarks>Npgsql reuses its transaction objects, so whoever sees a transaction begin or end has to report that.</remarks>
internal sealed class CheckedTransaction
{
    private static readonly ConditionalWeakTable<DbConnection, CheckedTransaction> Latest = [];

    private DbTransaction? _transaction;

    /// <summary>The tick that the transaction stores, if any.</summary>
    public TickClaim? Claim { get; set; }

    public static CheckedTransaction? Find(DbConnection connection, DbTransaction? transaction) =>
        transaction is not null && Latest.TryGetValue(connection, out var latest) && latest._transaction == transaction
            ? latest
            : null;

    public static void OnBegun(DbConnection connection, DbTransaction transaction)
    {
        CheckedTransaction latest = Latest.GetValue(connection, Watch);
        latest._transaction = transaction;
        latest.Claim = null;
    }

    public static void OnEnded(DbConnection connection)
    {
        if (!Latest.TryGetValue(connection, out CheckedTransaction? latest)) return;
        latest._transaction = null;
        latest.Claim = null;
    }

    /// <summary>A command may still name the transaction of a session that has ended.</summary>
    private static CheckedTransaction Watch(DbConnection connection)
    {
        connection.StateChange += (_, change) =>
        {
            if (change.CurrentState == ConnectionState.Open) OnEnded(connection);
        };
        return new();
    }
}
