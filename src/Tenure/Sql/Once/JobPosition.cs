using System.Data.Common;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>A job's position as somebody who does not lead the job reads and repairs it. It never changes the fence.</summary>
internal sealed class JobPosition(FenceRow row)
{
    /// <summary>SQL Server limits the parameters of a command.</summary>
    private const int MaxRowsPerCommand = 200;

    private readonly PositionRows _rows = new(row);

    /// <summary>Returns null if an operator has deleted the position, which says nothing about the job's effects.</summary>
    public async Task<FoundPosition?> ReadAsync(CancellationToken cancellationToken) =>
        PositionIn(await _rows.ReadLatestAsync(transaction: null, cancellationToken));

    /// <summary>
    /// Reads after a write that it then undoes. So it throws unless this user may change positions, and no standby responds, whose
    /// lag would look like a restore.
    /// </summary>
    public async Task<FoundPosition?> ReadAsWriterAsync(CancellationToken cancellationToken)
    {
        await using DbTransaction undone = await row.Connection.BeginTransactionAsync(cancellationToken);
        await _rows.LockAsync(undone, PositionTables.MissingKind, CommitHistory.NoTick, cancellationToken);
        FoundPosition? position = PositionIn(await _rows.ReadLatestAsync(undone, cancellationToken));
        await undone.RollbackAsync(cancellationToken);
        return position;
    }

    /// <summary>Returns the position and the ticks of the commit history.</summary>
    public async Task<long[]> ReadCommitsAsync(CancellationToken cancellationToken) =>
        CommitsIn(await _rows.ReadAllAsync(transaction: null, cancellationToken));

    /// <summary>Takes the commits of the future out of the position and its history, and returns them.</summary>
    /// <param name="readClock">It is read after the wait for a tick in progress.</param>
    /// <param name="keepsDone">Whether a rerun of these ticks must still find them committed.</param>
    /// <param name="cancellationToken">Cancels the commands.</param>
    public async Task<long[]> RewindAsync(Func<long> readClock, bool keepsDone, CancellationToken cancellationToken)
    {
        await using DbTransaction transaction = await row.Connection.BeginTransactionAsync(cancellationToken);
        await _rows.LockAsync(transaction, PositionTables.TickKind, CommitHistory.NoTick, cancellationToken);
        Dictionary<string, long> rows = await _rows.ReadAllAsync(transaction, cancellationToken);
        long now = readClock();
        if (rows.GetValueOrDefault(PositionTables.TickKind) <= now) return [];

        CommitRing ring = new(rows.GetValueOrDefault(CommitRing.HeadKind));
        (int dropped, TickCommit[] kept, TickCommit next) = CommitHistory.Rewind([.. ring.NewestFirst(rows)], now);
        long id = TransactionId.After(rows.GetValueOrDefault(PositionTables.TransactionKind));
        long[] early = [.. CommitsIn(rows).Where(tick => tick > now).Distinct()];
        List<(string, long)> changes =
        [
            .. ring.Without(dropped).Append(kept, recorded: next.Tick),
            .. early.Where(_ => keepsDone).Select(tick => (PositionTables.EarlyKind(tick), tick)),
            .. new CommitGaps(rows).EndAt(next.Tick),
            (PositionTables.TickKind, next.Tick),
            (PositionTables.TransactionKind, next.IsPartial ? -id : id),
        ];
        foreach ((string, long)[] some in changes.Chunk(MaxRowsPerCommand))
            await _rows.PutAsync(transaction, [.. some], last: null, cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return early;
    }

    private static FoundPosition? PositionIn(Dictionary<string, long> rows)
    {
        long tick = rows.GetValueOrDefault(PositionTables.TickKind, CommitHistory.NoTick);
        long id = rows.GetValueOrDefault(PositionTables.TransactionKind);
        return tick == CommitHistory.NoTick && id != 0 ? null : new FoundPosition(TransactionId.DatabaseOf(id), tick);
    }

    private static long[] CommitsIn(Dictionary<string, long> rows) =>
    [
        rows.GetValueOrDefault(PositionTables.TickKind, CommitHistory.NoTick),
        .. new CommitRing(rows.GetValueOrDefault(CommitRing.HeadKind)).NewestFirst(rows).Select(entry => entry.Tick),
    ];
}
