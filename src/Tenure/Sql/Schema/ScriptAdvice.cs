namespace Tenure;

/// <summary>The sentences of error messages that say how to get the script of <see cref="TenureTables"/>.</summary>
internal static class ScriptAdvice
{
    /// <summary>Ends the advice for a missing fence, which has only the common cause: nobody has created it.</summary>
    public const string OtherCauses = "For other causes, see docs/start/troubleshooting.md.";

    private const string Purpose = "To create all that is missing, ";

    /// <summary>Whether the error advises to create tables.</summary>
    public static bool IsIn(Exception error) => error.Message.Contains(Purpose, StringComparison.Ordinal);

    /// <param name="provider">The database.</param>
    /// <param name="schema">The schema of PostgreSQL's elections; null for the default.</param>
    /// <param name="table">The table of elections; null for the default.</param>
    public static string ForElections(SqlProvider provider, string? schema, string? table) =>
        Purpose + Ways(Script(provider, Flag("--election-schema", schema) + Flag("--election-table", table)));

    public static string ForFence(FenceTable table, string? scope, bool isGroup) => Purpose + WaysForFence(table, scope, isGroup);

    /// <summary>The end of a sentence.</summary>
    public static string WaysForFence(FenceTable table, string? scope, bool isGroup) => Ways(ScriptForFence(table, scope, isGroup));

    /// <summary>The end of a sentence, without the way of EF Core.</summary>
    public static string ScriptForFence(FenceTable table, string? scope, bool isGroup)
    {
        bool isDefault = table.Name == table.Provider.Fences(SqlFenceOptions.DefaultTable).Name;
        string fence = Flag(isGroup ? "--group" : "--scope", scope);
        return Script(table.Provider, fence + Flag("--table", isDefault ? null : table.Name));
    }

    private static string Ways(string script) =>
        $"add modelBuilder.HasTenureTables and a migration in EF Core (EnsureCreated skips a database that has any table), or {script}";

    private static string Script(SqlProvider provider, string flags) =>
        "apply the output of "
        + $"`tenure fence sql {provider.CommandLineNames[^1]} --all{flags}{(provider.HasUsers ? " --grant USER" : "")}`";

    /// <summary>Quotes the value for a shell if it needs that.</summary>
    private static string Flag(string name, string? value)
    {
        if (value is null) return "";
        bool isPlain = value.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.' or '/');
        return isPlain ? $" {name} {value}" : $" {name} '{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }
}
