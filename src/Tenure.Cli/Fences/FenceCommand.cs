using System.CommandLine;

namespace Tenure.Cli.Fences;

/// <summary>Reads and writes a fenced directory from a shell, and sets up fences in databases.</summary>
internal static class FenceCommand
{
    public static Command Create() => new("fence", "Set up and use a directory or a database that only the leader can write to.")
    {
        FenceProvisionCommand.Create(),
        FenceWriteCommand.Create(
            "put",
            "Replace a file with standard input, if the fence accepts the token. The exit code is 3 if the fence refuses it.",
            directory => directory.WriteAsync),
        FenceWriteCommand.Create(
            "append",
            "Append standard input to a file, if the fence accepts the token. The exit code is 3 if the fence refuses it. If the "
                + "command is killed, the input may already be in the file, and a second attempt may append it twice.",
            directory => directory.AppendAsync),
        FenceStatusCommand.Create(),
        FenceSqlCommand.Create(),
    };
}
