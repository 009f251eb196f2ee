using System.Data.Common;
using System.Text.RegularExpressions;
using Npgsql;

namespace Tenure.Postgres;

/// <summary>
/// Finds errors in a connection string. If the string was written for another library, it shows how Npgsql spells it.
/// The messages never repeat a password, nor a text that may be part of one. That can happen if a password contains a
/// semicolon, or if an address contains one.
/// </summary>
internal static partial class ConnectionText
{
    private const string Example = "such as Host=127.0.0.1;Database=app;Username=app";

    /// <summary>Keys of libpq, JDBC and other drivers, with Npgsql's names for them.</summary>
    private static readonly Dictionary<string, string> Spellings = new(StringComparer.OrdinalIgnoreCase)
    {
        ["host"] = "Host",
        ["hostaddr"] = "Host",
        ["data source"] = "Host",
        ["port"] = "Port",
        ["dbname"] = "Database",
        ["database"] = "Database",
        ["initial catalog"] = "Database",
        ["user"] = "Username",
        ["username"] = "Username",
        ["password"] = "Password",
        ["passfile"] = "Passfile",
        ["sslmode"] = "SSL Mode",
        ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key",
        ["sslrootcert"] = "Root Certificate",
        ["application_name"] = "Application Name",
        ["connect_timeout"] = "Timeout",
        ["channel_binding"] = "Channel Binding",
        ["target_session_attrs"] = "Target Session Attributes",
    };

    private static readonly string[] Shown = ["Host", "Port", "Database", "Username", "SSL Mode"];

    /// <summary>The server and the database. Messages may show them.</summary>
    public static string Place(NpgsqlConnectionStringBuilder settings) =>
        $"{settings.Host}:{settings.Port}/{settings.Database ?? settings.Username}";

    /// <summary>Returns null if Npgsql reads the whole text as its author meant it.</summary>
    public static string? Problem(string? text)
    {
        if (string.IsNullOrWhiteSpace(text))
            return $"it is {(text is null ? "null" : "empty")}; set it to a connection string of Npgsql, {Example}";
        if (Foreign(text) is { Length: > 0 } spelled)
            return $"use Npgsql's keys with their values, {Example}; for Npgsql, write this one as {spelled}";
        try
        {
            NpgsqlConnectionStringBuilder read = new(text);
            if (string.IsNullOrEmpty(read.Host)) return $"set a host, {Example}";
            if (read.Host.Contains("://", StringComparison.Ordinal))
                return $"the value of 'Host' must be a name or an address alone, {Example}";
            (string, string?)[] names = [("Host", read.Host), ("Database", read.Database), ("Username", read.Username)];
            return names.FirstOrDefault(name => name.Item2 is { } value && AnotherKey().IsMatch(value)).Item1 is { } key
                ? $"the value of '{key}' contains another key; separate them with a semicolon, {Example}"
                : null;
        }
        catch (ArgumentException exception) when (exception is { ParamName: { } key, InnerException: not (null or KeyNotFoundException) })
        {
            return $"the value of '{key}' is not valid for Npgsql";
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or KeyNotFoundException or InvalidCastException)
        {
            return $"use Npgsql's keys with their values, {Example}{Renamed(text)}";
        }
    }

    /// <summary>Npgsql 11 has no multiplexing, and code that names the property fails there when it is called.</summary>
    public static string WithoutMultiplexing(string connectionString)
    {
        const string Keyword = "Multiplexing";
        NpgsqlConnectionStringBuilder settings = new(connectionString);
        // Npgsql refuses to remove a keyword that it does not know.
        if (!settings.ContainsKey(Keyword)) return connectionString;
        settings.Remove(Keyword);
        return settings.ConnectionString;
    }

    /// <summary>Translates an address or a text for libpq into Npgsql's spelling; empty for everything else.</summary>
    private static string Foreign(string text)
    {
        if (Address().Match(text) is { Success: true } address)
        {
            (string, string)[] parts =
            [
                ("host", address.Groups["host"].Value), ("port", address.Groups["port"].Value),
                ("dbname", address.Groups["database"].Value),
                ("user", address.Groups["user"].Value), ("password", address.Groups["password"].Value),
            ];
            return Spell([.. parts, .. Setting().Matches(address.Groups["settings"].Value).Select(Pair)]);
        }

        (string Key, string Value)[] words = text.Contains(';') ? [] : [.. Word().Matches(text).Select(Pair)];
        return words.Length > 1 && Spellings.ContainsKey(words[0].Key) ? Spell(words) : "";
    }

    private static (string Key, string Value) Pair(Match match) =>
        (match.Groups["key"].Value, Uri.UnescapeDataString(match.Groups["value"].Value.Trim('\'')));

    private static string Spell(IEnumerable<(string Key, string Value)> pairs) => string.Join(';', pairs
        .Where(pair => pair.Value.Length > 0 && Spellings.ContainsKey(pair.Key))
        .Select(pair => (Key: Spellings[pair.Key], pair.Value))
        .DistinctBy(pair => pair.Key)
        .Select(pair => $"{pair.Key}={(Shown.Contains(pair.Key) && PlainValue().IsMatch(pair.Value) ? pair.Value : "...")}"));

    /// <summary>Names the first key that other libraries use and Npgsql calls differently.</summary>
    private static string Renamed(string text)
    {
        try
        {
            IEnumerable<string> keys = new DbConnectionStringBuilder { ConnectionString = text }.Keys.Cast<string>();
            NpgsqlConnectionStringBuilder known = new();
            return keys.FirstOrDefault(key => Spellings.ContainsKey(key) && !known.ContainsKey(key)) is { } foreign
                ? $"; instead of '{foreign}' write {Spellings[foreign]}"
                : "";
        }
        catch (ArgumentException)
        {
            return "";
        }
    }

    /// <summary>
    /// Matches only an address with a single meaning. If a password is not escaped correctly, it could look like
    /// another part of the address, and the message would show it.
    /// </summary>
    [GeneratedRegex(
        @"^\s*(jdbc:)?postgres(ql)?://((?<user>[^:@/?#\s]*)(:(?<password>[^@/?#\s]*))?@)?(?<host>[^@:/?#\s]+)(:(?<port>\d+))?(/(?<database>[^@/?#\s]*))?(\?(?<settings>[^@\s]*))?\s*$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Address();

    [GeneratedRegex("(?<key>[^=&]+)=(?<value>[^&]*)", RegexOptions.ExplicitCapture)]
    private static partial Regex Setting();

    [GeneratedRegex(@"(^|\s)(?<key>\w+)\s*=\s*(?<value>'([^'\\]|\\.)*'|\S*)", RegexOptions.ExplicitCapture)]
    private static partial Regex Word();

    [GeneratedRegex(@"\s\w+\s*=")]
    private static partial Regex AnotherKey();

    [GeneratedRegex(@"^[\w.,:/\[\]-]+$")]
    private static partial Regex PlainValue();
}
