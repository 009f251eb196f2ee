namespace Tenure;

/// <summary>The sentences of error messages that say how to get the script of <see cref="TenureTables"/>.</summary>
internal static class ScriptAdvice
{
    public const string ForTenants = "Each tenant's database needs the fence too.";

    private const string Purpose = "To create all that is missing, ";

    /// <param name="provider">The database.</param>
    /// <param name="schema">The schema of PostgreSQL's elections; null for the default.</param>
    /// <param name="table">The table of elections; null for the default.</param>
    public static string ForElections(SqlProvider provider, string? schema, string? table) =>
        Purpose + Ways(provider, Flag("--election-schema", schema) + Flag("--election-table", table));

    public static string ForFence(FenceTable table, string? scope, bool isGroup) => Purpose + WaysForFence(table, scope, isGroup);

    /// <summary>The end of a sentence.</summary>
    public static string WaysForFence(FenceTable table, string? scope, bool isGroup)
    {
        bool isDefault = table.Name == table.Provider.Fences(SqlFenceOptions.DefaultTable).Name;
        string fence = Flag(isGroup ? "--group" : "--scope", scope);
        return Ways(table.Provider, fence + Flag("--table", isDefault ? null : table.Name));
    }

    private static string Ways(SqlProvider provider, string flags) =>
        "add modelBuilder.HasTenureTables and a migration in EF Core (EnsureCreated skips a database that has any table), "
        + "or apply the output of "
        + $"`tenure fence sql {provider.CommandLineNames[^1]} --all{flags}{(provider.HasUsers ? " --grant USER" : "")}`";

    /// <summary>Quotes the value for a shell if it needs that.</summary>
    private static string Flag(string name, string? value)
    {
        if (value is null) return "";
        bool isPlain = value.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.' or '/');
        return isPlain ? $" {name} {value}" : $" {name} '{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }
}
