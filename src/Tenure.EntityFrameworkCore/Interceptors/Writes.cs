using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>Distinguishes the commands that only read from those that may write. In doubt, a command may write.</summary>
internal static partial class Writes
{
    /// <remarks>
    /// A SELECT can write only by calling a stored function, and those of SQL Server and SQLite cannot write. In a LINQ query,
    /// the call is either mapped in the model, or part of raw SQL that the query composes on. EF Core does not report the
    /// second, but always makes it a derived table.
    /// </remarks>
    public static bool MayWrite(DbCommand command, CommandEventData eventData)
    {
        DbContext context = eventData.Context!;
        string text = command.CommandText;
        if (SessionStatements.ChangesNoData(CodeOf(command, eventData)) || InspectsDatabase(text, eventData)) return false;
        if (eventData.CommandSource == CommandSource.FromSqlQuery) return FunctionsCanWrite(context) || !QueryText.OnlySelects(text);
        if (eventData.CommandSource != CommandSource.LinqQuery) return true;
        if (!FunctionsCanWrite(context)) return false;
        return (DerivedTable().IsMatch(text) && QueryText.MayCallFunction(text, context.Model))
            || context.Model.GetDbFunctions().Any(function => text.Contains(function.Name, StringComparison.Ordinal));
    }

    /// <summary>Whether raw SQL may end the fenced transaction without EF Core's knowledge.</summary>
    public static bool MayEndTransaction(DbCommand command, CommandEventData eventData) =>
        IsRaw(eventData) && EndOfTransaction().IsMatch(command.CommandText);

    public static bool MayChangeSchema(DbCommand command, CommandEventData eventData) =>
        IsRaw(eventData) && ChangeOfSchema().IsMatch(command.CommandText);

    /// <summary>Whether the command writes without the help of a function.</summary>
    public static bool SaysWrite(DbCommand command, CommandEventData eventData) =>
        eventData.CommandSource is CommandSource.SaveChanges || StatementText.Writes(CodeOf(command, eventData.Context!));

    /// <summary>The code of the application's own SQL; empty for EF Core's.</summary>
    public static string CodeOf(DbCommand command, CommandEventData eventData) =>
        IsRaw(eventData) ? CodeOf(command, eventData.Context!) : "";

    public static string CodeOf(DbCommand command, DbContext context) =>
        StatementText.CodeOf(command.CommandText, Providers.Find(context)?.HasBackslashEscapes == true);

    public static bool IsRaw(CommandEventData eventData) =>
        eventData.CommandSource is CommandSource.ExecuteSqlRaw or CommandSource.FromSqlQuery;

    /// <summary>
    /// Whether a migration's command only reads. The commands of <c>CanConnect</c> and <c>GetPendingMigrations</c> have the same source
    /// as a migration's own.
    /// </summary>
    private static bool InspectsDatabase(string text, CommandEventData eventData) =>
        eventData.CommandSource == CommandSource.Migrations && (eventData.ExecuteMethod == DbCommandMethod.ExecuteNonQuery
            ? ConnectionTest().IsMatch(text)
            : !StatementText.Writes(StatementText.CodeOf(text, hasBackslashEscapes: false)));

    private static bool FunctionsCanWrite(DbContext context) => Providers.Find(context)?.FunctionsCanWrite ?? true;

    [GeneratedRegex(@"^SELECT 1;?\s*\z")]
    private static partial Regex ConnectionTest();

    [GeneratedRegex(@"\b(search_path|SCHEMA|ROLE|USE)\b", RegexOptions.IgnoreCase)]
    private static partial Regex ChangeOfSchema();

    [GeneratedRegex(@"\b(COMMIT|ABORT|ROLLBACK(?!\s+TO\b))\b|(^|;)\s*END\b", RegexOptions.IgnoreCase)]
    private static partial Regex EndOfTransaction();

    [GeneratedRegex(@"\b(FROM|JOIN|LATERAL) \(")]
    private static partial Regex DerivedTable();
}
