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

    /// <summary>Returns a <see cref="VersionedContent"/> or null for each row.</summary>
    public object?[] Read(RecordRow[] rows)
    {
        using DbCommand command = Command(table.Read(rows.Length));
        for (int index = 0; index < rows.Length; index++) command.AddParameter(RecordTable.Parameter("@id", index), rows[index].Id);
        using DbDataReader reader = Execute(command.ExecuteReader);
        Dictionary<string, VersionedContent> found = [];
        while (reader.Read())
            found[table.HasBatches ? reader.GetString(2) : rows[0].Id] = new(reader.GetFieldValue<byte[]>(1), reader.GetString(0));
        return [.. rows.Select(row => found.GetValueOrDefault(row.Id))];
    }

    /// <summary>
    /// Inserts or updates the rows. Returns the new version of each, or null if it has another than the expected one, or
    /// <see cref="Request.Skipped"/>, or <see cref="Overtaken"/>. Of several writes to one row, all but the first are skipped.
    /// </summary>
    public object?[] Write(RecordRow[] rows)
    {
        // The order keeps the insertions of two processes from a deadlock.
        RecordRow[] sent = [.. rows.DistinctBy(row => row.Id).OrderBy(row => row.Id, StringComparer.Ordinal)];
        using DbCommand command = WriteCommand(sent);
        int written = Execute(() => table.Write(command));
        Dictionary<RecordRow, object?> results = sent.Zip(ResultsOf(sent, written)).ToDictionary();
        return [.. rows.Select(row => results.GetValueOrDefault(row, Request.Skipped))];
    }

    public List<string> List(string ending)
    {
        using DbCommand command = Command(table.List);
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

    /// <summary>A server only counts the rows that it has written, so the versions have to show which these are.</summary>
    private IEnumerable<object?> ResultsOf(RecordRow[] sent, int written)
    {
        if (written >= sent.Length) return sent.Select(row => row.Write!.Version);
        if (!table.HasBatches) return [null];
        (RecordWrite Write, string? Stored)[] rows =
            [.. sent.Zip(Read(sent), (row, found) => (row.Write!, ((VersionedContent?)found)?.Version))];
        bool areAllFound = rows.Count(row => row.Stored == row.Write.Version) >= written;
        return rows.Select(row => row.Stored switch
        {
            { } version when version == row.Write.Version => version,
            { } version when version == row.Write.Expected => Request.Skipped,
            _ => areAllFound ? null : Overtaken,
        });
    }

    private DbCommand WriteCommand(RecordRow[] rows)
    {
        DbCommand command = Command(rows[0].Write!.Expected is null ? table.Insert(rows.Length) : table.Update(rows.Length));
        for (int index = 0; index < rows.Length; index++)
        {
            RecordWrite write = rows[index].Write!;
            command.AddParameter(RecordTable.Parameter("@version", index), write.Version);
            command.AddParameter(RecordTable.Parameter("@content", index), table.Provider.ContentParameter(write.Content));
            if (write.Expected is null) command.AddParameter(RecordTable.Parameter("@name", index), table.Encode(write.Name));
            else command.AddParameter(RecordTable.Parameter("@expected", index), write.Expected);
            command.AddParameter(RecordTable.Parameter("@id", index), rows[index].Id);
        }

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
        command.CommandTimeout = (int)Math.Ceiling(timeout.TotalSeconds);
        return command;
    }
}
