using System.Data;
using System.Data.Common;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>
/// Sends the fence's check and one write in a single request, whose statements commit together. That saves two of three round trips.
/// If the check fails, the server skips the write, and the caller begins the usual transaction, which raises the fence or explains why not.
/// </summary>
/// <param name="execute">Runs the driver's command, whose rows nobody reads.</param>
internal sealed partial class InlineCheck(Func<Task<int>> execute)
{
    /// <summary>The number of changed rows; null unless the write has committed.</summary>
    public int? Changed { get; private set; }

    /// <summary>Returns false if nothing was written.</summary>
    /// <param name="fence">The run's fence.</param>
    /// <param name="command">The driver's command, on an open connection without a transaction.</param>
    /// <param name="code">Its text as from <see cref="StatementText.CodeOf"/>.</param>
    /// <param name="token">The run's token.</param>
    public async Task<bool> TryRunAsync(SqlFence fence, DbCommand command, string code, FencingToken token)
    {
        DbConnection connection = command.Connection!;
        FenceRow row = fence.Row(connection, token);
        string? check = row.Table.LockOrFail(FenceRow.KeyOf(row.Scope, isGroup: false), token);
        if (check is null || !CanFollow(command, code) || !fence.HasRaised(connection, token)) return false;

        // After a lost transaction, the connection may be in a read-only one. A multiplexed command would share its session with others.
        if (FencedConnection.Find(connection)?.Reopening is not null || row.Provider.IsMultiplexed(connection)) return false;
        string text = command.CommandText;
        try
        {
            command.CommandText = $"{check};\n{text}";
            Changed = await execute();
            SqlFence.OnAccepted(token);
            return true;
        }
        catch (DbException exception) when (MayBeOfCheck(row, exception))
        {
            return false;
        }
        finally
        {
            command.CommandText = text;
        }
    }

    private static bool CanFollow(DbCommand command, string code) =>
        command.CommandType == CommandType.Text && OneWrite().IsMatch(code) && command.Parameters.Cast<DbParameter>().All(IsPlain);

    private static bool IsPlain(DbParameter parameter) => CommandTransaction.AllowsSecondStatement(parameter)
        && (parameter.Value is null or DBNull || CanBeSentTwice(parameter.Value.GetType()));

    /// <summary>Any other object may be used up by then, as a stream or a lazy sequence is.</summary>
    private static bool CanBeSentTwice(Type type) =>
        type.IsArray ? CanBeSentTwice(type.GetElementType()!) : type.IsValueType || type == typeof(string);

    /// <summary>
    /// If the write itself has caused such an error, it was rolled back, and will fail again. A conflict is left to the caller, because
    /// the usual transaction may have a weaker isolation level.
    /// </summary>
    private static bool MayBeOfCheck(FenceRow row, DbException exception) =>
        exception.Message.Contains(FenceTable.CheckFailed, StringComparison.Ordinal)
        || row.Classify(exception) is SqlErrorKind.NoTable or SqlErrorKind.Denied or SqlErrorKind.ReadOnly;

    [GeneratedRegex(@"^\s*(INSERT|UPDATE|DELETE|MERGE)\b[^;]*(;\s*)?\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OneWrite();
}
