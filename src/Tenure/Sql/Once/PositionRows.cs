using System.Data;
using System.Data.Common;
using System.Globalization;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>The positions and the log of one election, as one connection reaches them.</summary>
/// <param name="fence">The election's fence, on the same connection.</param>
internal sealed class PositionRows(FenceRow fence)
{
    private readonly PositionTables _tables = fence.Table.Positions;

    /// <summary>How the session found the position: see <see cref="PositionTables.ReplaceAfterWork"/>.</summary>
    private string _session = "";

    /// <summary>Whether the application began the transaction, and so may have prepared it.</summary>
    public bool HasJoined { get; set; }

    /// <summary>Whether <see cref="LockClaimAsync"/> may have returned older values than those of the rows that it has locked.</summary>
    public bool MayHaveReadOldSnapshot { get; private set; }

    /// <summary>Creates the tables, if this user may. The first statement that needs them reports it otherwise.</summary>
    public async Task TryCreateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await fence.CreateAsync(_tables.Create, cancellationToken);
        }
        catch (DbException exception) when (fence.Classify(exception) == SqlErrorKind.Denied)
        {
            // An administrator may have created them.
        }
    }

    /// <summary>
    /// Locks the job's position until the transaction ends, and returns it with the database's time. Returns null if the
    /// row is newer than the transaction's snapshot.
    /// </summary>
    /// <param name="transaction">A fenced transaction.</param>
    /// <param name="kind">Which position.</param>
    /// <param name="first">The position of a job that has none yet.</param>
    /// <param name="cancellationToken">Cancels the commands.</param>
    public async Task<(long Number, long Now)?> LockAsync(
        DbTransaction transaction, string kind, long first, CancellationToken cancellationToken)
    {
        await using DbCommand command = Command(_tables.AdvanceAndRead, transaction, ("@kind", kind), ("@first", first), ("@step", 0L));
        return await ReadPairAsync(command, cancellationToken);
    }

    /// <summary>Locks the rows of a tick's claim. Returns those that the transaction sees, and the database's time.</summary>
    public async Task<(Dictionary<string, long> Rows, long Now)> LockClaimAsync(
        DbTransaction transaction, CancellationToken cancellationToken)
    {
        string? inSnapshot = transaction.IsolationLevel == IsolationLevel.Snapshot ? _tables.LockClaimInSnapshot : null;
        MayHaveReadOldSnapshot = inSnapshot is not null || _tables.MayReadOldSnapshot;
        await using DbCommand command = Command(inSnapshot ?? _tables.LockClaim, transaction, ("@first", CommitHistory.NoTick));
        await using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken);
        Dictionary<string, long> numbers = [];
        long now = 0;
        do
        {
            while (await row.ReadAsync(cancellationToken))
            {
                numbers[row.GetString(3)] = row.GetInt64(0);
                now = row.GetInt64(1);
                _session = row.GetValue(2) as string ?? "";
            }
        }
        while (await row.NextResultAsync(cancellationToken));
        return (numbers, now);
    }

    /// <summary>Returns false if the row is newer than the transaction's snapshot.</summary>
    public async Task<bool> TryReplaceAsync(
        DbTransaction transaction, string kind, long seen, long next, CancellationToken cancellationToken)
    {
        await using DbCommand command = Command(_tables.Replace, transaction, ("@kind", kind), ("@seen", seen), ("@next", next));
        // SQL Server returns -1 under NOCOUNT, and reports an old snapshot with an error.
        return await command.ExecuteNonQueryAsync(cancellationToken) != 0;
    }

    /// <summary>Returns the numbers of all rows of the election, by their kinds.</summary>
    public Task<Dictionary<string, long>> ReadAllAsync(DbTransaction? transaction, CancellationToken cancellationToken) =>
        ReadByKindAsync(
            transaction is null ? _tables.ReadAllAsWriter : _tables.ReadAllAfterLock ?? _tables.ReadAll, transaction, cancellationToken);

    /// <summary>Whether a row has a committed number. Only a row that seems to have it is locked, so no running work delays this.</summary>
    public async Task<bool> HasCommittedAsync(string kind, long number, CancellationToken cancellationToken)
    {
        if ((await ReadAllAsync(transaction: null, cancellationToken)).GetValueOrDefault(kind) != number) return false;
        if (_tables.ReadCommitted is not { } query) return true;
        await using DbCommand command = Command(query, transaction: null, ("@kind", kind));
        await using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken);
        return await row.ReadAsync(cancellationToken) && row.GetInt64(1) == number;
    }

    /// <summary>Returns the rows of the last tick and its transaction, without a lock.</summary>
    public Task<Dictionary<string, long>> ReadLatestAsync(DbTransaction? transaction, CancellationToken cancellationToken) =>
        ReadByKindAsync(_tables.ReadLatest, transaction, cancellationToken);

    /// <summary>Sets several rows, and runs a last statement, in one round trip. Returns the driver's count of rows.</summary>
    public async Task<int> PutAsync(
        DbTransaction transaction, List<(string Kind, long Number)> rows, string? last,
        CancellationToken cancellationToken)
    {
        string put = _tables.Put(rows.Select((_, index) => ($"@kind{index}", $"@next{index}")));
        await using DbCommand command = Command(last is null ? put : $"{put};\n{last}", transaction);
        for (int index = 0; index < rows.Count; index++)
        {
            command.AddParameter($"@kind{index}", rows[index].Kind);
            command.AddParameter($"@next{index}", rows[index].Number);
        }

        return await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>Returns one line with which an operator sets a row.</summary>
    public string PutScript(string kind, long number) => _tables.Put([($"'{kind}'", number.ToString(CultureInfo.InvariantCulture))])
        .Replace("@scope", $"'{Uri.EscapeDataString(fence.Scope)}'", StringComparison.Ordinal).ReplaceLineEndings(" ");

    /// <summary>Replaces a row's sign of a partial effect, between two statements. It is not cancelled, because it may commit.</summary>
    public async Task EndEffectAsync(DbTransaction transaction, string kind, long seen, long next, string? first, string? last)
    {
        string?[] statements = [first, _tables.EndEffect(_session), _tables.ReplaceAfterWork, last];
        await using DbCommand command = Command(
            string.Join(";\n", statements.OfType<string>()),
            transaction,
            ("@kind", kind), ("@seen", seen), ("@next", next), ("@session", _session), ("@joined", HasJoined));
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Follows a work that failed, so that the connection's next attempt finds the same position.</summary>
    public Task RestoreDatabaseAsync(DbTransaction transaction) =>
        _session is not "" && _tables.RestoreDatabase(_session) is { } statement ? UndoAsync(transaction, statement) : Task.CompletedTask;

    public async Task<long> AppendAsync(DbTransaction transaction, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        try
        {
            await using DbCommand command = Command(
                _tables.Append,
                transaction,
                ("@kind", PositionTables.LogKind), ("@first", 1L), ("@step", 1L),
                ("@content", fence.Provider.ContentParameter(content)));
            return (await ReadPairAsync(command, cancellationToken) ?? throw Unusable(user: null, inner: null)).First;
        }
        catch when (_tables.UndoAppend is { } undo)
        {
            await UndoAsync(transaction, undo);
            throw;
        }
    }

    public async Task<List<SqlLogEntry>> ReadEntriesAsync(long after, int count, CancellationToken cancellationToken)
    {
        await using DbCommand command = Command(_tables.ReadEntries, transaction: null, ("@after", after), ("@count", count));
        await using DbDataReader rows = await fence.QueryAsync(command, cancellationToken);
        List<SqlLogEntry> entries = [];
        while (await rows.ReadAsync(cancellationToken)) entries.Add(new SqlLogEntry(rows.GetInt64(0), (byte[])rows.GetValue(1)));
        return entries;
    }

    /// <summary>Keeps the last entry, so that a reader can distinguish a trimmed log from one without new entries.</summary>
    public async Task TrimAsync(DbTransaction transaction, long last, CancellationToken cancellationToken)
    {
        await using DbCommand read = Command(_tables.ReadEnds, transaction);
        if (await ReadPairAsync(read, cancellationToken) is not var (oldest, newest)) return;
        await using DbCommand trim = Command(_tables.Trim, transaction, ("@first", oldest), ("@last", Math.Min(last, newest - 1)));
        await trim.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>Whether the tables are missing, or this user lacks a privilege on them.</summary>
    public bool IsUnusable(DbException exception) => fence.Classify(exception) is SqlErrorKind.NoTable or SqlErrorKind.Denied;

    /// <summary>Returns null if the database has no users. The connection must not be in an aborted transaction.</summary>
    public async Task<string?> ReadUserAsync(CancellationToken cancellationToken)
    {
        if (_tables.CurrentUser is not { } statement) return null;
        await using DbCommand command = fence.Command(statement);
        return await command.ExecuteScalarAsync(cancellationToken) as string;
    }

    public FenceException Unusable(string? user, Exception? inner)
    {
        string create = string.Join(' ', _tables.Create.Split('\n', StringSplitOptions.TrimEntries));
        string grant = _tables.CurrentUser is null ? "" : $" {_tables.Grant(user ?? "your_user")};";
        return new FenceException(
            FenceProblem.NotProvisioned,
            $"The election '{fence.Scope}' needs the tables {_tables.PositionName} and {_tables.LogName}, but they are missing or this "
            + $"database user may not use them. Run this once, as an administrator: {create};{grant}",
            inner);
    }

    private async Task<Dictionary<string, long>> ReadByKindAsync(
        string query, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        await using DbCommand command = Command(query, transaction);
        await using DbDataReader rows = await command.ExecuteReaderAsync(cancellationToken);
        Dictionary<string, long> numbers = [];
        while (await rows.ReadAsync(cancellationToken)) numbers[rows.GetString(0)] = rows.GetInt64(1);
        return numbers;
    }

    private async Task<(long First, long Second)?> ReadPairAsync(DbCommand command, CancellationToken cancellationToken)
    {
        await using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken);
        // Some drivers return an empty result for each statement before the query.
        do
        {
            if (!await row.ReadAsync(cancellationToken)) continue;
            if (row.FieldCount > 2 && row.GetValue(2) is string session) _session = session;
            return (row.GetInt64(0), row.GetInt64(1));
        }
        while (await row.NextResultAsync(cancellationToken));
        return null;
    }

    private async Task UndoAsync(DbTransaction transaction, string statement)
    {
        try
        {
            await using DbCommand command = fence.Command(statement, transaction);
            await command.ExecuteNonQueryAsync();
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException or IOException)
        {
            // A session that is lost keeps nothing.
            // Without the savepoint, the append has not begun, is complete, or was rolled back with its transaction.
        }
    }

    private DbCommand Command(string text, DbTransaction? transaction, params ReadOnlySpan<(string Name, object Value)> parameters)
    {
        DbCommand command = fence.Command(text, transaction);
        foreach ((string name, object value) in parameters) command.AddParameter(name, value);
        return command;
    }
}
