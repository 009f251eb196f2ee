using System.Data.Common;

namespace Tenure;

/// <summary>Compares connection strings as their driver reads them, with its synonyms and defaults.</summary>
internal static class ConnectionSettings
{
    private static readonly string[] Place = ["HOST", "SERVER", "PORT", "DATABASE", "DATASOURCE", "SEARCHPATH"];

    /// <summary>Parts of the keys that change no result of a command.</summary>
    private static readonly string[] Harmless =
    [
        "PASSWORD", "POOL", "TIMEOUT", "LIFETIME", "RESET", "KEEPALIVE", "SSL", "APPLICATION", "PERSIST", "DETAIL", "PREPARE", "VARIABLES",
    ];

    /// <summary>Returns whether both lead to the same tables, and if so, a key that keeps them from sharing a session.</summary>
    public static (bool IsSamePlace, string? Conflict) Compare(DbConnection connection, string other)
    {
        if (connection.ConnectionString == other) return (true, null);
        DbConnectionStringBuilder ours = Parse(connection, connection.ConnectionString), theirs = Parse(connection, other);
        string[] different =
        [
            .. ours.Keys.Cast<string>().Union(theirs.Keys.Cast<string>())
                .Where(key => !Equals(ours[key], theirs[key]) && !Harmless.Any(Normalize(key).Contains)),
        ];
        return different.Any(key => Place.Contains(Normalize(key))) ? (false, null) : (true, different.FirstOrDefault());
    }

    public static DbConnectionStringBuilder Parse(DbConnection ofDriver, string text)
    {
        DbConnectionStringBuilder settings = DbProviderFactories.GetFactory(ofDriver)!.CreateConnectionStringBuilder()!;
        settings.ConnectionString = text;
        return settings;
    }

    private static string Normalize(string key) => key.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant();
}
