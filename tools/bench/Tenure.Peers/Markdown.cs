namespace Tenure.Peers;

/// <summary>Formats results as the manual shows them.</summary>
internal static class Markdown
{
    public static string Table(string caption, string[] header, IEnumerable<IEnumerable<string>> rows) =>
        $"{caption}\n\n" + string.Concat(
            rows.Prepend(header.Select(_ => "---")).Prepend(header).Select(cells => $"| {string.Join(" | ", cells)} |\n"));

    public static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    public static string MinMedianMax(IEnumerable<double> values, string format = "0.0")
    {
        double[] sorted = [.. values.Order()];
        return string.Join(" / ", new[] { sorted[0], Median(sorted), sorted[^1] }.Select(value => value.ToString(format)));
    }
}
