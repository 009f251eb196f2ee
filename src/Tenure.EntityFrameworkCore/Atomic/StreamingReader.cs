using System.Collections;
using System.Collections.Concurrent;
using System.Data.Common;
using System.Reflection;
using System.Runtime.ExceptionServices;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Streams the rows of a query until another command needs the connection, and then keeps the rest in memory. It stands in for EF
/// Core's buffer, and reads each column with the same function, so each value has the type that the query expects.
/// </summary>
internal sealed class StreamingReader(DbDataReader source, IReadOnlyList<ReaderColumn?> columns) : DbDataReader
{
    /// <summary>So many rows share the cost of a change of threads.</summary>
    private const int SynchronousRows = 32;

    private static readonly MethodInfo ReadBoxed =
        typeof(StreamingReader).GetMethod(nameof(ReadColumn), BindingFlags.Static | BindingFlags.NonPublic)!;

    private static readonly ConcurrentDictionary<Type, ColumnReader> ColumnReaders = [];

    /// <summary>Npgsql reuses its reader for the next command, so nothing may touch the source after its end.</summary>
    private readonly string[] _names = [.. Enumerable.Range(0, source.FieldCount).Select(source.GetName)];

    /// <summary>Another task may need the connection while the query's loop reads.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    private readonly ConcurrentQueue<object[]> _rows = [];
    private ExceptionDispatchInfo? _failure;
    private object[]? _current;
    private bool _hasSourceEnded;
    private bool _isClosed;

    private delegate object ColumnReader(ReaderColumn column, DbDataReader source, int[] ordinals);

    public override int FieldCount => _names.Length;

    public override bool HasRows { get; } = source.HasRows;

    public override bool IsClosed => _isClosed;

    public override int Depth => 0;

    public override int RecordsAffected => -1;

    /// <summary>The columns of raw SQL may come in any order. EF Core accepts any name for a query's only column.</summary>
    private int[] Ordinals => field ??=
        [.. columns.Select((column, index) => column?.Name is { } name ? Math.Max(GetOrdinal(name), 0) : index)];

    public override object this[int ordinal] => GetValue(ordinal);

    public override object this[string name] => GetValue(GetOrdinal(name));

    /// <summary>Frees the connection.</summary>
    public Task BufferRestAsync() => FetchAsync(int.MaxValue);

    public override bool Read()
    {
        if (_rows.IsEmpty) Synchronously.Run(() => FetchAsync(SynchronousRows));
        return Advance();
    }

    public override async Task<bool> ReadAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        cancellationToken.ThrowIfCancellationRequested();
        await FetchAsync(1, cancellationToken);
        return Advance();
    }

    public override bool NextResult() => false;

    public override void Close()
    {
        if (!_isClosed) Synchronously.Run(CloseAsync);
    }

    /// <summary>EF Core keeps its last reader, also in a pool.</summary>
    public override Task CloseAsync()
    {
        _isClosed = true;
        _rows.Clear();
        return FetchAsync(0);
    }

    public override bool GetBoolean(int ordinal) => (bool)GetValue(ordinal);

    public override byte GetByte(int ordinal) => (byte)GetValue(ordinal);

    public override char GetChar(int ordinal) => (char)GetValue(ordinal);

    public override DateTime GetDateTime(int ordinal) => (DateTime)GetValue(ordinal);

    public override decimal GetDecimal(int ordinal) => (decimal)GetValue(ordinal);

    public override double GetDouble(int ordinal) => (double)GetValue(ordinal);

    public override float GetFloat(int ordinal) => (float)GetValue(ordinal);

    public override Guid GetGuid(int ordinal) => (Guid)GetValue(ordinal);

    public override short GetInt16(int ordinal) => (short)GetValue(ordinal);

    public override int GetInt32(int ordinal) => (int)GetValue(ordinal);

    public override long GetInt64(int ordinal) => (long)GetValue(ordinal);

    public override string GetString(int ordinal) => (string)GetValue(ordinal);

    public override object GetValue(int ordinal) => _current![ordinal];

    public override bool IsDBNull(int ordinal) => GetValue(ordinal) is DBNull;

    public override string GetName(int ordinal) => _names[ordinal];

    public override int GetOrdinal(string name) => Array.IndexOf(_names, name) is >= 0 and var exact
        ? exact
        : Array.FindIndex(_names, each => each.Equals(name, StringComparison.OrdinalIgnoreCase));

    public override string GetDataTypeName(int ordinal) => throw new NotSupportedException();

    public override Type GetFieldType(int ordinal) => throw new NotSupportedException();

    public override int GetValues(object[] values) => throw new NotSupportedException();

    public override long GetBytes(int ordinal, long dataOffset, byte[]? buffer, int bufferOffset, int length) =>
        throw new NotSupportedException();

    public override long GetChars(int ordinal, long dataOffset, char[]? buffer, int bufferOffset, int length) =>
        throw new NotSupportedException();

    public override IEnumerator GetEnumerator() => throw new NotSupportedException();

    private static object ReadColumn<T>(ReaderColumn column, DbDataReader source, int[] ordinals) =>
        ((ReaderColumn<T>)column).GetFieldValue(source, ordinals)!;

    /// <summary>An error that another command has met while buffering also reaches the query's loop, after the rows before it.</summary>
    private bool Advance()
    {
        if (_rows.TryDequeue(out _current)) return true;
        _failure?.Throw();
        return false;
    }

    /// <summary>Reads until so many rows wait in memory, and closes the source at its end or this reader's.</summary>
    private async Task FetchAsync(int count, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            if (_hasSourceEnded) return;
            while (_rows.Count < count && await source.ReadAsync(cancellationToken)) _rows.Enqueue(ReadRow());
            _hasSourceEnded = _isClosed || _rows.Count < count;
            // Some drivers hide the errors of unread rows in Dispose.
            if (_hasSourceEnded) await using (source) await source.CloseAsync();
        }
        catch (Exception exception)
        {
            _failure = ExceptionDispatchInfo.Capture(exception);
            if (!_hasSourceEnded) await source.DisposeAsync().AsTask().SuppressThrowing();
            _hasSourceEnded = true;
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }

    private object[] ReadRow()
    {
        object[] row = new object[_names.Length];
        for (int index = 0; index < columns.Count; index++)
        {
            if (columns[index] is not { } column) continue;
            ColumnReader read = ColumnReaders.GetOrAdd(
                column.Type, static type => ReadBoxed.MakeGenericMethod(type).CreateDelegate<ColumnReader>());
            row[Ordinals[index]] = source.IsDBNull(Ordinals[index]) ? DBNull.Value : read(column, source, Ordinals);
        }

        return row;
    }
}
