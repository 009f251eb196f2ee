using System.Data;
using System.Data.Common;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>Stores a tick in a fenced transaction, unless it is done.</summary>
/// <remarks>
/// A random id of the transaction is stored with the tick. It shows when two connection strings lead to the same table. While
/// the work runs, the id is negative, so a commit that comes too early leaves evidence for the next attempt. A past
/// tick that runs again leaves that evidence in its entry of the <see cref="CommitHistory"/> instead.
/// </remarks>
internal sealed class TickClaim(SqlFence fence, FenceRow row, FencingToken token, Tick tick, TickAttempt? attempt)
{
    /// <summary>How often a transaction begins again because another one has advanced the position meanwhile.</summary>
    private const int MaxConflicts = 20;

    /// <summary>How far the clock of a replica may be ahead of the database's, in seconds.</summary>
    private const int MaxClockSkew = 60;

    /// <summary>How long a claim waits for a lock that another transaction of the same run may hold.</summary>
    private static readonly TimeSpan SelfBlockTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Null outside a run, because a test may pass its own tick to a job twice.</summary>
    private readonly RunClaims? _ofRun = attempt?.Features.Get<RunClaims>();

    private readonly PositionRows _positions = new(row);
    private readonly long _time = tick.Time.ToUnixTimeMilliseconds();
    private long _id;
    private FoundPosition _found;

    /// <summary>The job's rows, if a rerun has read them before its transaction.</summary>
    private Dictionary<string, long>? _history;

    private bool _needsHistory;

    /// <summary>The change of a row that records the end of the work.</summary>
    private (string Kind, long Partial, long Whole) _completion;

    private enum Outcome
    {
        Stored,
        AlreadyDone,

        /// <summary>Another transaction has advanced the position since this one's snapshot.</summary>
        Conflict,
    }

    public FenceRow Row => row;

    public TickAttempt? Attempt => attempt;

    /// <summary>What the run expects of a transaction that the application commits through an ORM.</summary>
    public TickAttempt.Commit? Expected { get; init; }

    /// <summary>What to throw instead of storing the tick. The caller may still learn that it is done.</summary>
    public Exception? Refusal { get; init; }

    public bool IsCompleted { get; private set; }

    public bool IsCommitted => _found.IsCommitted;

    /// <summary>Returns null if the tick is done. Nothing of the caller's is in the transaction yet, so it can begin again.</summary>
    public async Task<DbTransaction?> BeginAsync(IsolationLevel level, CancellationToken cancellationToken)
    {
        DbException? unusable = null;
        for (int conflicts = 0; conflicts < MaxConflicts; conflicts++)
        {
            if (_needsHistory) _history = await _positions.ReadAllAsync(transaction: null, cancellationToken);
            DbTransaction transaction = await fence.BeginAsync(row, token, level, cancellationToken);
            bool isStored = false;
            bool hasTriedToCreate = unusable is not null;
            unusable = null;
            try
            {
                Outcome outcome = await TryClaimAsync(transaction, cancellationToken);
                if (outcome == Outcome.Conflict) continue;
                await row.RememberAsync(row.Table.Positions.PositionName, transaction, cancellationToken);
                isStored = outcome == Outcome.Stored;
                return isStored ? transaction : null;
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

            if (row.Classify(unusable) == SqlErrorKind.NoTable)
                await row.ThrowIfVanishedAsync(row.Table.Positions.PositionName, cancellationToken);

            // The fence exists, so an earlier version has provisioned it without these tables.
            if (hasTriedToCreate || row.Table is { AddsRows: true, CreatesTables: false })
                throw _positions.Unusable(await _positions.ReadUserAsync(cancellationToken), unusable);
            await _positions.TryCreateAsync(cancellationToken);
        }

        throw new FenceException(
            FenceProblem.Busy,
            $"The tick {tick} could not be stored in {row.Table.Positions.PositionName} in {MaxConflicts} attempts: other "
            + "transactions keep changing the job's row, or a trigger or a policy ignores the update. Nothing was written.");
    }

    /// <summary>Stores the tick in a caller's transaction whose token is checked. Returns false if it is done.</summary>
    public async Task<bool> JoinAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        if (CheckedTransaction.Find(row.Connection, transaction)?.Claim?.Row.OwnsTransaction == true) throw UsedTwice();
        _positions.HasJoined = true;
        FencedTransaction.On(row.Connection)?.IsOfEffect = true;
        try
        {
            Outcome outcome = await TryClaimAsync(transaction, cancellationToken);
            if (outcome != Outcome.Conflict) return outcome == Outcome.Stored;
        }
        catch (DbException exception) when (_positions.IsUnusable(exception))
        {
            // Creating the tables could commit the caller's transaction.
            throw _positions.Unusable(user: null, exception);
        }

        throw new FenceException(
            FenceProblem.Busy,
            $"The tick {tick} could not be claimed, because the job has committed since this transaction's snapshot. "
            + "Roll the transaction back, and repeat it.");
    }

