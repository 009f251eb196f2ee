using System.Data.Common;

namespace Tenure;

// The raise before a work's first read in a database that the host does not know.
public sealed partial class SqlFence
{
    /// <summary>Returns what a host raises if it has no database for this fence.</summary>
    internal IFence WithoutDatabase() => IsGroup ? MemoryFence.ForGroup(Scope) : new DeferredFence(Scope);

    internal bool HasRaised(DbConnection connection, FencingToken token) => Raiser(token).HasRaised(Row(connection, token), token);

    /// <summary>
    /// Raises the fence, unless the connection cannot write for the leader anyway: it leads to a read replica or to a database
    /// without the fence, or its user may only read. Returns false in these cases.
    /// </summary>
    internal async Task<bool> TryRaiseAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken)
    {
        FenceRow row = Row(connection, token);
        try
        {
            if (!HasRaised(connection, token))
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
