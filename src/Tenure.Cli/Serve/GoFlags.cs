using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Serve;

/// <summary>
/// Rewrites a start line of etcd for our parser. Go takes flags with one dash or two, and the last value of a flag that
/// is repeated. Templates also pass empty values for settings that nobody has set.
/// </summary>
internal static class GoFlags
{
    /// <summary>
    /// The flags whose empty value means their default. Files and lists of names can be empty by themselves. An empty
    /// name, directory or cluster stays an error, because the default would start another member.
    /// </summary>
    private static readonly string[] EmptyMeansDefault =
    [
        "--advertise-client-urls", "--auth-token", "--auto-compaction-mode", "--initial-advertise-peer-urls", "--initial-cluster-token",
        "--listen-client-http-urls", "--listen-metrics-urls", "--listen-peer-urls", "--log-level", "--strict-reconfig-check",
    ];

    /// <summary>Words that are no known flags stay as they are, so that the parser names them.</summary>
    public static IEnumerable<string> Normalize(IReadOnlyList<string> words, IEnumerable<Option> options)
    {
        Dictionary<string, Option> known = options.ToDictionary(option => option.Name);
        List<(Option? Flag, string[] Words)> settings = [];
        string gates = "";
        for (int i = 0; i < words.Count; i++)
        {
            string[] parts = words[i].Split('=', 2);
            if (!known.TryGetValue(parts[0], out Option? flag) && !known.TryGetValue($"-{parts[0]}", out flag))
            {
                settings.Add((null, [words[i]]));
                continue;
            }

            string? value = parts is [_, var joined] ? joined : i + 1 < words.Count && IsValueOf(flag, words[i + 1]) ? words[++i] : null;
            // etcd merges the gates of a repeated flag.
            if (flag.Name == FeatureGates.Flag && value is not null) value = gates += $",{value}";
            if (!Accumulates(flag)) settings.RemoveAll(setting => setting.Flag == flag);
            if (value is not "" || !EmptyMeansDefault.Contains(flag.Name))
                settings.Add((flag, value is null ? [flag.Name] : [$"{flag.Name}={value}"]));
        }

        return settings.SelectMany(setting => setting.Words);

        // A word that is a flag means that the value was forgotten, and the parser says so.
        bool IsValueOf(Option flag, string next) => !next.StartsWith('-') || (flag.ValueType.IsPrimitive && long.TryParse(next, out _));
    }

    /// <summary>Whether this is a list of names, for which all values count.</summary>
    private static bool Accumulates(Option flag) => flag.ValueType.IsArray && flag.ValueType != typeof(ServerUrl[]);
}