    /// <inheritdoc cref="TickAttempt.ThrowIfCannotCommit"/>
    public void ThrowIfCannotCommit() => attempt?.ThrowIfCannotCommit();

    /// <summary>Records that the transaction has the tick's whole effect. Fails if the transaction has ended.</summary>
    public async Task CompleteAsync(DbTransaction transaction, string? first, string? last)
    {
        // SqlClient would run the statements without a transaction that is over.
        if (transaction.Connection is null) throw new InvalidOperationException("The transaction has already ended.");
        await _positions.EndEffectAsync(transaction, _completion.Kind, _completion.Partial, _completion.Whole, first, last);
        IsCompleted = true;
    }

    /// <summary>Whether the tick's work runs in a transaction that has checked this token in this table.</summary>
    public bool Covers(FenceRow other, FencingToken shown) =>
        row.OwnsTransaction && !IsCompleted && shown == token && other.Table.Name == row.Table.Name;

    public void OnCommitted()
    {
        _found = _found with { IsCommitted = true };
        attempt?.OnPosition(_found);
        Expected?.Confirm();
    }

    /// <summary>Lets the run repeat a transaction whose outcome is unknown.</summary>
    public void Abandon() => _ofRun?.Remove(_id);

    /// <inheritdoc cref="PositionRows.RestoreDatabaseAsync"/>
    public Task RestoreDatabaseAsync(DbTransaction transaction) => _positions.RestoreDatabaseAsync(transaction);

    private async Task<Outcome> TryClaimAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        attempt?.OnClaim();
        if (await LockUnlessSelfBlockedAsync(transaction, cancellationToken) is not { } stored) return Outcome.Conflict;

        // A locking read of all rows would also lock the gaps beside them, and delay the first ticks of other jobs until the commit.
        // ReadUncommitted locks no gaps, and the drivers leave it on the session, whose read could see half of another claim.
        bool readsHistoryFirst = tick.IsRerun && !_positions.HasJoined && row.Table.Positions.ReadAllAfterLock is not null
            && transaction.IsolationLevel != IsolationLevel.ReadUncommitted;
        _needsHistory = readsHistoryFirst && !stored.IsCurrent(_history);
        if (_needsHistory) return Outcome.Conflict;
        _id = TransactionId.After(stored.LastId);

        // A position that an operator has deleted says nothing about the job's effects.
        _found = new FoundPosition(TransactionId.DatabaseOf(_id), stored.WasDeleted ? long.MaxValue : stored.Last);
        attempt?.OnPosition(_found);
        Dictionary<string, long>? rows = tick.IsRerun ? _history ?? await _positions.ReadAllAsync(transaction, cancellationToken) : null;
        TickEffect effect = await FindEffectAsync(transaction, stored, rows, cancellationToken);
        bool isOvertaken = !tick.IsRerun && tick.IsCoveredBy(stored.Last);
        if (effect != TickEffect.Missing || isOvertaken) return Skip(effect, stored);
        ThrowIfCannotCommit();
        if (Refusal is not null) throw Refusal;

