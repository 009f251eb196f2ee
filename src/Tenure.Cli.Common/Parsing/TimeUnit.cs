using System.CommandLine;
using System.Globalization;

namespace Tenure.Cli.Parsing;

/// <summary>What a flag for a duration counts. A number alone has this unit, and any other duration must be a multiple of it.</summary>
internal sealed class TimeUnit(string name, long ticks, string examples)
{
    /// <summary>What the help calls the value of such a flag.</summary>
    public const string HelpName = "TIME";

    public static TimeUnit Seconds { get; } = new("seconds", TimeSpan.TicksPerSecond, "30, 30s or 5m");

    public static TimeUnit Milliseconds { get; } = new("milliseconds", TimeSpan.TicksPerMillisecond, "500, 500ms or 2s");

    public Option<int> Flag(string flag, string description, int min, int max, int otherwise) => new(flag)
    {
        Description = $"{description} [{min}-{max} {name}]",
        HelpName = HelpName,
        DefaultValueFactory = _ => otherwise,
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (Count(text, min, max) is { } count) return count;
            result.AddError($"{flag} '{text}': {Rule(min, max)}");
            return otherwise;
        },
    };

    /// <summary>Returns null if the text breaks the <see cref="Rule"/>.</summary>
    public int? Count(string text, int min, int max)
    {
        if (!long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long count))
        {
            if (!DurationUnits.TryParse(text, out TimeSpan time) || time.Ticks % ticks != 0) return null;
            count = time.Ticks / ticks;
        }

        return count >= min && count <= max ? (int)count : null;
    }

    public string Rule(int min, int max) => $"it must be a whole number of {name} from {min} to {max}, such as {examples}";
}
