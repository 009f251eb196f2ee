using System.Collections;
using System.Collections.ObjectModel;
using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Tenure;

/// <summary>
/// The rows of a command that has a transaction of its own, or that closes its connection. Closing the reader commits the
/// transaction, unless reading has failed.
/// </summary>
/// <remarks>
/// EF Core's own event for a closing reader is not enough. A retrying execution strategy buffers the rows, and the event
/// then comes after the strategy has returned, or never if the buffering fails.
/// </remarks>
internal sealed class CommittingReader(DbDataReader reader, CommandTransaction? transaction) : DbDataReader, IDbColumnSchemaGenerator
{
    private bool _hasFailed;
    private bool _isClosed;

    /// <summary>A driver may reuse its reader for the commit.</summary>
    private int? _recordsAffected;

    public DbTransaction? OpenTransaction => _isClosed ? null : transaction?.Inner;

    public Func<Task>? OnClosedAsync { get; init; }

    public override int Depth => reader.Depth;

    public override int FieldCount => reader.FieldCount;

    public override bool HasRows => reader.HasRows;

    public override bool IsClosed => _isClosed;

    public override int RecordsAffected => _recordsAffected ?? reader.RecordsAffected;

    public override object this[int ordinal] => reader[ordinal];

    public override object this[string name] => reader[name];

    public bool Wraps(DbDataReader other) => other == reader;

    public override bool Read() => Advance(static reader => reader.Read()) || End(transaction is { EndsWithRows: true, HasSeveral: false });

    public override bool NextResult() => Advance(static reader => reader.NextResult()) || End(transaction is { EndsWithRows: true });

    /// <remarks>Only SQLite commits with the last row, and it never waits.</remarks>
    public override Task<bool> ReadAsync(CancellationToken cancellationToken) => transaction?.EndsWithRows == true
        ? base.ReadAsync(cancellationToken)
        : AdvanceAsync(static (reader, token) => reader.ReadAsync(token), cancellationToken);

    public override Task<bool> NextResultAsync(CancellationToken cancellationToken) => transaction?.EndsWithRows == true
        ? base.NextResultAsync(cancellationToken)
        : AdvanceAsync(static (reader, token) => reader.NextResultAsync(token), cancellationToken);

    public override void Close()
    {
        if (_isClosed) return;
        _isClosed = true;
        try
        {
            using (transaction)
            {
                // Some drivers hide the errors of unread rows in Dispose.
                using (reader) reader.Close();
                _recordsAffected = reader.RecordsAffected;
                if (!_hasFailed) transaction?.Commit();
            }
        }
        finally
        {
            if (OnClosedAsync is not null) Synchronously.Run(OnClosedAsync);
        }
    }

    public override async Task CloseAsync()
    {
        CallerContext.Leave();
        if (_isClosed) return;
        _isClosed = true;
        try
        {
            await using (transaction)
            {
                await using (reader) await reader.CloseAsync();
                _recordsAffected = reader.RecordsAffected;
                if (!_hasFailed && transaction is not null) await transaction.CommitAsync();
            }
        }
        finally
        {
            if (OnClosedAsync is not null) await OnClosedAsync();
        }
    }

    public override async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        await CloseAsync();
        await base.DisposeAsync();
    }

    public override bool GetBoolean(int ordinal) => reader.GetBoolean(ordinal);

    public override byte GetByte(int ordinal) => reader.GetByte(ordinal);

    public override char GetChar(int ordinal) => reader.GetChar(ordinal);

    public override string GetDataTypeName(int ordinal) => reader.GetDataTypeName(ordinal);

    public override DateTime GetDateTime(int ordinal) => reader.GetDateTime(ordinal);

    public override decimal GetDecimal(int ordinal) => reader.GetDecimal(ordinal);

    public override double GetDouble(int ordinal) => reader.GetDouble(ordinal);

    [return: DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicFields | DynamicallyAccessedMemberTypes.PublicProperties)]
    public override Type GetFieldType(int ordinal) => reader.GetFieldType(ordinal);

    public override float GetFloat(int ordinal) => reader.GetFloat(ordinal);

    public override Guid GetGuid(int ordinal) => reader.GetGuid(ordinal);

    public override short GetInt16(int ordinal) => reader.GetInt16(ordinal);

    public override int GetInt32(int ordinal) => reader.GetInt32(ordinal);

    public override long GetInt64(int ordinal) => reader.GetInt64(ordinal);

    public override string GetName(int ordinal) => reader.GetName(ordinal);

    public override Stream GetStream(int ordinal) => reader.GetStream(ordinal);

    public override string GetString(int ordinal) => reader.GetString(ordinal);

    public override TextReader GetTextReader(int ordinal) => reader.GetTextReader(ordinal);

    public override object GetValue(int ordinal) => reader.GetValue(ordinal);

    public override T GetFieldValue<T>(int ordinal) => reader.GetFieldValue<T>(ordinal);

    public override int GetOrdinal(string name) => reader.GetOrdinal(name);

    public override int GetValues(object[] values) => reader.GetValues(values);

    public override bool IsDBNull(int ordinal) => reader.IsDBNull(ordinal);

    public override long GetBytes(int ordinal, long dataOffset, byte[]? buffer, int bufferOffset, int length) =>
        reader.GetBytes(ordinal, dataOffset, buffer, bufferOffset, length);

    public override long GetChars(int ordinal, long dataOffset, char[]? buffer, int bufferOffset, int length) =>
        reader.GetChars(ordinal, dataOffset, buffer, bufferOffset, length);

    public override DataTable? GetSchemaTable() => reader.GetSchemaTable();

    public ReadOnlyCollection<DbColumn> GetColumnSchema() => reader.GetColumnSchema();

    public override IEnumerator GetEnumerator() => new DbEnumerator(this);

    /// <summary>Returns false, because there is nothing more to read.</summary>
    private bool End(bool commits)
    {
        if (!commits || _hasFailed) return false;
        using CommandTransaction ending = transaction!;
        transaction = null;
        ending.Commit();
        return false;
    }

    private bool Advance(Func<DbDataReader, bool> step)
    {
        try
        {
            return step(reader);
        }
        catch
        {
            _hasFailed = true;
            throw;
        }
    }

    private async Task<bool> AdvanceAsync(Func<DbDataReader, CancellationToken, Task<bool>> step, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        try
        {
            return await step(reader, cancellationToken);
        }
        catch
        {
            _hasFailed = true;
            throw;
        }
    }
}