        // The rows are locked by now. A caller who catches a cancellation must not commit half of a claim.
        bool isStored = tick.IsCoveredBy(stored.Last)
            ? await TryStoreRerunAsync(transaction, stored, new(rows!), CancellationToken.None)
            : await TryAdvanceAsync(transaction, stored, CancellationToken.None);
        if (!isStored) return Outcome.Conflict;
        _ofRun?.TryAdd(_id);
        CheckedTransaction.Find(row.Connection, transaction)?.Claim = this;
        _ofRun?.Last = this;
        return Outcome.Stored;
    }

    /// <summary>
    /// Locks the job's position, with a timeout if the same run may already hold that lock. A nested call would wait for its own run for
    /// ever. Only the lock shows whether both use the same table.
    /// </summary>
    private async Task<Stored?> LockUnlessSelfBlockedAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        bool mayBeNested = _ofRun?.Last is { IsCompleted: false, Row.Connection: { State: ConnectionState.Open } other }
            && other != row.Connection && other.Database == row.Connection.Database;
        if (!mayBeNested) return await LockAsync(transaction, cancellationToken);
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(SelfBlockTimeout);
        try
        {
            return await LockAsync(transaction, timeout.Token);
        }
        catch (Exception) when (timeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw UsedTwice();
        }
    }

    /// <summary>Returns null if a row is newer than the transaction's snapshot.</summary>
    private async Task<Stored?> LockAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        (Dictionary<string, long> rows, long now) = await _positions.LockClaimAsync(transaction, cancellationToken);
        return rows.TryGetValue(PositionTables.TickKind, out long last)
            && rows.TryGetValue(PositionTables.TransactionKind, out long lastId)
            && rows.TryGetValue(CommitRing.HeadKind, out long head)
            ? new Stored(last, lastId, new CommitRing(head), now)
            : null;
    }

    private async Task<TickEffect> FindEffectAsync(
        DbTransaction transaction, Stored stored, Dictionary<string, long>? rows, CancellationToken cancellationToken)
    {
        if (tick.IsRerun && rows!.ContainsKey(PositionTables.EarlyKind(_time))) return TickEffect.Whole;
        if (!tick.IsCoveredBy(stored.Last)) return TickEffect.Missing;
        if (stored.Last == _time && stored.Position.IsPartial) return TickEffect.Partial;
        if (!NeedsOwnCommit(stored)) return TickEffect.Whole;
        rows ??= await _positions.ReadAllAsync(transaction, cancellationToken);
        TickEffect effect = CommitHistory.EffectOf(_time, stored.Position, stored.Commits.NewestFirst(rows));
        bool isConfirmedMissing = rows.TryGetValue(PositionTables.MissingKind, out long missing) && missing == _time;
        return effect == TickEffect.Unknown && (isConfirmedMissing || new CommitGaps(rows).Contains(_time)) ? TickEffect.Missing : effect;
    }

    /// <summary>
    /// Whether only the commit history can show that the tick is done. A run would otherwise succeed without an effect. A caller
    /// that creates its own ticks may rely on the position to drop an older one, unless a wrong clock has moved that position.
    /// </summary>
    private bool NeedsOwnCommit(Stored stored)
    {
        bool isPositionAhead = stored.Last / 1000 > stored.Now && _time <= stored.Future;
        return tick.IsRerun || (stored.Last != _time && (attempt is not null || isPositionAhead));
    }

    private Task<bool> TryAdvanceAsync(DbTransaction transaction, Stored stored, CancellationToken cancellationToken)
    {
        // A caller who commits the transaction also decides when the effect is whole.
        long id = row.OwnsTransaction ? -_id : _id;
        _completion = (PositionTables.TransactionKind, -_id, _id);
        TickCommit? position = stored.WasDeleted ? null : stored.Position;
        TickCommit[] entries = CommitHistory.Advance(_time, position, stored.Commits.Recorded);
        Replacement[] replaced = [new(PositionTables.TickKind, stored.Last, _time), new(PositionTables.TransactionKind, stored.LastId, id)];
        List<(string, long)> rows = stored.Commits.Append(entries, _time);
        if (tick.UndoneBefore > stored.Last && !stored.WasDeleted) rows.AddRange(CommitGaps.Add(stored.Last, _time));
        return TryStoreAsync(transaction, replaced, rows, cancellationToken);
    }

    private Task<bool> TryStoreRerunAsync(DbTransaction transaction, Stored stored, CommitGaps gaps, CancellationToken cancellationToken)
    {
        // The sign still belongs to the position's tick.
        long id = stored.Position.IsPartial ? -_id : _id;
        TickCommit whole = new(_time, CommitKind.Rerun);
        TickCommit begun = whole with { IsPartial = row.OwnsTransaction };
        _completion = (stored.Commits.NextKind, CommitRing.Encode(begun), CommitRing.Encode(whole));
        List<(string, long)> rows = [.. stored.Commits.Append([begun], stored.Commits.Recorded), .. gaps.Fill(_time, tick.UndoneBefore)];
        // An operator's confirmation must not outlast the entry.
        rows.Add((PositionTables.MissingKind, CommitHistory.NoTick));
        return TryStoreAsync(transaction, [new(PositionTables.TransactionKind, stored.LastId, id)], rows, cancellationToken);
    }

    /// <summary>
    /// Stores the claim's rows, and returns false after a conflict. Each commit changes the id, so replacing it fails if the commit
    /// history was read in an old snapshot.
    /// </summary>
    private async Task<bool> TryStoreAsync(
        DbTransaction transaction, Replacement[] replaced, List<(string, long)> rows, CancellationToken cancellationToken)
    {
        string? beginEffect = row.OwnsTransaction ? row.Table.Positions.BeginEffect : null;
        if (!_positions.MayHaveReadOldSnapshot)
        {
            foreach ((string kind, _, long next) in replaced) rows.Add((kind, next));

            // MySQL counts a changed row twice.
            return await _positions.PutAsync(transaction, rows, beginEffect, cancellationToken) >= rows.Count;
        }

        foreach ((string kind, long seen, long next) in replaced)
        {
            if (!await _positions.TryReplaceAsync(transaction, kind, seen, next, cancellationToken)) return false;
        }

        await _positions.PutAsync(transaction, rows, beginEffect, cancellationToken);
        return true;
    }

    /// <summary>Throws if skipping the tick could lose an effect.</summary>
    private Outcome Skip(TickEffect effect, Stored found)
    {
        // A rerun is skipped only for its own commit.
        long last = tick.IsRerun ? _time : found.Last;
        string stored = Tick.Format(
            DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(last, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())));
        // If the tick is in the future too, it comes from the same clock as the position, such as a test's.
        if (last > found.Future && _time <= found.Future)
        {
            throw new FenceException(
                FenceProblem.FutureTick,
                $"The job '{row.Scope}' has committed the tick {stored}, which is in the future by the database's clock, so all ticks "
                + $"until then would be skipped. Nothing was written for {tick}. Check the clocks, and use `tenure repair`.");
        }

        if (effect == TickEffect.Missing)
        {
            throw new FenceException(
                FenceProblem.FutureTick,
                $"The tick {tick} was never committed, but the later tick {stored} was: a clock was ahead, or the job's record has "
                + "gone back. Nothing was written. Check the clocks, use `tenure repair`, and run this tick again if it is still needed.");
        }

        if (effect == TickEffect.Unknown)
        {
            throw new FenceException(
                FenceProblem.UnknownTick,
                $"The database cannot determine whether the tick {tick} was committed: an earlier version of Tenure "
                + $"ran the job then, or it is older than the job's last {CommitHistory.Capacity} commits. Nothing was "
                + "written. Check its data. If its effect is missing, run this statement, and then the tick again: "
                + $"{_positions.PutScript(PositionTables.MissingKind, _time)};");
        }

        if (effect == TickEffect.Partial)
        {
            throw new FenceException(
                FenceProblem.TransactionAborted,
                $"The tick {tick} was committed before its work had ended, so it may have only a part of its effect, and is not "
                + "repeated. Check its data. The work must not commit, and on MariaDB and MySQL must not run TRUNCATE or other DDL.");
        }

        if (_ofRun?.TryAdd(found.LastId != 0 ? Math.Abs(found.LastId) : (row.Place, row.Table.Name)) == false)
            throw UsedTwice();

        token.Writes?.Logger.TickAlreadyCommitted(tick.Job, tick.Id, stored);
        return Outcome.AlreadyDone;
    }

    private InvalidOperationException UsedTwice() => new(
        $"This run has already used the tick {tick} in this database, so a second transaction for it would be skipped. "
        + $"Merge them into one call of {nameof(SqlFence.ClaimOnceAsync)}, whose transaction a second context joins with "
        + "SetDbConnection and UseTransaction, or use AddAtomicJob, or give each schema or context a table of fences of its own.");

    private sealed record Replacement(string Kind, long Seen, long Next);

    /// <param name="Last">The latest committed tick, in milliseconds.</param>
    /// <param name="LastId">The id of the last transaction; 0 if there is none, or its version stored no id.</param>
    /// <param name="Commits">The last commits.</param>
    /// <param name="Now">The database's time, in seconds.</param>
    private sealed record Stored(long Last, long LastId, CommitRing Commits, long Now)
    {
        public TickCommit Position => new(Last, CommitKind.Found, IsPartial: LastId < 0);

        /// <summary>No replica with a sound clock has started a later tick than this.</summary>
        public long Future => (Now + MaxClockSkew) * 1000;

        public bool WasDeleted => Last == CommitHistory.NoTick && LastId != 0;

        /// <summary>Whether nothing has committed since these rows were read.</summary>
        public bool IsCurrent(Dictionary<string, long>? rows) => rows?.GetValueOrDefault(PositionTables.TransactionKind) == LastId
            && rows.GetValueOrDefault(PositionTables.TickKind, CommitHistory.NoTick) == Last;
    }
}
