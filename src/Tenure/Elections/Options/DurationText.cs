using System.Globalization;
using static System.FormattableString;

namespace Tenure;

/// <summary>A duration as a configuration has it. .NET reads 24:00:00 and 24 as days, and 0:30 as minutes.</summary>
internal sealed record DurationText(string Path, string Text)
{
    public bool IsNumberOfDays => Fields is [> 0];

    /// <summary>Null unless the text resembles another duration. The advice has no units, which the framework's binder lacks.</summary>
    public string? Ambiguity => Fields switch
    {
        [>= 24, _, _] when Value is { } days =>
            Invariant($"{Path}: '{Text}' means {days.TotalDays:0.##} days, so write {AsHours}, or {days} to keep the days."),
        [var minutes, var seconds] when Value is { Ticks: > 0 } time =>
            Invariant($"{Path}: '{Text}' means {time.TotalMinutes} minutes, so write {new TimeSpan(0, minutes, seconds)} ")
            + Invariant($"for {(60 * minutes) + seconds} seconds, or {time} to keep the minutes."),
        [>= 24, _, ..] => $"{Path}: '{Text}' has more than 23 hours, so write {AsHours}.",
        _ => null,
    };

    private string AsHours => Invariant($"{new TimeSpan(Fields[0], Fields[1], Fields.ElementAtOrDefault(2))} for {Fields[0]} hours");

    private TimeSpan? Value => TimeSpan.TryParse(Text, CultureInfo.InvariantCulture, out TimeSpan value) ? value : null;

    /// <summary>Empty unless the text consists of up to three whole numbers.</summary>
    private int[] Fields => Text.Trim().Split(':') is { Length: <= 3 } parts
        && parts.All(part => part.Length is > 0 and < 8 && part.All(char.IsAsciiDigit))
            ? [.. parts.Select(part => int.Parse(part, CultureInfo.InvariantCulture))]
            : [];

    public bool Matches(Setting row) => row is Setting<TimeSpan?> duration && duration.Value == Value
        && $":{Path}".EndsWith($":{row.Key}", StringComparison.OrdinalIgnoreCase);
}
