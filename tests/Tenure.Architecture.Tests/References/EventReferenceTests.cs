namespace Tenure.Architecture.Tests;

/// <summary>The reference of log events agrees with the source.</summary>
public sealed partial class EventReferenceTests
{
    private const string Page = "docs/reference/events.md";

    [Fact]
    public void The_page_lists_every_event_with_its_level() => ManualTable.RowsOf(Page, "id")
        .Select(row => $"{row["id"]} {row["name"]} {row["level"]}")
        .ShouldList(LogEvent.All.Select(each => $"{each.Id} `{each.Name}` {each.Level}"));

    [Fact]
    public void The_design_notes_list_every_field_of_an_event()
    {
        string ledger = Repository.Read("docs/dev/design/ledger.md");
        IEnumerable<string> listed =
            from table in ManualTable.AllIn(ledger)
            from row in table.Rows
            from field in ManualTable.CodeIn(row[table.FirstColumn])
            select field;

        listed.Except(["time", "level", "event", "id", "source", "message", "exception"]).ShouldList(
            from each in LogEvent.All
            from placeholder in Placeholder().Matches(each.Declaration)
            let name = placeholder.Groups[1].Value
            select $"{char.ToLowerInvariant(name[0])}{name[1..]}");
    }

    [GeneratedRegex(@"\{(\w+)(?::\w+)?\}")]
    private static partial Regex Placeholder();
}
