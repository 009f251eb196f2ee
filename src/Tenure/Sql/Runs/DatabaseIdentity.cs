using System.Data.Common;

namespace Tenure;

/// <summary>What decides which tables a connection reaches, and with which rights. Equal ones can share a session.</summary>
internal sealed record DatabaseIdentity(string Driver, string Server, string Database, string User, string SearchPath)
{
    public static DatabaseIdentity Of(DbConnection connection, SqlProvider provider)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connection.ConnectionString };
        return new(
            connection.GetType().FullName!,
            provider.ServerOf(connection),
            connection.Database,
            Read("USERNAME", "USERID", "USER", "UID"),
            Read("SEARCHPATH", "OPTIONS"));

        string Read(params string[] names) => string.Join(
            ' ',
            settings.Keys.Cast<string>().Where(key => names.Contains(key.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant()))
                .Select(key => settings[key]));
    }
}
