namespace Tenure.Cli.Processes;

/// <summary>
/// Reads standard input on a separate thread. The framework's read blocks, and would occupy a thread of the thread
/// pool. On a machine with two cores, the pool starts with only two.
/// </summary>
internal static class LineReader
{
    /// <summary>Passes on each line of standard input, and reports its end.</summary>
    public static void Start(Action<string> line, Action ended)
    {
        var thread = new Thread(() => Read(line, ended)) { IsBackground = true, Name = "standard input" };
        thread.Start();
    }

    private static void Read(Action<string> line, Action ended)
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is { } text) line(text);
        ended();
    }
}
