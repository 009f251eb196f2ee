using System.Globalization;
using System.Text.RegularExpressions;

namespace Tenure.Server;

/// <summary>Reads durations as etcd's flags have them, such as <c>1h30m</c> or <c>1.5s</c>.</summary>
internal static partial class GoTime
{
    /// <summary>The longest duration that Go can express.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(106_751);

    public static bool TryParse(string text, out TimeSpan time)
    {
        time = default;
        if (text == "0") return true;
        if (!Form().IsMatch(text)) return false;
        double seconds = Part().Matches(text).Sum(part =>
            double.Parse(part.Groups["number"].ValueSpan, CultureInfo.InvariantCulture) * SecondsIn(part.Groups["unit"].Value));
        if (seconds > Longest.TotalSeconds) return false;
        time = TimeSpan.FromSeconds(seconds);
        return true;
    }

    private static double SecondsIn(string unit) => unit switch
    {
        "h" => 3600,
        "m" => 60,
        "s" => 1,
        "ms" => 1e-3,
        "ns" => 1e-9,
        _ => 1e-6,
    };

    [GeneratedRegex(@"^\+?([0-9]{1,18}(\.[0-9]{0,18})?(ns|us|µs|μs|ms|s|m|h)){1,16}$", RegexOptions.CultureInvariant)]
    private static partial Regex Form();

    [GeneratedRegex("(?<number>[0-9.]+)(?<unit>[a-zµμ]+)", RegexOptions.CultureInvariant)]
    private static partial Regex Part();
}
