using System.Globalization;
using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>
/// Reads a duration with units, such as <c>1h30m</c> or <c>1.5s</c>, for all flags, settings and schedules. The syntax is that of
/// Go, which etcd's flags have, with <c>d</c> for 24 hours.
/// </summary>
internal static partial class DurationUnits
{
    /// <summary>The longest duration that Go can express.</summary>
    private const long MaxTicks = 106_751 * TimeSpan.TicksPerDay;

    public static bool TryParse(string text, out TimeSpan time)
    {
        time = default;
        if (text == "0") return true;
        Match match = Form().Match(text);
        if (!match.Success) return false;

        // The arithmetic is decimal, so that 1.1s is a whole number of milliseconds.
        decimal ticks = 0;
        foreach ((Capture digits, Capture unit) in match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures))
        {
            decimal number = decimal.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);
            if (number > (MaxTicks - ticks) / TicksIn(unit.Value)) return false;
            ticks += number * TicksIn(unit.Value);
        }

        time = TimeSpan.FromTicks((long)ticks);
        return true;
    }

    private static decimal TicksIn(string unit) => unit switch
    {
        "d" => TimeSpan.TicksPerDay,
        "h" => TimeSpan.TicksPerHour,
        "m" => TimeSpan.TicksPerMinute,
        "s" => TimeSpan.TicksPerSecond,
        "ms" => TimeSpan.TicksPerMillisecond,
        "ns" => 1m / TimeSpan.NanosecondsPerTick,
        _ => TimeSpan.TicksPerMicrosecond,
    };

    [GeneratedRegex(@"^\+?((?<number>[0-9]{1,18}(\.[0-9]{0,18})?)(?<unit>ns|us|µs|μs|ms|s|m|h|d)){1,16}$", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
