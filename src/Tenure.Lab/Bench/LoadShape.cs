using System.Globalization;

namespace Tenure.Lab.Bench;

/// <summary>A number of connections, and the concurrent requests on each.</summary>
internal readonly record struct LoadShape(int Connections, int Concurrency)
{
    public const int Max = 1000;

    /// <summary>Reads a text such as <c>64x16</c>; null if it is not valid.</summary>
    public static LoadShape? Parse(string text) =>
        text.Split('x') is [var first, var second] && Number(first) is { } connections && Number(second) is { } concurrency
            ? new(connections, concurrency)
            : null;

    public override string ToString() => $"{Connections}x{Concurrency}";

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number is > 0 and <= Max ? number : null;
}
