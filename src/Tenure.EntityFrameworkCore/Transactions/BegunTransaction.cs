using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>The last transaction that a context has begun with the fence's check, and what the application does to prepare it.</summary>
/// <param name="context">Its context.</param>
/// <param name="id">EF Core's id. Drivers reuse their transaction objects.</param>
/// <param name="transaction">The driver's transaction.</param>
/// <param name="canRestart">Whether the check is all that Tenure has put into it.</param>
internal sealed class BegunTransaction(DbContext context, Guid id, DbTransaction transaction, bool canRestart)
{
    private const int MaxSettings = 100;

    /// <summary>The context's commands in it; null once that is more than a few settings.</summary>
    private List<string>? _settings = canRestart ? [] : null;

    /// <summary>Null until the interceptors have returned.</summary>
    private int? _settingsOfInterceptors;

    public Guid Id => id;

    /// <summary>Whether interceptors are handling its start. EF Core makes it the current one only after that.</summary>
    public bool IsStarting(DbConnection connection)
    {
        try
        {
            // An interceptor that throws may have ended the transaction.
            return _settingsOfInterceptors is null && CheckedTransaction.Find(connection, transaction) is not null
                && transaction.Connection == connection;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    public void OnStarted() => _settingsOfInterceptors = _settings?.Count ?? 0;

    /// <summary>
    /// Call it for each command. If that sets the isolation level, which has to precede the fence's query, it returns a function
    /// that begins the transaction again.
    /// </summary>
    public Func<Task>? FindRestart(LeaderContext leader, DbCommand command, CommandEventData eventData)
    {
        if (_settings is not { } earlier) return null;
        bool isCurrent = context.Database.CurrentTransaction?.TransactionId == id || IsStarting(command.Connection!);
        bool isSetting = isCurrent && earlier.Count < MaxSettings && SessionStatements.ChangesNoData(Writes.CodeOf(command, eventData));
        IsolationLevel level = isCurrent ? SessionStatements.LevelOf(Writes.CodeOf(command, eventData)) : IsolationLevel.Unspecified;
        _settings = isSetting && level == IsolationLevel.Unspecified ? [.. earlier, command.CommandText] : null;
        if (level == IsolationLevel.Unspecified || MayHaveHiddenSettings()) return null;
        return () => leader.Fence.RestartAsync(transaction, leader.Token, level, earlier);
    }

    /// <summary>
    /// Whether the transaction may have settings that we have not seen. An interceptor that has sent nothing through the context may have
    /// used the driver, and a restart would undo that.
    /// </summary>
    private bool MayHaveHiddenSettings() => _settingsOfInterceptors == 0
        && ContextFences.Intercepting<IDbTransactionInterceptor>(context, nameof(IDbTransactionInterceptor.TransactionStarted)).Any();
}
