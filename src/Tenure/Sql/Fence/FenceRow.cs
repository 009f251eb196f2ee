using System.Data;
using System.Data.Common;
using System.Runtime.ExceptionServices;

namespace Tenure;

/// <summary>The row of one election's fence, as one connection reaches it.</summary>
/// <param name="scope">The election.</param>
/// <param name="table">The table with the row.</param>
/// <param name="connection">An open connection.</param>
/// <param name="open">The transaction that the connection is in, if any.</param>
internal sealed partial class FenceRow(string scope, FenceTable table, DbConnection connection, DbTransaction? open = null)
{
    /// <summary>The format of the rows that this version writes. Later versions may add others.</summary>
    public const int CurrentFormat = 1;

    private const int MaxCreateAttempts = 10;

    public FenceTable Table => table;

    public SqlProvider Provider => table.Provider;

    public string Scope => scope;

    public DbConnection Connection => connection;

    public FenceRowKind Kind { get; init; }

    /// <summary>What messages call the owner of this row.</summary>
    public string Subject => $"the {Kind.ToString().ToLowerInvariant()} '{scope}'";

    /// <summary>Distinguishes this row from those of the same election in other databases.</summary>
    public (string Server, string Database) Place => (connection.ConnectionString, connection.Database);

    private bool IsCreatedByRaise => Kind is FenceRowKind.Partition or FenceRowKind.Job;

    /// <summary>A partition's row does not know the name of its group.</summary>
    private string? ProvisionedName => Kind == FenceRowKind.Partition ? null : JobSet ?? scope;

    private string Advice => ScriptAdvice.ForFence(table, ProvisionedName, Kind == FenceRowKind.Group);

    /// <summary>Returns the value of the column <c>scope</c>.</summary>
    public static string KeyOf(string scope, bool isGroup) => Uri.EscapeDataString(scope) + (isGroup ? "/" : "");

    public SqlErrorKind Classify(DbException exception) => Provider.Classify(exception);

    public GroupRows RowsOf(string group) => new(group, table, connection);

    public OtherKindRows OtherKindOf(string name, SqlFenceOptions options) => new(name, table, connection, options);

    public Task ProvisionAsync(CancellationToken cancellationToken) =>
        CreateAsync(table.Provision(KeyOf(scope, Kind == FenceRowKind.Group)), cancellationToken);

