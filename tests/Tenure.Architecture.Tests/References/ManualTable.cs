namespace Tenure.Architecture.Tests;

/// <summary>A table of the manual. Its cells are Markdown, and each row finds its cells by the column's heading.</summary>
internal sealed partial record ManualTable(string FirstColumn, IReadOnlyList<IReadOnlyDictionary<string, string>> Rows)
{
    public static IEnumerable<ManualTable> AllIn(string markdown) =>
        from table in Table().Matches(markdown)
        let lines = table.Value.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let columns = CellsOf(lines[0])
        let rows = lines.Skip(2).Select(line => columns.Zip(CellsOf(line)).DistinctBy(cell => cell.First).ToDictionary())
        select new ManualTable(columns[0], [.. rows]);

    /// <summary>The rows of all tables of a page that begin with this column.</summary>
    public static IEnumerable<IReadOnlyDictionary<string, string>> RowsOf(string page, string firstColumn) =>
        AllIn(Repository.Read(page)).Where(table => table.FirstColumn == firstColumn).SelectMany(table => table.Rows);

    /// <summary>What a text has between backticks.</summary>
    public static IEnumerable<string> CodeIn(string markdown) => Code().Matches(markdown).Select(code => code.Groups[1].Value);

    private static string[] CellsOf(string line) => line.Split('|', StringSplitOptions.TrimEntries)[1..^1];

    [GeneratedRegex(@"(^\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex Table();

    [GeneratedRegex(@"`([^`\n]+)`")]
    private static partial Regex Code();
}
