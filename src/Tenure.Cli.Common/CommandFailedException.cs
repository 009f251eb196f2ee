namespace Tenure.Cli;

/// <summary>The command cannot continue. The message is one line for the user.</summary>
internal sealed class CommandFailedException(string message, int exitCode = ExitCode.Failed) : Exception(message)
{
    public int ExitCode { get; } = exitCode;
}
