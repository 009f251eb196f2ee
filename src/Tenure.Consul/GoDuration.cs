using System.Globalization;

namespace Tenure.Consul;

/// <summary>Durations in the format of Go, which Consul uses.</summary>
internal static class GoDuration
{
    /// <summary>Writes whole milliseconds, rounded up, so that nothing ends earlier than requested.</summary>
    public static string Of(TimeSpan duration) =>
        Math.Ceiling(duration.TotalMilliseconds).ToString(CultureInfo.InvariantCulture) + "ms";
}
