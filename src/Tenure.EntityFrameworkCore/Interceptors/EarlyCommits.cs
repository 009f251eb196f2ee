using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Refuses the statements that would commit a part of a claimed tick. One that it misses, as in a procedure, is still reported
/// when the transaction ends.
/// </summary>
internal static class EarlyCommits
{
    public static void ThrowIfInTick(DbCommand command, CommandEventData eventData)
    {
        TickClaim? claim = CheckedTransaction.Find(command.Connection!, command.Transaction)?.Claim;
        if (claim is not { Row: { OwnsTransaction: true, Provider.CommitsEachSchemaChange: true } }) return;
        if (TransactionStatements.FindImplicitCommit(Writes.CodeOf(command, eventData)) is not { } verb) return;
        throw new FenceException(
            FenceProblem.TransactionAborted,
            $"{verb} would commit a part of the tick of '{claim.Row.Scope}', so it was not "
            + "run. Use DELETE or a temporary table, or run it before the tick's transaction.");
    }
}
