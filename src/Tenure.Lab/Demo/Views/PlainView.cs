using Spectre.Console;
using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Views;

/// <summary>Writes the timeline as lines, for a pipe or a file.</summary>
internal sealed class PlainView(IAnsiConsole console, Chronicle chronicle) : IDemoView
{
    private readonly TimelineText _text = new();

    public void Show(DemoEvent happened)
    {
        if (happened is SceneBegan scene) Console.Out.WriteLine($"\n{scene.Scene}: {scene.Story}");
        else if (_text.Describe(happened) is { } line) Console.Out.WriteLine(line);
    }

    public ValueTask DisposeAsync()
    {
        Console.Out.WriteLine();
        VerdictTable.Write(console, chronicle.All);
        return ValueTask.CompletedTask;
    }
}
