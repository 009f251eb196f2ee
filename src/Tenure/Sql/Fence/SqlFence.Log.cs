using System.Data;
using System.Data.Common;

namespace Tenure;

// The election's log, whose entries are numbered without gaps.
public sealed partial class SqlFence
{
    private const int MaxEntrySize = 256 * 1024;

    private const int MaxPageSize = 1000;

    /// <summary>
    /// Appends an entry to the election's log, and returns its number. Committed entries have the numbers 1, 2, 3 and so
    /// on, without a gap, and commit in that order. If the transaction is rolled back, the next entry gets the number.
    /// In a group, each partition has its own log.
    /// </summary>
    /// <remarks>Other transactions that append to this log wait until this one ends.</remarks>
    /// <param name="transaction">A fenced transaction, which may contain other writes.</param>
    /// <param name="token">The transaction's token.</param>
    /// <param name="content">At most 256 KiB.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ArgumentException">The content is too large.</exception>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token, or the transaction has ended.</exception>
    public async Task<long> AppendLogAsync(
        DbTransaction transaction, FencingToken token, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (content.Length > MaxEntrySize)
        {
            throw new ArgumentException(
                $"An entry of the log of '{Scope}' may have {MaxEntrySize} bytes, but this one has {content.Length}.", nameof(content));
        }

        long number = 0;
        await ChangeLogAsync(
            transaction, token, async (log, open) => number = await log.AppendAsync(open, content, cancellationToken), cancellationToken);
        return number;
    }

    /// <summary>Deletes the log's entries up to a number. The newest entry always stays, and no number is used again.</summary>
    /// <param name="transaction">A fenced transaction.</param>
    /// <param name="token">The transaction's token.</param>
    /// <param name="through">The number of the last entry to delete. All readers should have processed it.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    public Task TrimLogAsync(DbTransaction transaction, FencingToken token, long through, CancellationToken cancellationToken = default) =>
        ChangeLogAsync(transaction, token, (log, open) => log.TrimAsync(open, through, cancellationToken), cancellationToken);

    /// <inheritdoc cref="ReadLogAsync(DbConnection, long?, int, CancellationToken)"/>
    public Task<IReadOnlyList<SqlLogEntry>> ReadLogAsync(
        DbDataSource dataSource, long? after, int maxCount, CancellationToken cancellationToken = default) =>
        ReadEntriesAsync(dataSource, partition: null, after, maxCount, cancellationToken);

    /// <summary>
    /// Returns the entries that follow a position, in order, or none if there are none yet. Anybody can read, without a
    /// token. A reader that continues after the last number that it got never misses an entry.
    /// </summary>
    /// <param name="connection">A connection without a transaction. A closed one is opened, and closed again afterwards.</param>
    /// <param name="after">The last number that the reader has processed, 0 for none, or null to start at the oldest entry left.</param>
    /// <param name="maxCount">The maximum number of entries to return, from 1 to 1,000.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="FenceException">
    /// The next entry was deleted (<see cref="FenceProblem.Trimmed"/>), or the log has no table.
    /// </exception>
    public Task<IReadOnlyList<SqlLogEntry>> ReadLogAsync(
        DbConnection connection, long? after, int maxCount, CancellationToken cancellationToken = default) =>
        ReadEntriesAsync(connection, partition: null, after, maxCount, cancellationToken);

    /// <inheritdoc cref="ReadPartitionLogAsync(DbConnection, string, long?, int, CancellationToken)"/>
    public Task<IReadOnlyList<SqlLogEntry>> ReadPartitionLogAsync(
        DbDataSource dataSource, string partition, long? after, int maxCount, CancellationToken cancellationToken = default) =>
        ReadEntriesAsync(dataSource, partition ?? throw new ArgumentNullException(nameof(partition)), after, maxCount, cancellationToken);

    /// <summary>
    /// Reads the log of one partition of a group, as <c>ReadLogAsync</c> does for an election. The partition is given by
    /// its number or name, without the group's name.
    /// </summary>
    /// <inheritdoc cref="ReadLogAsync(DbConnection, long?, int, CancellationToken)" path="/exception"/>
    public Task<IReadOnlyList<SqlLogEntry>> ReadPartitionLogAsync(
        DbConnection connection, string partition, long? after, int maxCount, CancellationToken cancellationToken = default) =>
        ReadEntriesAsync(connection, partition ?? throw new ArgumentNullException(nameof(partition)), after, maxCount, cancellationToken);

    private async Task<IReadOnlyList<SqlLogEntry>> ReadEntriesAsync(
        DbDataSource dataSource, string? partition, long? after, int maxCount, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(dataSource);
        await using DbConnection connection = dataSource.CreateConnection();
        return await ReadEntriesAsync(connection, partition, after, maxCount, cancellationToken);
    }

    private async Task<IReadOnlyList<SqlLogEntry>> ReadEntriesAsync(
        DbConnection connection, string? partition, long? after, int maxCount, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (IsGroup && partition is null)
            throw new InvalidOperationException($"Each partition of '{Scope}' has its own log: call {nameof(ReadPartitionLogAsync)}.");
        if (ServesJobs)
            throw new InvalidOperationException($"Each job of '{Scope}' has its own log: use new SqlFence(tick.Job).");
        string scope = partition is null ? Scope : ScopeOf(partition);
        ArgumentOutOfRangeException.ThrowIfNegative(after ?? 0, nameof(after));
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxCount, MaxPageSize);
        PositionRows log = new(Row(connection, scope));
        bool wasClosed = connection.State == ConnectionState.Closed;
        if (wasClosed) await connection.OpenAsync(cancellationToken);
        try
        {
            List<SqlLogEntry> entries = await log.ReadEntriesAsync(after ?? 0, maxCount, cancellationToken);
            if (entries.Count == 0) return entries;
            long first = entries[0].Number;
            if (after is long processed && first != processed + 1) throw Trimmed(scope, processed, first);
            // If somebody has deleted an entry by hand, the page ends before it, and the next read reports it.
            return [.. entries.TakeWhile((entry, index) => entry.Number == first + index)];
        }
        catch (DbException exception) when (log.IsUnusable(exception))
        {
            throw log.Unusable(user: null, exception);
        }
        finally
        {
            if (wasClosed) await connection.CloseAsync();
        }
    }

    /// <summary>Checks the token again, because nothing else shows that the caller's transaction is a fenced one.</summary>
    private async Task ChangeLogAsync(
        DbTransaction transaction, FencingToken token, Func<PositionRows, DbTransaction, Task> change, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        (DbConnection connection, transaction) = WorkConnection.Unwrap(transaction);
        FenceRow row = Row(connection, token);
        if (!await row.LockAsync(transaction, token, cancellationToken)) throw NotRaised(token);
        PositionRows log = new(row);
        try
        {
            await change(log, transaction);
        }
        catch (DbException exception) when (log.IsUnusable(exception))
        {
            throw log.Unusable(user: null, exception);
        }
        catch (DbException exception) when (row.Classify(exception) == SqlErrorKind.NotIntact)
        {
            throw new FenceException(
                FenceProblem.TransactionAborted,
                $"The fenced transaction of {row.Subject} has ended, so nothing was appended. Repeat the whole transaction.",
                exception);
        }
    }

    private static FenceException Trimmed(string scope, long after, long first) => new(
        FenceProblem.Trimmed,
        $"The entries {after + 1} to {first - 1} of the log of '{scope}' were deleted before this reader got them. "
        + $"To continue without them, read after {first - 1}.");
}
