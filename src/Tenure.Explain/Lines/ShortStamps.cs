using System.Text.RegularExpressions;

namespace Tenure.Explain.Lines;

/// <summary>
/// Reads the times that do not look like 04:15:09. They count only at the beginning of a line, because elsewhere they
/// may be ids or durations.
/// </summary>
internal static partial class ShortStamps
{
    /// <summary>Returns the time, and where it ends.</summary>
    public static (Stamp Stamp, int End)? Read(ReadOnlySpan<char> head)
    {
        if (SinceEpoch().IsMatch(head))
        {
            Match number = SinceEpoch().Match(head.ToString());
            return TimeFields.Of(number.ValueSpan.TrimStart('[')) is { } time ? (time, number.Length) : null;
        }

        string? full = ShortHour().IsMatch(head) ? ShortHour().Replace(head.ToString(), "${0}0")
            : Compact().IsMatch(head) ? Compact().Replace(head.ToString(), "$1-$2-$3:$4:")
            : null;
        return full is not null && StampReader.TryRead(full, out Stamp stamp, out _, out int end)
            ? (stamp, end - (full.Length - head.Length))
            : null;
    }

    /// <summary>Seconds or smaller units since 1970, from 2014 to 2039.</summary>
    [GeneratedRegex(@"^\[?(?:1[4-9]|2[01])[0-9]{8}(?:\.[0-9]+|(?:[0-9]{3}){0,3})(?=[\s\]])")]
    private static partial Regex SinceEpoch();

    /// <summary>What comes before an hour with one digit: nothing, or a date.</summary>
    [GeneratedRegex(@"^\[?(?:(?:[A-Z][a-z]{2} )?[0-9][0-9/., -]{0,10} )?(?=[0-9]:[0-9]{2}:[0-9]{2})")]
    private static partial Regex ShortHour();

    /// <summary>20261223T041509, up to its seconds.</summary>
    [GeneratedRegex(@"^(\[?20[0-9]{2})([0-9]{2})([0-9]{2}T[0-9]{2})([0-9]{2})(?=[0-9]{2})")]
    private static partial Regex Compact();
}
