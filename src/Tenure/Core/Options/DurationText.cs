using System.Globalization;
using System.Runtime.CompilerServices;
using static System.FormattableString;

namespace Tenure;

/// <summary>A duration as a configuration has it. .NET reads 24:00:00 and 24 as days, and 0:30 as minutes.</summary>
internal sealed record DurationText(string Path, string Text)
{
    /// <summary>Options have only values, and are read where there is no logger yet.</summary>
    private static readonly ConditionalWeakTable<IOptionTable, Dictionary<string, DurationText>> ByOptions = [];

    public bool IsMisleading => MeansDays || (Fields is [_, _] && Value > TimeSpan.Zero);

    /// <summary>Whether the text means days, although it has no field for them.</summary>
    public bool MeansDays => Fields is not [] && Value?.Days > 0;

    /// <summary>What a misleading text means, and how to write what it resembles. The framework's binder knows no units.</summary>
    public string Meaning => Fields is [var minutes, var seconds] && !MeansDays
        ? Invariant($"'{Text}' means {Value?.TotalMinutes} minutes. ")
            + Invariant($"For {(60 * minutes) + seconds} seconds, write {new TimeSpan(0, minutes, seconds)}.")
        : Invariant($"'{Text}' means {Value?.TotalDays:0.##} days. ")
            + (AdviceForHours ?? Invariant($"For seconds, write {TimeSpan.FromSeconds(Fields[0])}."));

    /// <summary>Null unless the text begins with more hours than .NET allows.</summary>
    public string? AdviceForHours => Fields is [>= 24 and var hours, var minutes, .. var seconds]
        ? Invariant($"For {hours} hours, write {new TimeSpan(hours, minutes, seconds.Sum())}.")
        : null;

    public TimeSpan? Value => TimeSpan.TryParse(Text, CultureInfo.InvariantCulture, out TimeSpan value) ? value : null;

    /// <summary>Empty unless the text consists of up to three whole numbers.</summary>
    private int[] Fields => Text.Trim().Split(':') is { Length: <= 3 } parts
        && parts.All(part => part.Length is > 0 and < 8 && part.All(char.IsAsciiDigit))
            ? [.. parts.Select(part => int.Parse(part, CultureInfo.InvariantCulture))]
            : [];

    /// <summary>Returns the text from which the <see cref="SettingsReader"/> has read the row's present value, or null.</summary>
    public static DurationText? Of(IOptionTable options, Setting row) =>
        ByOptions.TryGetValue(options, out var texts) && texts.GetValueOrDefault(row.Key) is { } text && text.Matches(row) ? text : null;

    public void Remember(IOptionTable options, Setting row) => ByOptions.GetValue(options, _ => [])[row.Key] = this;

    public bool Matches(Setting row) => row is Setting<TimeSpan?> duration && duration.Value == Value
        && $":{Path}".EndsWith($":{row.Key}", StringComparison.OrdinalIgnoreCase);
}
