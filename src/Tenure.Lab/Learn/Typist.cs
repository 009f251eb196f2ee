using System.Threading.Channels;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Learn;

/// <summary>The person at the terminal, who types lines.</summary>
internal sealed class Typist
{
    /// <summary>More lines than anybody types before one is requested. Of more lines, only the newest stay.</summary>
    private const int MaxWaiting = 16;

    private readonly Channel<string> _lines = Channel.CreateBounded<string>(
        new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest });

    public Typist() => LineReader.Start(line => _lines.Writer.TryWrite(line), () => _lines.Writer.TryComplete());

    /// <summary>
    /// Shows the prompt, and returns the next line. Lines from before the prompt, such as an Enter during a scene, do not
    /// count. Null after the end of the input (Ctrl-D), or if the person types q.
    /// </summary>
    public async Task<string?> PromptAsync(string prompt, CancellationToken cancellationToken)
    {
        while (_lines.Reader.TryRead(out _))
        {
        }

        Console.Write($"{prompt}\n> ");
        return await _lines.Reader.WaitToReadAsync(cancellationToken) && _lines.Reader.TryRead(out string? line)
            && line.Trim() != "q" ? line : null;
    }
}
