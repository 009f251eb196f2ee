using System.Data.Common;
using System.Text;

namespace Tenure.Sql;

/// <summary>A row to read or to write.</summary>
/// <param name="Id">Its key.</param>
/// <param name="Write">Null for a read.</param>
internal readonly record struct RecordRow(string Id, RecordWrite? Write = null);

/// <param name="Name">The record's name.</param>
/// <param name="Version">The new version, which is random.</param>
/// <param name="Content">The new content.</param>
/// <param name="Expected">The version to replace; null for a new row.</param>
internal sealed record RecordWrite(string Name, string Version, ReadOnlyMemory<byte> Content, string? Expected);

/// <summary>A table of records, as one connection reaches it.</summary>
/// <remarks>
/// All calls block, because the drivers' asynchronous methods need the thread pool. A statement that has started is not cancelled:
/// the command timeout ends it.
/// </remarks>
internal sealed class RecordRows(RecordTable table, DbConnection open, TimeSpan timeout)
{
    /// <summary>The result of a write that may have succeeded, but whose row has yet another version by now.</summary>
    public static readonly object Overtaken = new();

    private int TimeoutSeconds => (int)Math.Ceiling(timeout.TotalSeconds);

    /// <summary>Returns a <see cref="VersionedContent"/> or null for each row.</summary>
    public object?[] Read(RecordRow[] rows)
    {
        using DbCommand command = RowsCommand(table.Read(rows.Length), rows);
        using DbDataReader reader = Execute(command.ExecuteReader);
        Dictionary<string, VersionedContent> found = [];
        while (reader.Read())
            found[table.HasBatches ? reader.GetString(2) : rows[0].Id] = new(reader.GetFieldValue<byte[]>(1), reader.GetString(0));
        return [.. rows.Select(row => found.GetValueOrDefault(row.Id))];
    }

    /// <summary>
    /// Inserts or updates the rows. Returns the new version of each, or null if it has another than the expected one, or
    /// <see cref="Request.Skipped"/>, or <see cref="Overtaken"/>. Of several writes to one row, only one is sent.
    /// </summary>
    public object?[] Write(RecordRow[] rows)
    {
        // The order keeps the insertions of two processes from a deadlock.
        RecordRow[] ordered = [.. rows.OrderBy(row => row.Id, StringComparer.Ordinal)];
        Dictionary<RecordRow, object?> results = [];
        try
        {
            RecordRow[] sent = [.. Prepare(ordered, results).DistinctBy(row => row.Id)];
            int written = sent is [] ? 0 : Send(sent);
            if (written >= sent.Length) Array.ForEach(sent, row => results[row] = row.Write!.Version);

            RecordRow[] unknown = [.. ordered.Where(row => !results.ContainsKey(row))];
            if (unknown is not []) FindResults(unknown, written < sent.Length ? written : 0, results);
        }
        catch (DbException exception) when (table.EndSession is not null && table.Provider.Classify(exception) == SqlErrorKind.ReadOnly)
        {
            throw LeaveReadOnly();
        }

        return [.. rows.Select(row => results[row])];
    }

    public List<string> List(string ending)
    {
        using DbCommand command = RowsCommand(table.List, rows: []);
        command.AddParameter("@pattern", $"%{ending}");
        using DbDataReader rows = Execute(command.ExecuteReader);
        List<string> names = [];
        while (rows.Read()) names.Add(rows[0] is byte[] utf8 ? Encoding.UTF8.GetString(utf8) : rows.GetString(0));
        return names;
    }

    public int Create()
    {
        using DbCommand command = Command(table.Create);
        return command.ExecuteNonQuery();
    }

    public List<string> Check() => table.Check(Command);

