using System.CommandLine;

namespace Tenure.Cli.Fences;

/// <summary>Replaces a file of a fenced directory with standard input, if the fence accepts the token.</summary>
internal static class FencePutCommand
{
    public static Command Create() => FenceWriteCommand.Create(
        "put",
        "Replace a file with standard input, if the fence accepts the token. The exit code is 3 if the fence refuses it.",
        (directory, fileName, content, token, cancellationToken) => directory.WriteAsync(fileName, content, token, cancellationToken));
}
