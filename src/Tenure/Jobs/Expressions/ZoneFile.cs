using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Tenure.Jobs;

/// <summary>The offsets of a time zone, from the system's file (RFC 9636). All values are milliseconds.</summary>
/// <remarks>
/// A file lists changes of the offset, and ends with a yearly rule for all later ones. The runtime misreads a rule
/// whose hour is not from 0 to 23, as in Israel, Egypt, Chile and Greenland. A slim file uses its rule already today,
/// and a fat one from 2038.
/// </remarks>
internal static partial class ZoneFile
{
    private const int HeaderLength = 44;
    private const int MaxLength = 64 * 1024;
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const string Name = "(?:[A-Za-z]+|<[^>]+>)";
    private const string Time = "[-+]?[0-9]{1,3}(?::[0-9]{2}){0,2}";

    private static readonly ConditionalWeakTable<TimeZoneInfo, Func<long, long>> Cache = [];

    /// <summary>Where the runtime finds the zones, except on Windows.</summary>
    public static string Folder => Environment.GetEnvironmentVariable("TZDIR") ?? "/usr/share/zoneinfo";

    /// <summary>Returns the offset at an instant. Where the zone has no file, as on Windows, that is the runtime's.</summary>
    public static Func<long, long> OffsetsOf(TimeZoneInfo zone) => Cache.GetValue(zone, Load);

    /// <summary>Returns null unless the file ends with a rule for daylight saving time.</summary>
    public static Func<long, long>? Parse(ReadOnlySpan<byte> file)
    {
        if (!file.StartsWith("TZif"u8)) return null;
        try
        {
            // The first block has times of 32 bits, for old readers.
            ReadOnlySpan<byte> block = file[BlockLength(file, timeLength: 4)..];
            Match footer = Footer().Match(Encoding.ASCII.GetString(block[BlockLength(block, timeLength: 8)..]));
            return footer.Success ? ParseChanges(block, ParseRule(footer)) : null;
        }
        catch (ArgumentOutOfRangeException)
        {
            return null; // The file is shorter than its header says.
        }
    }

    private static Func<long, long> Load(TimeZoneInfo zone)
    {
        if (zone == TimeZoneInfo.Utc) return _ => 0;
        try
        {
            FileInfo file = new(Path.Join(Folder, zone.Id));
            bool hasFile = !OperatingSystem.IsWindows() && file is { Exists: true, Length: <= MaxLength };
            if (hasFile && Parse(File.ReadAllBytes(file.FullName)) is { } offsets) return offsets;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The runtime has found the zone, so its offsets remain.
        }

        return instant => (long)zone.GetUtcOffset(DateTimeOffset.FromUnixTimeMilliseconds(instant)).TotalMilliseconds;
    }

    /// <summary>The header counts two kinds of flags, leap seconds, changes, types of local time, and letters.</summary>
    private static int Count(ReadOnlySpan<byte> block, int index) =>
        (int)Math.Min(BinaryPrimitives.ReadUInt32BigEndian(block[(20 + (4 * index))..]), MaxLength);

    private static int BlockLength(ReadOnlySpan<byte> block, int timeLength) =>
        HeaderLength + Count(block, 0) + Count(block, 1) + (Count(block, 2) * (timeLength + 4))
        + (Count(block, 3) * (timeLength + 1)) + (Count(block, 4) * 6) + Count(block, 5);

    private static Func<long, long> ParseChanges(ReadOnlySpan<byte> block, Func<long, long> rule)
    {
        int count = Count(block, 3);
        ReadOnlySpan<byte> data = block[HeaderLength..];
        long[] seconds = new long[count];
        long[] offsetsBefore = new long[count];
        for (int index = 0; index < count; index++)
        {
            int type = index == 0 ? 0 : data[(8 * count) + index - 1];
            seconds[index] = BinaryPrimitives.ReadInt64BigEndian(data[(8 * index)..]);
            offsetsBefore[index] = 1000L * BinaryPrimitives.ReadInt32BigEndian(data[((9 * count) + (6 * type))..]);
        }

        return instant =>
        {
            int found = Array.BinarySearch(seconds, instant / 1000);
            int next = found < 0 ? ~found : found + 1;
            return next < count ? offsetsBefore[next] : rule(instant);
        };
    }

    /// <summary>POSIX counts offsets to the west. A change is at a time of the clock that it ends.</summary>
    private static Func<long, long> ParseRule(Match footer)
    {
        long standard = -ParseTime(footer.Groups["standard"].Value) ?? 0;
        long daylight = -ParseTime(footer.Groups["daylight"].Value) ?? standard + Hour;
        YearlyChange begin = Change(0);
        YearlyChange end = Change(1);
        return instant =>
        {
            int year = DateTimeOffset.FromUnixTimeMilliseconds(instant + standard).Year;
            bool hasBegun = instant + standard >= begin.In(year);
            bool hasEnded = instant + daylight >= end.In(year);
            bool isDaylight = begin.Month < end.Month ? hasBegun && !hasEnded : hasBegun || !hasEnded;
            return isDaylight ? daylight : standard;
        };

        YearlyChange Change(int index)
        {
            return new(Number(Text("month")), Number(Text("week")), Number(Text("day")), ParseTime(Text("time")) ?? 2 * Hour);

            string Text(string group) => footer.Groups[group].Captures[index].Value;
        }
    }

    private static long? ParseTime(string text)
    {
        if (text == "") return null;
        int[] parts = [.. text.TrimStart('-', '+').Split(':').Select(Number), 0, 0];
        return (text[0] == '-' ? -1000L : 1000L) * ((parts[0] * 3600) + (parts[1] * 60) + parts[2]);
    }

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);

    /// <summary>An example is <c>IST-2IDT,M3.4.4/26,M10.5.0</c>.</summary>
    [GeneratedRegex($@"^\n{Name}(?<standard>{Time}){Name}(?<daylight>{Time})?"
        + $@"(?:,M(?<month>[1-9]|1[0-2])\.(?<week>[1-5])\.(?<day>[0-6])(?:/(?<time>{Time})|(?<time>))){{2}}\n")]
    private static partial Regex Footer();

    /// <summary>A time after the midnight of a weekday. The week 5 is the month's last.</summary>
    private sealed record YearlyChange(int Month, int Week, int Weekday, long AfterMidnight)
    {
        public long In(int year)
        {
            DateTimeOffset first = new(year, Month, 1, 0, 0, 0, TimeSpan.Zero);
            int days = ((Weekday - (int)first.DayOfWeek + 7) % 7) + (7 * (Week - 1));
            if (days >= DateTime.DaysInMonth(year, Month)) days -= 7;
            return first.AddDays(days).ToUnixTimeMilliseconds() + AfterMidnight;
        }
    }
}