    /// <summary>Returns the rows that are worth a write, and stores the refusals. No row must wait for the lock of another.</summary>
    private RecordRow[] Prepare(RecordRow[] rows, Dictionary<RecordRow, object?> results)
    {
        if (rows[0].Write!.Expected is null || table.FindFree(rows.Length) is not { } query)
        {
            using DbCommand check = Command("");
            return table.IsReadOnly(check) ? throw LeaveReadOnly() : rows;
        }

        Dictionary<string, string> free = [];
        bool isWritable = true;
        using (DbCommand command = RowsCommand(query, rows))
        using (DbDataReader reader = command.ExecuteReader())
        {
            while (reader.Read())
            {
                free[reader.GetString(0)] = reader.GetString(1);
                isWritable = Convert.ToBoolean(reader.GetValue(2), provider: null);
            }
        }

        if (!isWritable) throw LeaveReadOnly();
        foreach (RecordRow row in rows)
        {
            if (free.TryGetValue(row.Id, out string? version) && version != row.Write!.Expected) results[row] = null;
        }

        return [.. rows.Where(row => free.ContainsKey(row.Id) && !results.ContainsKey(row))];
    }

    /// <summary>
    /// Finds out which rows of a batch were written. A server only counts the rows that it has written, so the versions have to show
    /// which these are.
    /// </summary>
    /// <param name="rows">Those that were not sent, or are a part of a write that has not changed them all.</param>
    /// <param name="written">How many of them have been written.</param>
    /// <param name="results">Receives theirs.</param>
    private void FindResults(RecordRow[] rows, int written, Dictionary<RecordRow, object?> results)
    {
        string?[] stored = table.HasBatches ? [.. Read(rows).Select(found => ((VersionedContent?)found)?.Version)] : [null];
        bool areAllFound = rows.Where((row, index) => stored[index] == row.Write!.Version).Count() >= written;
        foreach ((RecordRow row, string? version) in rows.Zip(stored))
        {
            if (version == row.Write!.Version) results[row] = version;
            else if (version is not null && version == row.Write.Expected) results[row] = Request.Skipped;
            else results[row] = areAllFound ? null : Overtaken;
        }
    }

    /// <summary>
    /// Ends a session on a read-only server, and returns the error to throw. An administrator's account can write to a read-only replica,
    /// and would lead there while another candidate leads on the primary. The session is ended, because after a failover, the host name
    /// may resolve to the new primary.
    /// </summary>
    private IOException LeaveReadOnly()
    {
        using DbCommand end = Command(table.EndSession!);
        end.ExecuteNonQuery();
        return new IOException("The server is read-only, probably because it is a replica. Connect to the primary.");
    }

    private int Send(RecordRow[] rows)
    {
        string text = rows[0].Write!.Expected is null ? table.Insert(rows.Length) : table.Update(rows.Length);
        using DbCommand command = RowsCommand(text, rows);
        for (int index = 0; index < rows.Length; index++)
        {
            RecordWrite write = rows[index].Write!;
            command.AddParameter(RecordTable.Parameter("@version", index), write.Version);
            command.AddParameter(RecordTable.Parameter("@content", index), table.Provider.ContentParameter(write.Content));
            if (write.Expected is null) command.AddParameter(RecordTable.Parameter("@name", index), table.Encode(write.Name));
            else command.AddParameter(RecordTable.Parameter("@expected", index), write.Expected);
        }

        return Execute(() => table.Write(command));
    }

    private DbCommand RowsCommand(string text, RecordRow[] rows)
    {
        // The server's limit comes second, so it only concerns a session that the driver has left.
        DbCommand command = Command(table.LimitLockWait(text, TimeoutSeconds + 1));
        for (int index = 0; index < rows.Length; index++) command.AddParameter(RecordTable.Parameter("@id", index), rows[index].Id);
        return command;
    }

    /// <summary>Runs a statement, and fails for a missing table only if the table is really missing.</summary>
    private T Execute<T>(Func<T> statement)
    {
        try
        {
            return statement();
        }
        catch (DbException exception) when (table.Provider.Classify(exception) == SqlErrorKind.NoTable
            && table.Provider.RefreshSchema(table.Name) is { } refresh)
        {
            using (DbCommand command = Command(refresh)) command.ExecuteNonQuery();
            return statement();
        }
    }

    private DbCommand Command(string text)
    {
        DbCommand command = open.CreateCommand();
        command.CommandText = text;
        command.CommandTimeout = TimeoutSeconds;
        return command;
    }
}
