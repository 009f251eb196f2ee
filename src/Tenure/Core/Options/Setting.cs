using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;

namespace Tenure;

/// <summary>An option that a configuration can set.</summary>
/// <param name="Key">The option's name.</param>
/// <param name="Rule">What its value must be, as the end of a sentence.</param>
/// <param name="Read">Sets the option from its section. Returns false if the option does not take the value.</param>
internal sealed record Setting(string Key, string Rule, Func<IConfigurationSection, bool> Read)
{
    public static Setting Text(string key, Action<string> set) => OfText(key, "a text", text =>
    {
        set(text);
        return true;
    });

    public static Setting Switch(string key, Action<bool> set) => OfText(key, "true or false", text =>
    {
        if (!bool.TryParse(text, out bool value)) return false;
        set(value);
        return true;
    });

    public static Setting Url(string key, Action<Uri> set) => OfText(key, "an absolute URL such as http://10.0.0.5:8080", text =>
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url)) return false;
        set(url);
        return true;
    });

    public static Setting Endpoint(string key, Action<IPEndPoint> set) =>
        OfText(key, "an IP address and a port, such as 0.0.0.0:7400", text =>
        {
            // A port alone would be parsed as an IPv4 address.
            if (!text.Contains(':', StringComparison.Ordinal) || !IPEndPoint.TryParse(text, out IPEndPoint? endpoint)) return false;
            set(endpoint);
            return true;
        });

    public static Setting Number(string key, Action<double> set) => OfText(key, "a number such as 0.01", text =>
    {
        if (!double.TryParse(text, CultureInfo.InvariantCulture, out double number)) return false;
        set(number);
        return true;
    });

    public static Setting WholeNumber(string key, Action<long> set) => OfText(key, "a whole number such as 4711", text =>
    {
        if (!long.TryParse(text, CultureInfo.InvariantCulture, out long number)) return false;
        set(number);
        return true;
    });

    public static Setting Duration(string key, Action<TimeSpan> set) =>
        OfText(key, "a duration such as 00:00:30 for thirty seconds; a number alone would be days", text =>
        {
            if (!text.Contains(':', StringComparison.Ordinal)
                || !TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan duration)) return false;
            set(duration);
            return true;
        });

    public static Setting Choice<T>(string key, Action<T> set)
        where T : struct, Enum =>
        OfText(key, $"one of {string.Join(", ", Enum.GetNames<T>())}", text =>
        {
            if (!Enum.GetNames<T>().Contains(text, StringComparer.OrdinalIgnoreCase)) return false;
            set(Enum.Parse<T>(text, ignoreCase: true));
            return true;
        });

    /// <summary>A list of texts. An environment variable can contain all of them, separated by commas.</summary>
    public static Setting List(string key, IList<string> list) => new(key, "a list of strings, or one comma-separated string", section =>
    {
        IConfigurationSection[] entries = [.. section.GetChildren()];
        string[] texts = section.Value is { } all
            ? all.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : [.. entries.Select(entry => entry.Value).OfType<string>()];
        if (section.Value is null && texts.Length < entries.Length) return false;
        list.Clear();
        foreach (string text in texts) list.Add(text);
        return true;
    });

    /// <summary>Texts that each have a name.</summary>
    public static Setting Table(string key, IDictionary<string, string> table) => new(key, "an object whose values are strings", section =>
    {
        IConfigurationSection[] entries = [.. section.GetChildren()];
        if (section.Value is { Length: > 0 } || entries.Any(entry => entry.Value is null)) return false;
        foreach (IConfigurationSection entry in entries) table[entry.Key] = entry.Value!;
        return true;
    });

    private static Setting OfText(string key, string rule, Func<string, bool> read) =>
        new(key, rule, section => section.Value is { } text && read(text));
}
