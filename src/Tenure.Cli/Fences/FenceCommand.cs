using System.CommandLine;

namespace Tenure.Cli.Fences;

/// <summary>Reads and writes a fenced directory from a shell, and sets up fences in databases.</summary>
internal static class FenceCommand
{
    public static Command Create() => new("fence", "Set up and use a directory or a database that only the leader can write to.")
    {
        FenceProvisionCommand.Create(),
        FencePutCommand.Create(),
        FenceAppendCommand.Create(),
        FenceStatusCommand.Create(),
        FenceSqlCommand.Create(),
    };
}
