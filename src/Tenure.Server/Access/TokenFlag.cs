namespace Tenure.Server.Access;

/// <summary>Reads etcd's flag for tokens: `simple`, or `jwt` with `sign-method`, `pub-key`, `priv-key` and `ttl`.</summary>
internal static class TokenFlag
{
    private static readonly string[] Known = ["sign-method", "pub-key", "priv-key", "ttl"];

    /// <param name="value">The flag's value.</param>
    /// <param name="simpleLifetime">How long a simple token is valid without being used.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="FormatException">The value cannot be used. The message says why.</exception>
    public static LoginTokens Read(string value, TimeSpan simpleLifetime, TimeProvider time)
    {
        string[] parts = value.Split(',');
        if (parts is ["simple"]) return new SimpleTokens(time, simpleLifetime);
        if (parts[0] != "jwt")
            throw new FormatException($"'{value}' must be simple, or jwt,sign-method=METHOD,pub-key=FILE,priv-key=FILE,ttl=TIME");

        Dictionary<string, string> options = [];
        foreach (string part in parts[1..])
        {
            if (part.Split('=', 2) is not [var name, var text] || !Known.Contains(name))
                throw new FormatException($"'{part}' must be one of {string.Join(", ", Known)}, then = and a value");
            if (!options.TryAdd(name, text)) throw new FormatException($"{name} is there twice");
        }

        TimeSpan lifetime = options.TryGetValue("ttl", out string? ttl) ? Duration(ttl) : LoginTokens.DefaultLifetime;
        string method = options.GetValueOrDefault("sign-method")
            ?? throw new FormatException("jwt needs sign-method, such as sign-method=RS256");
        return new SignedTokens(JwtSigner.Create(method, Content(options, "pub-key"), Content(options, "priv-key")), lifetime, time);
    }

    private static byte[]? Content(Dictionary<string, string> options, string name)
    {
        if (!options.TryGetValue(name, out string? file) || file.Length == 0) return null;
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"{name} '{file}' cannot be read");
        }
    }

    private static TimeSpan Duration(string text) => DurationUnits.TryParse(text, out TimeSpan time) && time.TotalSeconds is >= 1 and <= 1e9
        ? time
        : throw new FormatException($"ttl '{text}' must be a time of at least a second, such as 5m or 1h30m");
}
