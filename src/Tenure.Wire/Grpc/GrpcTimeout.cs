using System.Globalization;

namespace Tenure.Wire.Grpc;

/// <summary>
/// The caller's timeout in the header grpc-timeout: at most eight digits and a unit. Eight digits of the largest unit,
/// hours, still fit into a <see cref="TimeSpan"/>.
/// </summary>
internal static class GrpcTimeout
{
    private const int MaxDigits = 8;

    public static bool TryRead(ReadOnlySpan<char> text, out TimeSpan timeout)
    {
        timeout = default;
        if (text.Length is < 2 or > MaxDigits + 1) return false;

        long value = 0;
        foreach (char digit in text[..^1])
        {
            if (!char.IsAsciiDigit(digit)) return false;
            value = (value * 10) + (digit - '0');
        }

        if (ToTicks(value, text[^1]) is not { } ticks) return false;
        timeout = new TimeSpan(ticks);
        return true;
    }

    /// <summary>Reads the form that etcd's JSON gateway accepts, whose number may have a sign and more digits.</summary>
    public static bool TryReadOfGateway(ReadOnlySpan<char> text, out TimeSpan timeout)
    {
        timeout = default;
        if (text.IsEmpty || ToTicks(1, text[^1]) is not { } unit) return false;
        if (!long.TryParse(text[..^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long value)) return false;
        timeout = value < 0 ? TimeSpan.MinValue : new TimeSpan(ToTicks(Math.Min(value, long.MaxValue / unit), text[^1])!.Value);
        return true;
    }

    private static long? ToTicks(long value, char unit) => unit switch
    {
        'H' => value * TimeSpan.TicksPerHour,
        'M' => value * TimeSpan.TicksPerMinute,
        'S' => value * TimeSpan.TicksPerSecond,
        'm' => value * TimeSpan.TicksPerMillisecond,
        'u' => value * TimeSpan.TicksPerMicrosecond,
        // A tick is a hundred nanoseconds. A shorter timeout is rounded up to one tick.
        'n' => RoundUp(value, TimeSpan.NanosecondsPerTick),
        _ => null,
    };

    private static long RoundUp(long value, long unit) => (value / unit) + (value % unit == 0 ? 0 : 1);
}
