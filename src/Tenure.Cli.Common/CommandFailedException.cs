namespace Tenure.Cli;

/// <summary>The command cannot continue. The message is one line for the user.</summary>
internal class CommandFailedException(string message, int exitCode = ExitCode.Failed) : Exception(message)
{
    public int ExitCode { get; } = exitCode;
}

/// <summary>The user must change the command line, a variable, or what they name.</summary>
internal sealed class UsageException(string message) : CommandFailedException(message, Cli.ExitCode.WrongUsage);
