using System.CommandLine;
using System.Globalization;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Tenure.Cli.Serve;

/// <summary>Reads etcd's configuration file, in YAML or JSON, as the flags that it represents.</summary>
internal static class ConfigFile
{
    public const string Flag = "--config-file";

    private const int MaxLength = 64 << 10;

    /// <summary>The keys in the sections for TLS whose flags are not named after them.</summary>
    private static readonly Dictionary<string, string> Renamed = new()
    {
        ["--allowed-hostname"] = "--client-cert-allowed-hostname",
        ["--allowed-cn"] = "--client-cert-allowed-cn",
        ["--peer-allowed-hostname"] = "--peer-cert-allowed-hostname",
        ["--peer-allowed-cn"] = "--peer-cert-allowed-cn",
        ["--crl-file"] = "--client-crl-file",
    };

    /// <summary>The keys with settings below them, and how the flags of these begin.</summary>
    private static readonly Dictionary<string, string> Sections = new()
    {
        ["client-transport-security"] = "--",
        ["peer-transport-security"] = "--peer-",
        ["discovery-config"] = "--discovery-",
    };

    /// <param name="options">All flags of etcd.</param>
    /// <returns>The settings as flags, and the keys that name no flag. etcd ignores those, too.</returns>
    /// <exception cref="CommandFailedException">The file cannot be read, or has a value that is not valid.</exception>
    public static (ParseResult Flags, string[] UnknownKeys) Read(string path, IReadOnlyList<Option> options)
    {
        Command command = new("serve");
        foreach (Option option in options) command.Add(option);
        List<string> words = [], unknown = [];
        foreach ((string key, string name, YamlNode value) in Settings(path))
        {
            if (options.FirstOrDefault(option => option.Name == name) is not { } flag) unknown.Add(key);
            else if ((Text(flag, value) ?? throw Wrong(path, $"{key} must be a value or a list of values")) is [_, ..] text)
                words.Add($"{name}={text}");
        }

        ParseResult parsed = command.Parse(words);
        return parsed.Errors.Count == 0 ? (parsed, [.. unknown]) : throw Wrong(path, parsed.Errors[0].Message.TrimStart('-'));
    }

    private static YamlMappingNode Load(string path)
    {
        try
        {
            using StreamReader file = new(path);
            char[] text = new char[MaxLength + 1];
            int length = file.ReadBlock(text);
            if (length > MaxLength) throw Wrong(path, $"it is larger than {MaxLength >> 10} KiB");
            return GoYaml.Read(new string(text, 0, length)) as YamlMappingNode
                ?? throw Wrong(path, "it must have lines such as 'name: n0'");
        }
        catch (Exception exception)
            when (exception is YamlException or IOException or UnauthorizedAccessException or ArgumentException
                or InvalidOperationException)
        {
            throw Wrong(
                path, exception is YamlException { Start.Line: var line } ? $"line {line}: {exception.Message}" : exception.Message);
        }
    }

    private static IEnumerable<(string Key, string Flag, YamlNode Value)> Settings(string path) => Load(path).SelectMany(entry =>
    {
        string key = $"{entry.Key}";
        if (!Sections.TryGetValue(key, out string? prefix)) return [(key, $"--{key}", entry.Value)];
        YamlMappingNode section = entry.Value is YamlScalarNode { Value: "" or "~" or "null" }
            ? []
            : entry.Value as YamlMappingNode ?? throw Wrong(path, $"{key} must have settings below it");
        return section.Select(
            inner => ($"{key}.{inner.Key}", Renamed.GetValueOrDefault($"{prefix}{inner.Key}", $"{prefix}{inner.Key}"), inner.Value));
    });

    /// <summary>The value as it would be typed; empty if it is not set, and null if it has no such form.</summary>
    private static string? Text(Option flag, YamlNode value) => value switch
    {
        YamlSequenceNode list when list.All(item => item is YamlScalarNode) => string.Join(',', list.Children),
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "~" or "null" } => "",
        // The file has Go's durations in nanoseconds, and the words of YAML 1.1 for true and false.
        YamlScalarNode text when Holds<TimeSpan>(flag) && WholeNumber(text) is { } number => $"{number}ns",
        YamlScalarNode text when (Holds<int>(flag) || Holds<long>(flag)) && WholeNumber(text) is { } number => number,
        YamlScalarNode { Style: ScalarStyle.Plain, Value: var word } when flag.Arity.MinimumNumberOfValues == 0 && flag.Name != "--proxy" =>
            word?.ToLowerInvariant() switch { "yes" or "on" => "true", "no" or "off" => "false", _ => word ?? "" },
        YamlScalarNode text => text.Value ?? "",
        _ => null,
    };

    private static bool Holds<T>(Option flag)
        where T : struct => flag.ValueType == typeof(T) || flag.ValueType == typeof(T?);

    /// <summary>YAML also has 10_000 and 8.589934592e+09. Helm writes large numbers in the second form.</summary>
    private static string? WholeNumber(YamlScalarNode text) =>
        long.TryParse(
            text.Value?.Replace("_", "", StringComparison.Ordinal),
            NumberStyles.Float,
            CultureInfo.InvariantCulture,
            out long number)
            ? number.ToString(CultureInfo.InvariantCulture)
            : null;

    private static UsageException Wrong(string path, string problem) => new($"{Flag} '{path}': {problem.TrimEnd('.')}");
}