    /// <summary>
    /// Runs a script that creates what is missing. If other sessions run it at the same time, PostgreSQL reports a
    /// duplicate in spite of IF NOT EXISTS, and MySQL a deadlock. One of them succeeds, so the others try again.
    /// </summary>
    public async Task CreateAsync(string script, CancellationToken cancellationToken)
    {
        DbException? conflict = null;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await using DbCommand command = Command(script);
                await command.ExecuteNonQueryAsync(cancellationToken);
                return;
            }
            catch (DbException exception) when (
                attempt < MaxCreateAttempts && Classify(exception) is SqlErrorKind.Duplicate or SqlErrorKind.Conflict)
            {
                conflict = exception;
            }
            catch (DbException exception) when (conflict is not null && Classify(exception) == SqlErrorKind.NotIntact)
            {
                // The conflict has aborted a transaction of the caller, who needs to know the cause.
                ExceptionDispatchInfo.Throw(conflict);
            }
        }
    }

    public async Task<FenceStatus> ReadAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await using DbCommand command = Command(table.Read);
        return (await ReadAsync(command, cancellationToken)).Status;
    }

    /// <summary>Returns whether the row has this token already. Creates the missing rows that it may.</summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    public async Task<bool> HasAsync(FencingToken token, CancellationToken cancellationToken)
    {
        if (JobSet is not null) ThrowIfNamesAreTooLong();
        if (table.AddsRows) return Has(token, await ReadAndAddAsync(token, cancellationToken));
        return Has(token, await (JobSet is null ? ReadAsync(cancellationToken) : ReadOrAddJobAsync(cancellationToken)));
    }

    /// <summary>
    /// Keeps the row as it is until the transaction ends. Returns whether the row has this token, and the transaction
    /// sees all that former leaders wrote.
    /// </summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    public async Task<bool> LockAsync(DbTransaction? transaction, FencingToken token, CancellationToken cancellationToken)
    {
        // Once the transaction has locked the row with this token, no snapshot of it can precede the raise.
        string? probe = CheckedTransaction.Find(connection, transaction)?.Token == token ? null : table.ReadInSnapshot;
        try
        {
            return await LockAsync(probe, transaction, token, cancellationToken);
        }
        catch (DbException exception) when (probe is not null && Classify(exception) == SqlErrorKind.NotIntact)
        {
            // The database has ended the transaction, and its snapshot with it.
            return await LockAsync(probe: null, transaction, token, cancellationToken);
        }
    }

    /// <summary>The same as a transaction's first statement. Only one isolation level has a snapshot by then.</summary>
    public Task<bool> LockFirstAsync(DbTransaction transaction, FencingToken token, CancellationToken cancellationToken)
    {
        bool hasSnapshot = transaction.IsolationLevel == IsolationLevel.Snapshot;
        return LockAsync(hasSnapshot ? table.ReadInSnapshot : null, transaction, token, cancellationToken);
    }

    /// <summary>Stores a higher token, in a transaction of its own.</summary>
    /// <returns>Whether the driver reports that the row has changed.</returns>
    public async Task<bool> RaiseAsync(FencingToken token, CancellationToken cancellationToken)
    {
        await using DbCommand command = Command(table.Raise, transaction: null, token);
        return await CommitAsync(command, cancellationToken) > 0;
    }

    /// <summary>Runs a command that ends like <see cref="FenceTable.Raise"/>, in a transaction of its own.</summary>
    /// <returns>The number of changed rows, if the driver knows it.</returns>
    public async Task<int> CommitAsync(DbCommand command, CancellationToken cancellationToken)
    {
        await using DbTransaction? transaction =
            table.RaisesInTransaction ? await connection.BeginTransactionAsync(cancellationToken) : null;
        command.Transaction = transaction ?? open;
        await KeepSessionAsync(transaction, cancellationToken);
        int changed = table.ConfirmDurable is null
            ? await command.ExecuteNonQueryAsync(cancellationToken)
            : await WaitForStandbysAsync(command, command.ExecuteNonQueryAsync, cancellationToken);
        if (!table.RaiseCommits) await transaction!.CommitAsync(cancellationToken);
        return changed;
    }

    /// <summary>Commits a statement, and fails with the message <paramref name="ifDenied"/> if this user lacks a right.</summary>
    public async Task CommitAsync(DbCommand command, string ifDenied, CancellationToken cancellationToken)
    {
        try
        {
            await CommitAsync(command, cancellationToken);
        }
        catch (DbException exception) when (Classify(exception) == SqlErrorKind.Denied)
        {
            throw new FenceException(FenceProblem.Denied, ifDenied, exception);
        }
    }

    /// <summary>Returns when the synchronous standbys have the row.</summary>
    public async Task ConfirmDurableAsync(CancellationToken cancellationToken)
    {
        if (table.ConfirmDurable is not { } statement) return;

        // Outside a transaction, a multiplexed command cannot be cancelled while it waits for a standby.
        bool needsTransaction = open is null && Provider.IsMultiplexed(connection);
        await using DbCommand command = Command(needsTransaction ? $"{statement};{table.CommitIfIntact}" : statement);
        if (needsTransaction) await CommitAsync(command, cancellationToken);
        else await WaitForStandbysAsync(command, command.ExecuteNonQueryAsync, cancellationToken);
    }

    /// <summary>Checks the token outside a transaction, with a statement that selects the row. Blocks, for an event handler.</summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    public void Check(string statement, FencingToken token)
    {
        Provider.AllowCloseInOpenEvent(connection);
        using DbCommand command = Command(statement, transaction: null, token);
        using DbDataReader row = command.ExecuteReader();
        if (!row.Read()) throw NotProvisioned();
        Has(token, Status(StoredFence.Of(row), token));
    }

    /// <summary>Runs a query, and fails for a missing table only if the table is really missing.</summary>
    public async Task<DbDataReader> QueryAsync(DbCommand query, CancellationToken cancellationToken)
    {
        try
        {
            return await query.ExecuteReaderAsync(cancellationToken);
        }
        catch (DbException exception) when (
            Classify(exception) == SqlErrorKind.NoTable && Provider.RefreshSchema(table.Name) is { } statement)
        {
            await using DbCommand refresh = Command(statement, query.Transaction);
            await refresh.ExecuteNonQueryAsync(cancellationToken);
            return await query.ExecuteReaderAsync(cancellationToken);
        }
    }

    /// <summary>Lists the sessions of older leaders.</summary>
    public Task<List<long>> HoldersAsync(FencingToken token, CancellationToken cancellationToken) =>
        ListAsync(table.Holders, token, cancellationToken);

    /// <summary>Lists the sessions of older leaders that can write outside a fenced transaction.</summary>
    public async Task<List<long>> StragglersAsync(FencingToken token, CancellationToken cancellationToken)
    {
        bool hasNone = table.MarkedSessions is { } marked && await ListAsync(marked, token, cancellationToken) is [];
        return hasNone ? [] : await ListAsync(table.Stragglers, token, cancellationToken);
    }

    /// <summary>Lists those of them that can be ended at once.</summary>
    public Task<List<long>> IdleStragglersAsync(FencingToken token, CancellationToken cancellationToken) =>
        ListAsync(table.IdleStragglers, token, cancellationToken);

    /// <summary>Ends sessions. Returns those that may need a moment to end, or another attempt.</summary>
    public async Task<List<long>> EndAsync(List<long> sessions, FencingToken token, CancellationToken cancellationToken)
    {
        List<long> ending = [];
        foreach (long session in sessions)
        {
            await RefreshAsync(cancellationToken);
            try
            {
                await using DbCommand end = SessionCommand(table.End(session), token);
                await end.ExecuteNonQueryAsync(cancellationToken);
                ending.Add(session);
            }
            catch (DbException exception)
            {
                // The session may have ended, or belong to another user. If it keeps the row, we wait for it.
                if (!Provider.CannotEndSession(exception)) ending.Add(session);
            }
        }

        return ending;
    }

    private static bool Has(FencingToken token, FenceStatus status)
    {
        if (status.Refusal(token) is FenceProblem problem) throw FenceRefusedException.By("sql", problem, token, status);
        return status.Highest == token;
    }

    private async Task<bool> LockAsync(string? probe, DbTransaction? transaction, FencingToken token, CancellationToken cancellationToken)
    {
        string statement = !OwnsTransaction ? table.Lock : OwnsTick ? table.LockForTick : table.LockOwned;
        if (probe is not null) statement = $"{probe};\n{statement}";
        await using DbCommand command = Command(table.OnMarking(connection) + statement, transaction, token);
        (FenceStatus status, bool isSeen, long? id) = await ReadAsync(command, cancellationToken, token, hasProbe: probe is not null);
        if (id is not null && Provider.WatchLoss(connection, transaction) is { } isLost)
            FencedConnection.Of(connection).Session = new FencedSession(this, token, id.Value, isLost);
        table.Show(connection, transaction, token);
        bool isAccepted = Has(token, status) && isSeen;
        if (!isAccepted) await KeepSessionAsync(transaction, cancellationToken);
        return isAccepted;
    }

    /// <summary>
    /// Runs a command that commits. If its wait for a standby is cancelled, PostgreSQL reports success with a warning, and
    /// the driver hides its own timeout. So this method keeps the time itself.
    /// </summary>
    private async Task<T> WaitForStandbysAsync<T>(
        DbCommand command, Func<CancellationToken, Task<T>> execute, CancellationToken cancellationToken)
    {
        int seconds = command.CommandTimeout;
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (seconds > 0) timeout.CancelAfter(TimeSpan.FromSeconds(seconds));
        command.CommandTimeout = 0;
        try
        {
            T result = await execute(timeout.Token);
            timeout.Token.ThrowIfCancellationRequested();
            return result;
        }
        catch (OperationCanceledException exception)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new FenceException(
                FenceProblem.Busy,
                $"The database did not confirm the token of {Subject} within the command timeout of {seconds} s, "
                + "so a failover could lose it. Check that the synchronous standbys are connected, and try again.",
                exception);
        }
    }

    private async Task KeepSessionAsync(DbTransaction? transaction, CancellationToken cancellationToken)
    {
        if (table.KeepSession is not { } statement) return;
        await using DbCommand command = Command(statement, transaction);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (open is not null || table.Refresh is not { } refresh) return;
        await using DbCommand command = Command(refresh);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private async Task<List<long>> ListAsync(string? statement, FencingToken token, CancellationToken cancellationToken)
    {
        if (statement is null) return [];
        await RefreshAsync(cancellationToken);
        await using DbCommand command = SessionCommand(statement, token);
        return await command.ReadRowsAsync(row => Convert.ToInt64(row.GetValue(0)), cancellationToken);
    }

    private DbCommand SessionCommand(string statement, FencingToken token) =>
        Command(open is null ? statement : table.AfterLock(statement), transaction: null, token);

    /// <param name="command">Selects the row.</param>
    /// <param name="cancellationToken">Stops the command.</param>
    /// <param name="expected">The token of a <see cref="FenceTable.Lock"/>. The row probably has it, and then needs no parsing.</param>
    /// <param name="hasProbe">Whether the command begins with <see cref="FenceTable.ReadInSnapshot"/>.</param>
    private async Task<(FenceStatus Status, bool IsSeen, long? Id)> ReadAsync(
        DbCommand command, CancellationToken cancellationToken, FencingToken? expected = null, bool hasProbe = false)
    {
        CallerContext.Leave();
        try
        {
            await using DbDataReader row = await QueryAsync(command, cancellationToken);
            bool isOld = hasProbe && !(await row.ReadAsync(cancellationToken) && row.GetInt64(0) == expected?.Number);
            if (hasProbe) await row.NextResultAsync(cancellationToken);
            if (!await row.ReadAsync(cancellationToken))
                return IsCreatedByRaise ? (new FenceStatus(scope, Highest: null), false, null) : throw NotProvisioned();
            // The column's width depends on the database, and Npgsql's data source for native code widens no integer.
            bool isSeen = !isOld && row.FieldCount > 3 && !row.IsDBNull(3) && Convert.ToInt64(row.GetValue(3), provider: null) == 0;
            bool hasId = expected is not null && table.EndLost is not null;
            long? id = hasId ? Convert.ToInt64(row.GetValue(row.FieldCount - 1), provider: null) : null;
            return (Status(StoredFence.Of(row), expected), isSeen, id);
        }
        catch (DbException exception) when (Classify(exception) == SqlErrorKind.NoTable)
        {
            throw NotProvisioned(exception);
        }
        catch (DbException exception) when (expected is null && Classify(exception) == SqlErrorKind.Denied)
        {
            // MySQL does not reveal whether a table exists to a user without privileges on it.
            throw new FenceException(
                FenceProblem.Denied,
                $"The table {table.Name} does not exist, or this database user may not read it. {Advice}.",
                exception);
        }
    }

    /// <exception cref="FenceException">The row is damaged.</exception>
    public FenceStatus Status(StoredFence row, FencingToken? expected)
    {
        (int format, long number, string? token) = row;
        if (format == CurrentFormat && expected?.Scope == scope && number == expected.Number && token == expected.ToString())
            return new FenceStatus(scope, expected);
        if (format > CurrentFormat)
            throw Damaged(
                $"has format {format}, but this version knows only {CurrentFormat}",
                "Use the version of the library that wrote it.");

        FencingToken? highest = null;
        bool isWhole = format == CurrentFormat && (token is null
            ? number == 0
            : FencingToken.TryParse(token, out highest) && highest.Scope == scope && highest.Number == number);
        return isWhole
            ? new FenceStatus(scope, highest)
            : throw Damaged(
                $"is damaged: its number is {number}, and its token is '{token}'",
                "Restore the row from a copy. Without a copy, make sure that no old leader runs, delete the row, and "
                + "provision the fence again.");
    }

    private FenceException Damaged(string what, string rule) => new(
        FenceProblem.Damaged, $"The row of {Subject} in the table {table.Name} {what}. Nothing was written. {rule}");

    private FenceException NotProvisioned(Exception? missingTable = null)
    {
        if (table.AddsRows) return new FenceException(FenceProblem.NotProvisioned, DescribeMissing(missingTable is not null), missingTable);
        if (JobSet is not null) return new FenceRow(JobSet, table, connection).NotProvisioned(missingTable);
        string method = Kind == FenceRowKind.Election
            ? $"{nameof(SqlFence)}.{nameof(SqlFence.ProvisionAsync)}"
            : $"{nameof(SqlFence)}.{nameof(SqlFence.ForGroup)}(name).{nameof(SqlFence.ProvisionAsync)}";
        string script = ScriptAdvice.ScriptForFence(table, ProvisionedName, Kind == FenceRowKind.Group);
        string message = $"The table {table.Name} has no fence for {Subject}. Create it once: call {method}, or {script}.";
        if (missingTable is null && Provider.HiddenRowAdvice is not null) message += $" {Provider.HiddenRowAdvice}";
        return new FenceException(FenceProblem.NotProvisioned, $"{message} {ScriptAdvice.OtherCauses}", missingTable);
    }

    public DbCommand Command(string text, DbTransaction? transaction = null, FencingToken? token = null)
    {
        Provider.ThrowIfCannotFence(connection);
        DbCommand command = connection.CreateCommand();
        command.CommandText = text;
        command.Transaction = transaction ?? open;
        command.AddParameter("@scope", KeyOf(scope, Kind == FenceRowKind.Group));
        if (token is not null)
        {
            command.AddParameter("@number", token.Number);
            command.AddParameter("@token", token.ToString());
            if (table.LockNamesMembership) command.AddParameter("@membership", JobSet is null ? "" : MembershipKey);
        }

        return command;
    }

    /// <summary>Creates a command of <see cref="PartitionStatements"/>. The order keeps two insertions from deadlocking.</summary>
    public DbCommand BatchCommand(string text, IEnumerable<FencingToken> tokens)
    {
        DbCommand command = Command(text);
        DbParameter batch = command.CreateParameter();
        batch.ParameterName = "@batch";
        table.Partitions.SetBatch(batch, tokens.OrderBy(token => token.Scope, StringComparer.Ordinal));
        command.Parameters.Add(batch);
        return command;
    }
}
