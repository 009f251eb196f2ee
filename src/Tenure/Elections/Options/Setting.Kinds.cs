using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;

namespace Tenure;

// The kinds of rows. The first argument is the option's property, and the compiler passes its name as the key.
internal abstract partial class Setting
{
    private delegate bool Parser<T>(string text, [MaybeNullWhen(false)] out T value);

    public static Setting<string?> Text(
        string? value, Action<string> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "a text", Reader(set, TryParseInvariant));

    public static Setting<bool> Switch(
        bool value, Action<bool> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "true or false", Reader(set, bool.TryParse));

    public static Setting<Uri?> Url(
        Uri? value, Action<Uri> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "an absolute URL", Reader(set, TryParseUrl)) { Hint = " such as http://10.0.0.5:8080" };

    public static Setting<IPEndPoint?> Endpoint(
        IPEndPoint? value, Action<IPEndPoint> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "an IP address and a port", Reader(set, TryParseEndpoint)) { Hint = ", such as 0.0.0.0:7400" };

    public static Setting<double> Number(
        double value, Action<double> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "a number", Reader(set, TryParseInvariant)) { Hint = " such as 0.01" };

    public static Setting<T?> WholeNumber<T>(
        T? value, Action<T> set, [CallerArgumentExpression(nameof(value))] string key = "")
        where T : struct, IBinaryInteger<T> =>
        new(key, value, "a whole number", Reader(set, TryParseInvariant)) { Hint = " such as 4711" };

    public static Setting<Guid?> Id(
        Guid? value, Action<Guid> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "a GUID", Reader(set, Guid.TryParse));

    public static Setting<TimeSpan?> Duration(
        TimeSpan? value, Action<TimeSpan> set, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "a duration with units, such as 30s, 5m or 1h30m, or as hh:mm:ss", Reader(set, TryParseDuration));

    public static Setting<T?> Choice<T>(
        T? value, Action<T> set, [CallerArgumentExpression(nameof(value))] string key = "")
        where T : struct, Enum =>
        new(key, value, $"one of {string.Join(", ", Enum.GetNames<T>())}", Reader(set, TryParseName));

    /// <summary>A list of texts. An environment variable can contain all of them, separated by commas.</summary>
    public static Setting<IList<string>> List(
        IList<string> value, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "a list of strings, or one comma-separated string", section => TryReadList(section, value));

    /// <summary>Texts that each have a name. A variable cannot remove a file's entry, so one text can replace them all.</summary>
    public static Setting<IDictionary<string, string>> Map(
        IDictionary<string, string> value, [CallerArgumentExpression(nameof(value))] string key = "") =>
        new(key, value, "an object whose values are strings, or one string such as a=x,b=y", section => TryReadMap(section, value));

    private static Func<IConfigurationSection, bool> Reader<T>(Action<T> set, Parser<T> parse) => section =>
    {
        if (section.Value is not { } text || !parse(text, out T? value)) return false;
        set(value);
        return true;
    };

    private static bool TryParseInvariant<T>(string text, [MaybeNullWhen(false)] out T value)
        where T : IParsable<T> =>
        T.TryParse(text, CultureInfo.InvariantCulture, out value);

    private static bool TryParseUrl(string text, [MaybeNullWhen(false)] out Uri value) =>
        Uri.TryCreate(text, UriKind.Absolute, out value);

    /// <summary>A port alone would be parsed as an IPv4 address.</summary>
    private static bool TryParseEndpoint(string text, [MaybeNullWhen(false)] out IPEndPoint value) =>
        IPEndPoint.TryParse(text, out value) && text.Contains(':', StringComparison.Ordinal);

    /// <summary>The framework's parser would read a number alone as days.</summary>
    private static bool TryParseDuration(string text, out TimeSpan value) =>
        text.Contains(':', StringComparison.Ordinal) ? TryParseInvariant(text, out value) : DurationUnits.TryParse(text.Trim(), out value);

    /// <summary>The framework's parser also accepts numbers and lists of names.</summary>
    private static bool TryParseName<T>(string text, out T value)
        where T : struct, Enum =>
        Enum.TryParse(text, ignoreCase: true, out value)
        && Enum.GetNames<T>().Contains(text, StringComparer.OrdinalIgnoreCase);

    private static bool TryReadList(IConfigurationSection section, IList<string> list)
    {
        IConfigurationSection[] entries = [.. section.GetChildren()];
        string[] texts = section.Value is { } all
            ? all.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : [.. entries.Select(entry => entry.Value).OfType<string>()];
        if (section.Value is null && texts.Length < entries.Length) return false;
        list.Clear();
        foreach (string text in texts) list.Add(text);
        return true;
    }

    private static bool TryReadMap(IConfigurationSection section, IDictionary<string, string> map)
    {
        string?[][] entries = string.IsNullOrEmpty(section.Value)
            ? [.. section.GetChildren().Select(entry => new[] { entry.Key, entry.Value })]
            : [.. section.Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(entry => entry.Split('=', StringSplitOptions.TrimEntries))];
        if (entries.Any(entry => entry is not [_, not null]) || entries.DistinctBy(entry => entry[0]).Count() < entries.Length)
            return false;
        foreach (string?[] entry in entries) map[entry[0]!] = entry[1]!;
        return true;
    }
}
