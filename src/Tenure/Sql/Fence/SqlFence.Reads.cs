using System.Data.Common;

namespace Tenure;

// The raise before a work's first read in a database that the host does not know.
public sealed partial class SqlFence
{
    /// <summary>Returns what a host raises if it has no database for this fence.</summary>
    internal IFence WithoutDatabase() => IsGroup ? MemoryFence.ForGroup(Scope) : new DeferredFence(Scope);

    internal bool HasRaised(DbConnection connection, FencingToken token) => Raiser(token).HasRaised(Row(connection, token), token);

    /// <summary>Whether the connection leads to a read replica, which can have no fenced transaction, and needs none.</summary>
    internal async Task<bool> IsReplicaAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken) =>
        !HasRaised(connection, token) && await Row(connection, token).CannotRaiseAsync(cancellationToken) == true;

    /// <summary>
    /// Whether a query runs as it is, because its database has no fence for this user, and it calls no function that writes. Such a
    /// database gets no table. No former leader can add a row there any more, so the query misses none of its writes.
    /// </summary>
    /// <param name="query">Its text does not write.</param>
    /// <param name="token">The run's token.</param>
    /// <param name="isInTransaction">A raise would then commit the application's transaction.</param>
    /// <param name="cancellationToken">Stops the check.</param>
    internal async Task<bool> NeedsNoFenceAsync(
        DbCommand query, FencingToken token, bool isInTransaction, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        FenceRow row = Row(query.Connection!, token, query.Transaction);
        bool isRestricted = FencedConnection.Find(row.Connection)?.IsRestricted == true;
        if (HasRaised(row.Connection, token) && !isRestricted) return false;
        bool hasFence = await (isInTransaction || isRestricted
            ? row.HasWritableTableAsync(cancellationToken)
            : TryRaiseAsync(row.Connection, token, createsTables: false, cancellationToken));
        if (hasFence) return false;
        string[] calls = [.. StoredFunctions.CallsIn(query.CommandText)];
        if (calls is []) return true;
        HashSet<string> writers =
            await StoredFunctions.ReadWritersAsync(row.Provider, row.Connection, query.Transaction, cancellationToken);
        return !writers.Overlaps(calls);
    }

    /// <summary>Raises the fence on a copy of a connection whose transaction a raise would commit.</summary>
    internal async Task RaiseBesideAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await using DbConnection? other = (connection as ICloneable)?.Clone() as DbConnection;
        if (other is null) return;
        await other.OpenAsync(cancellationToken);
        await TryRaiseAsync(other, token, createsTables: true, cancellationToken);
    }

    /// <summary>
    /// Raises the fence, unless the connection cannot write for the leader anyway: it leads to a read replica or to a database
    /// without the fence, or its user may only read. Returns false in these cases.
    /// </summary>
    internal async Task<bool> TryRaiseAsync(
        DbConnection connection, FencingToken token, bool createsTables, CancellationToken cancellationToken)
    {
        FenceRow row = Row(connection, token);
        try
        {
            if (!createsTables && !HasRaised(connection, token) && !await row.HasWritableTableAsync(cancellationToken)) return false;
            if (createsTables && !HasRaised(connection, token))
            {
                bool? cannotRaise = await row.CannotRaiseAsync(cancellationToken);
                if (cannotRaise ?? !await row.TryCreateTablesAsync(cancellationToken)) return false;
            }

            await Raiser(token).RaiseAsync(row, token, cancellationToken);
            return true;
        }
        catch (FenceRefusedException exception) when (exception.Problem is FenceProblem.StaleToken or FenceProblem.HeldByAnother)
        {
            // A former leader may read, because the fence refuses whatever it writes.
            return true;
        }
        catch (FenceException exception) when (
            exception.Problem is FenceProblem.NotProvisioned or FenceProblem.Denied or FenceProblem.LeaseEnded)
        {
            return false;
        }
        catch (FenceException exception)
        {
            FailedWrites.Report(token, exception);
            throw;
        }
        catch (DbException exception) when (
            row.Classify(exception) is SqlErrorKind.Denied or SqlErrorKind.ReadOnly or SqlErrorKind.NoDatabase)
        {
            return false;
        }
    }
}
