using System.Diagnostics;
using Spectre.Console;
using Tenure.Cli.Output;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Learn;

/// <summary>Asks the questions of some pages of the guide, one after another.</summary>
internal sealed class Lessons(IReadOnlyList<GuidePage> pages)
{
    /// <summary>Longer lines are hard to read.</summary>
    private const int MaxColumns = 100;

    private readonly IAnsiConsole _console = CreateConsole();

    /// <summary>Writes one line for each question. At a terminal, long ones continue on the next line.</summary>
    public void List()
    {
        Grid table = new Grid().AddColumn(new GridColumn().NoWrap()).AddColumn();
        foreach (GuidePage page in pages)
        {
            if (Terminal.IsWatched) table.AddRow($"{page.Number,2}", page.Question.EscapeMarkup());
            else Console.WriteLine($"{page.Number,2}  {page.Question}");
        }

        _console.Write(table);
    }

    /// <summary>Writes everything at once, for a reader who cannot press Enter.</summary>
    public void Print()
    {
        foreach (GuidePage page in pages)
        {
            Write($"{page.Number}. {page.Question}", Style.Plain);
            Console.WriteLine();
            ShowSolution(page);
            Console.WriteLine($"    {page.CommandLine}\n");
        }
    }

    /// <summary>Waits for the reader before each response, and offers to run the command that shows it.</summary>
    public async Task PresentAsync(CancellationToken cancellationToken)
    {
        List();
        var reader = new Typist();
        foreach (GuidePage page in pages)
        {
            Console.WriteLine();
            Write($"Question {page.Number}: {page.Question}", new Style(decoration: Decoration.Bold));
            if (await reader.PromptAsync("Answer from memory, aloud or in writing. Then press Enter. q quits.", cancellationToken) is null)
                return;
            Console.WriteLine();
            ShowSolution(page);
            string? choice = await reader.PromptAsync(
                $"This command shows it: {page.CommandLine}\nPress Enter to run it, or type n to skip it.",
                cancellationToken);
            if (choice is null) return;
            if (!choice.Trim().StartsWith("n", StringComparison.OrdinalIgnoreCase)) await RunAsync(page.Arguments, cancellationToken);
        }

        Console.WriteLine("\nThat was the last question. The pages behind them are in docs/guide.");
    }

    private static IAnsiConsole CreateConsole()
    {
        IAnsiConsole console = Terminal.Create();
        console.Profile.Width = Math.Min(console.Profile.Width, MaxColumns);
        return console;
    }

    private void ShowSolution(GuidePage page)
    {
        foreach (string paragraph in page.Solution)
        {
            Write(paragraph, Style.Plain);
            Console.WriteLine();
        }
    }

    private void Write(string text, Style style) => _console.WriteLine(text, style);

    /// <summary>Runs a command of this program, with the terminal. If this process has to end, the command ends first.</summary>
    private static async Task RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        using Process scene = await ChildLauncher.StartAsync(OwnProgram.Start(arguments));
        try
        {
            await scene.WaitForExitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C also reaches the command, but a signal for this process alone does not. Windows has no such signal.
            if (!OperatingSystem.IsWindows() && !scene.HasExited) Posix.Send(scene.Id, Signal.Terminate);
            await scene.WaitForExitAsync(CancellationToken.None);
            throw;
        }
    }
}
