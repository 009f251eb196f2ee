namespace Tenure.Cli.Output;

/// <summary>Columns of plain text.</summary>
internal static class TextTable
{
    /// <summary>Pads the columns, and never wraps a row, so that each one stays a line for grep.</summary>
    public static IEnumerable<string> Of(string[][] rows)
    {
        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row[column].Length))];
        return rows.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
    }
}
