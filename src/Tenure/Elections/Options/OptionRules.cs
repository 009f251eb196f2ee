using System.Text;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Applies the rules of a table, and has those that several tables share.</summary>
internal static class OptionRules
{
    /// <summary>
    /// No duration needs to be this long. The framework's binder reads a number alone as days, so this limit finds that
    /// mistake.
    /// </summary>
    public static readonly TimeSpan OneDay = TimeSpan.FromDays(1);

    /// <summary>One sentence for each broken rule: first those of the rows, then those across options.</summary>
    public static IEnumerable<string> Problems(this IOptionTable options) =>
        options.Settings.SelectMany(row => row.Problems()).Concat(options.ProblemsAcrossOptions());

    /// <summary>Validates options that belong to no single election, and returns them.</summary>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static TOptions ThrowIfBroken<TOptions>(this TOptions options)
        where TOptions : IOptionTable
    {
        string[] problems = [.. options.Problems()];
        return problems.Length == 0 ? options : throw new OptionsValidationException(options.Title, typeof(TOptions), problems);
    }

    public static Setting<TimeSpan?> MustBePositive(this Setting<TimeSpan?> row) =>
        row.Must(time => time is null || time > TimeSpan.Zero, "be positive");

    public static Setting<TimeSpan?> MustBeShorterThanADay(
        this Setting<TimeSpan?> row, string example = "for thirty seconds write 00:00:30, not 30") =>
        row.Must(time => time is null || time < OneDay, $"be shorter than a day; {example}");

    public static Setting<TimeSpan?> MustBeBetween(this Setting<TimeSpan?> row, TimeSpan min, TimeSpan max, string inWords) =>
        row.Must(time => time is null || (time >= min && time <= max), $"be between {inWords}");

    public static Setting<TimeSpan?> MustBeAttemptTimeout(this Setting<TimeSpan?> row) =>
        row.MustBeBetween(TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1), "a millisecond and a minute");

    public static Setting<TimeSpan?> MustBePollInterval(this Setting<TimeSpan?> row) =>
        row.MustBeBetween(TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1), "ten milliseconds and an hour");

    public static Setting<TimeSpan?> MustBeDelay(this Setting<TimeSpan?> row) => row.Must(
        time => time is null || (time >= TimeSpan.Zero && time < OneDay), "not be negative, and must be shorter than a day");

    public static Setting<T?> MustBeDefined<T>(this Setting<T?> row)
        where T : struct, Enum
    {
        string[] names = Enum.GetNames<T>();
        return row.Must(
            choice => choice is null || Enum.IsDefined(choice.Value), $"be {string.Join(", ", names[..^1])} or {names[^1]}");
    }

    /// <summary>Whether a name is valid Unicode. With unpaired surrogates, two names would have the same bytes.</summary>
    public static bool IsUnicode(string name) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) == name;
}
