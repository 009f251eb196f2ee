using System.Text.RegularExpressions;

namespace Tenure.EntityFrameworkCore;

/// <summary>What a migration's SQL may do. A wrong yes only makes the migration check or create a guard.</summary>
internal static partial class SchemaText
{
    public static bool MayCommit(string sql) => Commit().IsMatch(sql);

    /// <summary>Leaves out END, which mostly closes a CASE or a block.</summary>
    public static bool HasCommit(string sql) =>
        Commit().Matches(sql).Any(word => word.Value.Equals("COMMIT", StringComparison.OrdinalIgnoreCase));

    public static bool MayRemoveTriggers(string sql) => Removal().IsMatch(sql);

    public static bool MayChangeColumn(string sql, string table, string column) =>
        Mentions(sql, table) && Mentions(sql, column) && ColumnChange().IsMatch(sql);

    public static bool Mentions(string sql, string name) => sql.Contains(name, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"\b(COMMIT|END)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Commit();

    [GeneratedRegex(
        @"\b(DROP|(sp_)?RENAME|DISABLE|(CREATE|REPLACE)\s+TABLE|CALL|EXEC(UTE)?)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Removal();

    [GeneratedRegex(@"\bALTER\s+TABLE\b[^;]*\b(TYPE|DROP)\b", RegexOptions.IgnoreCase)]
    private static partial Regex ColumnChange();
}
