using System.Data.Common;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>Recognizes the commands that only roll back or release advisory locks. To refuse them would block the next leader.</summary>
internal static partial class Releases
{
    private const RegexOptions Sql = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const string Unlock = "pg_advisory_unlock(_shared|_all)?|RELEASE_LOCK|RELEASE_ALL_LOCKS";

    /// <summary>The release that this thread is about to send. MySqlConnector shows no text to <see cref="DriverCheck"/>.</summary>
    [ThreadStatic]
    private static (RunContext Run, string? Driver)? _next;

    /// <summary>Returns whether a command needs no check. While its run lasts, a rollback follows the rules of its transaction.</summary>
    public static bool Admit(DbCommand command, RunContext run)
    {
        string? driver = command.GetType().Namespace;
        bool isOver = run.IsOver;
        bool isRelease = Match(command.CommandText, driver, orRollback: isOver);
        _next = isRelease && isOver ? (run, driver) : null;
        return isRelease;
    }

    /// <summary>The same for the command that a driver is starting. Its text is null if the driver does not show it.</summary>
    public static bool Admit(string? text, string driver, RunContext run)
    {
        bool isAnnounced = _next == (run, driver);
        _next = null;
        return text is null ? isAnnounced : Match(text, driver, orRollback: true);
    }

    private static bool Match(string text, string? driver, bool orRollback)
    {
        if (!orRollback && !CallOfUnlock().IsMatch(text)) return false;
        bool hasBackslashEscapes = driver?.StartsWith("MySql", StringComparison.Ordinal) == true;
        string[] statements = StatementText.StatementsOf(StatementText.CodeOf(text, hasBackslashEscapes));
        return statements is not [] && statements.All(each => IsUnlock(each) || (orRollback && Rollback().IsMatch(each)));

        static bool IsUnlock(string code) => StartOfQuery().IsMatch(code) && CallOfUnlock().IsMatch(code) && !MayWrite().IsMatch(code);
    }

    [GeneratedRegex(@"^ROLLBACK\b[\w\s]*\z", Sql)]
    private static partial Regex Rollback();

    [GeneratedRegex(@"^(SELECT|DO)\b", Sql)]
    private static partial Regex StartOfQuery();

    [GeneratedRegex($@"\b({Unlock})\s*\(", Sql)]
    private static partial Regex CallOfUnlock();

    /// <summary>Any other function could write. The known ones compute a lock's key.</summary>
    [GeneratedRegex($@"\bINTO\b|\b(?!({Unlock}|hashtext|hashtextextended|CAST|CONCAT|SELECT|FROM)\b)\w+\s*\(", Sql)]
    private static partial Regex MayWrite();
}
