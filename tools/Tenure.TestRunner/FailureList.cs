namespace Tenure.TestRunner;

/// <summary>
/// Lists failures, each with the start of its message and its own stack frames. The list has a limited size: the names
/// come first, and the details share the rest.
/// </summary>
internal static class FailureList
{
    private const int MaxSize = 10_000;
    private const int MaxLineLength = 240;
    private const int MaxMessageLines = 20;
    private const int MaxFrames = 4;

    public static IEnumerable<string> Lines(IReadOnlyList<TestResult> failures)
    {
        List<string> names = Head(failures.Select(failure => $"- {Shortened(failure.Name)}"), MaxSize);
        int share = (MaxSize - SizeOf(names)) / names.Count;
        List<string> lines = [];
        foreach ((string name, TestResult failure) in names.Zip(failures))
        {
            List<string> frames = Head(FramesOf(failure), share / 2);
            lines.AddRange([name, .. Head(MessageOf(failure), share - SizeOf(frames)), .. frames]);
        }

        if (names.Count < failures.Count) lines.Add($"- and {failures.Count - names.Count} more");
        return lines;
    }

    private static IEnumerable<string> MessageOf(TestResult failure) => failure.Message
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Take(MaxMessageLines)
        .Select(line => $"    {Shortened(line.Split("Shouldly uses your source code")[0])}");

    /// <summary>Only the frames of this repository have line numbers.</summary>
    private static IEnumerable<string> FramesOf(TestResult failure) => failure.StackTrace.Split('\n')
        .Where(frame => frame.Contains(":line ", StringComparison.Ordinal))
        .Take(MaxFrames)
        .Select(frame => $"    at {Shortened(frame.Split(") in ")[^1])}");

    /// <summary>The first lines that fit into a size.</summary>
    private static List<string> Head(IEnumerable<string> lines, int size) =>
        [.. lines.TakeWhile(line => (size -= line.Length + 1) >= 0)];

    private static int SizeOf(List<string> lines) => lines.Sum(line => line.Length + 1);

    private static string Shortened(string line) => line[..Math.Min(line.Length, MaxLineLength)];
}
