using System.CommandLine;

namespace Tenure.Cli.Fences;

/// <summary>Appends standard input to a file of a fenced directory, if the fence accepts the token.</summary>
internal static class FenceAppendCommand
{
    public static Command Create() => FenceWriteCommand.Create(
        "append",
        "Append standard input to a file, if the fence accepts the token. The exit code is 3 if the fence refuses it. If the "
            + "command is killed, the input may already be in the file, and a second attempt may append it twice.",
        (directory, fileName, content, token, cancellationToken) => directory.AppendAsync(fileName, content, token, cancellationToken));
}
