using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Refuses the statements with which MariaDB and MySQL would commit a part of a tick. One that it misses, as in a
/// procedure, is still reported when the tick ends.
/// </summary>
internal static partial class ImplicitCommits
{
    public static void ThrowIfInTick(DbCommand command, CommandEventData eventData)
    {
        if (eventData.CommandSource is not (CommandSource.ExecuteSqlRaw or CommandSource.FromSqlQuery)) return;
        TickClaim? claim = CheckedTransaction.Find(command.Connection!, command.Transaction)?.Claim;
        if (claim is not { Row: { OwnsTransaction: true, Provider.CommitsEachSchemaChange: true } }) return;
        Match statement = Statement().Match(TextOrComment().Replace(command.CommandText, " "));
        if (!statement.Success) return;
        throw new FenceException(
            FenceProblem.TransactionAborted,
            $"{statement.Groups["verb"].Value} would commit a part of the tick of '{claim.Row.Scope}', so it was not "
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
