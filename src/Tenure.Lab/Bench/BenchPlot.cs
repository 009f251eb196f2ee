using Tenure.Simulator.Compare.Picture;

namespace Tenure.Lab.Bench;

/// <summary>Draws a row for each scenario: bars for the medians with a dot for each round, and the latency by percentile.</summary>
internal static class BenchPlot
{
    private const int Top = 50;
    private const int RowHeight = 210;
    private const int PanelHeight = 130;
    private const int PanelWidth = 480;
    private const int Margin = 20;

    /// <summary>The percentiles of the axis have up to this many nines.</summary>
    private const int Nines = 4;

    /// <summary>Okabe and Ito's colours, which colour-blind readers can distinguish.</summary>
    private static readonly string[] Colours = ["#0072b2", "#e69f00", "#009e73", "#cc79a7"];

    public static int MaxClusters => Colours.Length;

    public static string Draw(List<Measurement[]> results)
    {
        bool hasLatencies = results[0][0].Latencies is not null;
        string style = string.Concat(Colours.Select((colour, i) => $"\n.line{i} {{ stroke: {colour}; }} .fill{i} {{ fill: {colour}; }}"));
        style += "\n.round { fill: #9ca3af; }";
        SvgCanvas canvas = new((hasLatencies ? 2 : 1) * PanelWidth, Top + (results.Count * RowHeight), "tenure bench", style);
        canvas.Text(Margin, 30, "tenure bench", "title");
        foreach ((int row, Measurement[] clusters) in results.Index())
        {
            int top = Top + (row * RowHeight) + 35;
            DrawBars(canvas, clusters, top);
            if (hasLatencies) DrawLatencies(canvas, clusters, top);
        }

        return canvas.ToString();
    }

    private static void DrawBars(SvgCanvas canvas, Measurement[] clusters, int top)
    {
        canvas.Text(Margin, top - 15, $"{clusters[0].Scenario}: median and rounds, {clusters[0].Unit}", "heading");
        double scale = (PanelWidth - (3 * Margin)) / clusters.Max(result => result.Rounds.Max());
        foreach ((int index, Measurement result) in clusters.Index())
        {
            int y = top + (index * 38);
            canvas.Text(Margin, y + 10, $"{result.Cluster}: {result.Format(result.Median)}");
            canvas.Box(Margin, y + 15, Math.Max(1, result.Median * scale), 14, $"fill{index}");
            foreach (double figure in result.Rounds) canvas.Dot(Margin + (figure * scale), y + 22, "round");
        }
    }

    private static void DrawLatencies(SvgCanvas canvas, Measurement[] clusters, int top)
    {
        const int Left = PanelWidth + 50, Right = (2 * PanelWidth) - (2 * Margin), Steps = 60;
        canvas.Text(PanelWidth, top - 15, "latency by percentile, ms", "heading");
        double min = Math.Pow(10, Math.Floor(Math.Log10(clusters.Min(result => result.Latencies!.Milliseconds(50)))));
        double max = Math.Pow(10, Math.Ceiling(Math.Log10(clusters.Max(result => result.Latencies!.Milliseconds(100)))));
        LogScale y = new(min, Math.Max(max, 10 * min), top + PanelHeight, top);
        foreach (double power in y.PowersOfTen())
        {
            canvas.Line(Left, y[power], Right, y[power], "grid");
            canvas.Text(Left - 6, y[power] + 4, $"{power:#,0.###}", "note right");
        }

        // The axis is logarithmic in the number of requests of which one is slower: 2 at p50, and 100 at p99.
        LogScale x = new(2, Math.Pow(10, Nines), Left, Right);
        foreach (double oneIn in x.PowersOfTen().Prepend(2))
        {
            canvas.Line(x[oneIn], top, x[oneIn], top + PanelHeight, "grid");
            canvas.Text(x[oneIn], top + PanelHeight + 18, $"p{100 - (100 / oneIn):0.##}", "note middle");
        }

        double[] points = [.. Enumerable.Range(0, Steps + 1).Select(step => x.Min * Math.Pow(x.Max / x.Min, (double)step / Steps))];
        foreach ((int index, Measurement result) in clusters.Index())
            canvas.Path(points.Select(oneIn => (x[oneIn], y[result.Latencies!.Milliseconds(100 - (100 / oneIn))])), $"line line{index}");
    }
}
