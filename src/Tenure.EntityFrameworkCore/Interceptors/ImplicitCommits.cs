using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Refuses the statements with which MariaDB and MySQL would commit a part of a tick or a startup step. One that it misses, as
/// in a procedure, is still reported when the transaction ends.
/// </summary>
internal static partial class ImplicitCommits
{
    public static void ThrowIfInOneEffect(DbCommand command, CommandEventData eventData, FencingToken token)
    {
        if (!Writes.IsRaw(eventData)) return;
        TickClaim? claim = CheckedTransaction.Find(command.Connection!, command.Transaction)?.Claim;
        StepTransaction? step = Providers.Find(eventData.Context!)?.CommitsEachSchemaChange == true ? StepTransaction.Of(token) : null;
        if (step is null && claim is not { Row: { OwnsTransaction: true, Provider.CommitsEachSchemaChange: true } }) return;
        Match statement = Statement().Match(TextOrComment().Replace(command.CommandText, " "));
        if (!statement.Success) return;
        if (step is not null) throw step.Refuse($"{statement.Groups["verb"].Value} would commit a part of the step");
        throw new FenceException(
            FenceProblem.TransactionAborted,
            $"{statement.Groups["verb"].Value} would commit a part of the tick of '{claim!.Row.Scope}', so it was not "
            + "run. Use DELETE or a temporary table, or run it before the tick's transaction.");
    }

    [GeneratedRegex("""'(\\.|[^'\\])*'|"(\\.|[^"\\])*"|`[^`]*`|/\*.*?\*/|(--\s|#)[^\n]*""", RegexOptions.Singleline)]
    private static partial Regex TextOrComment();

    [GeneratedRegex(
        @"(^|;)\s*(?<verb>TRUNCATE|ALTER|RENAME|OPTIMIZE|LOCK|(ANALYZE|REPAIR)\s+TABLE|START\s+TRANSACTION"
        + @"|(CREATE|DROP)(?!\s+((OR\s+REPLACE\s+)?TEMPORARY|PREPARE)\b))\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Statement();
}
