using Spectre.Console;

namespace Tenure.Cli.Output;

/// <summary>The terminal for tables and bars. The output has colours on a terminal, and is plain text elsewhere.</summary>
internal static class Terminal
{
    // A pipe has no width. This one is wide enough to keep a table row on one line for grep.
    private const int PipeWidth = 200;

    /// <summary>Whether the output is a terminal on which we can redraw.</summary>
    public static bool IsWatched => !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb");

    public static IAnsiConsole Create()
    {
        bool isColourWanted = IsWatched && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = IsWatched ? AnsiSupport.Yes : AnsiSupport.No,
            ColorSystem = isColourWanted ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = IsWatched ? InteractionSupport.Yes : InteractionSupport.No,
        });
        if (!IsWatched) console.Profile.Width = PipeWidth;
        return console;
    }
}
