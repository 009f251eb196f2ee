namespace Tenure.Architecture.Tests;

/// <summary>A page may summarize a class of options, in a table whose first column has the name of the class.</summary>
public sealed partial class OptionSummaryTests
{
    /// <summary>Stands for an empty cell, and for words such as "none" or "200 or more".</summary>
    private const string NoFixedDefault = "no fixed default";

    [Fact]
    public void A_summary_has_every_option_with_its_default()
    {
        var summaries = (
            from page in Repository.Files
            where page.EndsWith(".md", StringComparison.Ordinal)
            from table in ManualTable.AllIn(Repository.Read(page))
            where table.FirstColumn.EndsWith("Options`", StringComparison.Ordinal)
            select (Page: page, Table: table, Class: OptionsClass.All.Single(each => $"`{each.Name}`" == table.FirstColumn))).ToList();
        IEnumerable<string> listed =
            from summary in summaries
            from row in summary.Table.Rows
            select $"{summary.Page}: {row[summary.Table.FirstColumn]}, {ValueIn(row["default"])}";

        listed.ShouldList(
            from summary in summaries
            from option in summary.Class.Properties
            select $"{summary.Page}: `{option}`, {Format(OptionsReference.DefaultOf(summary.Class, option))}");
    }

    private static string ValueIn(string cell) => Value().IsMatch(cell) ? cell.Trim('`') : NoFixedDefault;

    private static string Format(object? value) => value switch
    {
        null => NoFixedDefault,
        TimeSpan { Ticks: 0 } => "0",
        TimeSpan { TotalSeconds: < 60 } time => FormattableString.Invariant($"{time.TotalSeconds} s"),
        TimeSpan time => FormattableString.Invariant($"{time.TotalMinutes} min"),
        _ => OptionsReference.ToJson(value).Trim('"'),
    };

    [GeneratedRegex(@"^(`[^`]+`|true|false|[\d.]+( \w+)?)$")]
    private static partial Regex Value();
}
