using System.Data;
using System.Data.Common;
using Tenure.Jobs;

namespace Tenure;

/// <summary>Stores a tick in a fenced transaction, unless it is done.</summary>
/// <remarks>
/// A random id of the transaction is stored with the tick. It shows when two connection strings lead to the same table. While
/// the work runs, the id is negative, so a commit that comes too early leaves evidence for the next attempt.
/// </remarks>
internal sealed class TickClaim(SqlFence fence, FenceRow row, FencingToken token, Tick tick)
{
    /// <summary>How often a transaction begins again because another one has advanced the position meanwhile.</summary>
    private const int MaxConflicts = 20;

    /// <summary>How far the clock of a replica may be ahead of the database's, in seconds.</summary>
    private const int MaxClockSkew = 60;

    private readonly PositionRows _positions = new(row);
    private readonly long _time = tick.Time.ToUnixTimeMilliseconds();
    private readonly long _id = Random.Shared.NextInt64(1, long.MaxValue);

    /// <summary>Returns null if the tick is done. Nothing of the caller's is in the transaction yet, so it can begin again.</summary>
    public async Task<DbTransaction?> BeginAsync(IsolationLevel level, CancellationToken cancellationToken)
    {
        DbException? unusable = null;
        for (int conflicts = 0; conflicts < MaxConflicts; conflicts++)
        {
            DbTransaction transaction = await fence.BeginAsync(row, token, level, cancellationToken);
            bool isStored = false;
            bool hasTriedToCreate = unusable is not null;
            unusable = null;
            try
            {
                if (await LockAsync(PositionTables.TickKind, first: _time - 1) is not var (last, now)) continue;
                if (await LockAsync(PositionTables.TransactionKind, first: 0) is not var (lastId, _)) continue;
                if (tick.IsCoveredBy(last)) return Skip(last, lastId, now);
                isStored = await TryStoreAsync(transaction, last, lastId, cancellationToken);
                if (!isStored) continue;
                return transaction;
            }
            catch (DbException exception) when (row.Classify(exception) == SqlErrorKind.Conflict)
            {
                continue;
            }
            catch (DbException exception) when (_positions.IsUnusable(exception))
            {
                unusable = exception;
            }
            finally
            {
                if (!isStored) await Rollback.OrCloseAsync(transaction, row.Connection);
            }

            // The fence exists, so an earlier version has provisioned it without these tables.
            if (hasTriedToCreate) throw _positions.Unusable(await _positions.ReadUserAsync(cancellationToken), unusable);
            await _positions.TryCreateAsync(cancellationToken);

            Task<(long, long)?> LockAsync(string kind, long first) => _positions.LockAsync(transaction, kind, first, cancellationToken);
        }

        throw new FenceException(
            FenceProblem.Busy,
            $"The tick {tick} could not be stored in {row.Table.Positions.PositionName} in {MaxConflicts} attempts: other "
            + "transactions keep changing the job's row, or a trigger or a policy ignores the update. Nothing was written.");
    }

    /// <summary>Records that the transaction has the tick's whole effect. Fails if the transaction has ended.</summary>
    public Task CompleteAsync(DbTransaction transaction, string? last)
    {
        // SqlClient would run the statements without a transaction that is over.
        if (transaction.Connection is null) throw new InvalidOperationException("The transaction has already ended.");
        return _positions.EndEffectAsync(transaction, -_id, _id, last);
    }

    /// <summary>Lets the run repeat a transaction whose outcome is unknown.</summary>
    public void Abandon() => TickUses.Remove(tick, _id);

    private async Task<bool> TryStoreAsync(DbTransaction transaction, long last, long lastId, CancellationToken cancellationToken)
    {
        // A caller who commits the transaction also decides when the effect is whole.
        long id = row.OwnsTransaction ? -_id : _id;
        if (!await _positions.TryReplaceAsync(transaction, PositionTables.TickKind, last, _time, cancellationToken)) return false;
        if (!await _positions.TryReplaceAsync(transaction, PositionTables.TransactionKind, lastId, id, cancellationToken)) return false;
        if (row.OwnsTransaction) await row.ExecuteAsync(row.Table.Positions.BeginEffect, transaction);
        TickUses.TryAdd(tick, _id);
        return true;
    }

    /// <summary>Returns null if skipping the tick loses no effect.</summary>
    /// <param name="last">The stored tick in milliseconds, which is not earlier than this one.</param>
    /// <param name="lastId">The id of its transaction; 0 if an earlier version has stored it.</param>
    /// <param name="now">The database's time, in seconds.</param>
    private DbTransaction? Skip(long last, long lastId, long now)
    {
        string stored = Tick.Format(
            DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(last, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())));
        // If the tick is in the future too, it comes from the same clock as the position, such as a test's.
        long future = (now + MaxClockSkew) * 1000;
        if (last > future && _time <= future)
        {
            throw new FenceException(
                FenceProblem.FutureTick,
                $"The job '{row.Scope}' has committed the tick {stored}, which is in the future by the database's clock, so all ticks "
                + $"until then would be skipped. Nothing was written for {tick}. Check the clocks, and then run: DELETE FROM "
                + $"{row.Table.Positions.PositionName} "
                + $"WHERE scope = '{Uri.EscapeDataString(row.Scope)}' AND kind = '{PositionTables.TickKind}';");
        }

        if (last == _time && lastId < 0)
        {
            throw new FenceException(
                FenceProblem.TransactionAborted,
                $"The tick {tick} was committed before its work had ended, so it may have only a part of its effect, and is not "
                + "repeated. Check its data. The work must not commit, and on MariaDB and MySQL must not run TRUNCATE or other DDL.");
        }

        if (!TickUses.TryAdd(tick, lastId != 0 ? lastId : (row.Place, row.Table.Name)))
        {
            throw new InvalidOperationException(
                $"This run has already used the tick {tick} in this database, so a second transaction for it would be skipped. "
                + $"Put all of the tick's writes into one call of {nameof(SqlFence.ExecuteOnceAsync)} or "
                + $"{nameof(SqlFence.BeginOnceAsync)}, or give each schema or context a table of fences of its own.");
        }

        token.Writes?.Logger.TickAlreadyCommitted(tick.Job, tick.Id, stored);
        return null;
    }
}
