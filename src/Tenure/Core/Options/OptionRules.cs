using System.Text;

namespace Tenure;

/// <summary>Rules that the options of several services share.</summary>
internal static class OptionRules
{
    public static IEnumerable<string> AttemptTimeout(TimeSpan value) =>
        value < TimeSpan.FromMilliseconds(1) || value > TimeSpan.FromMinutes(1)
            ? [$"{nameof(AttemptTimeout)}: {value} must be between a millisecond and a minute."]
            : [];

    public static IEnumerable<string> PollInterval(TimeSpan value) =>
        value < TimeSpan.FromMilliseconds(10) || value > TimeSpan.FromHours(1)
            ? [$"{nameof(PollInterval)}: {value} must be between ten milliseconds and an hour."]
            : [];

    /// <summary>Whether a name is valid Unicode. With unpaired surrogates, two names would have the same bytes.</summary>
    public static bool IsUnicode(string name) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) == name;
}
