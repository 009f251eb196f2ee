using Microsoft.Extensions.Logging;

namespace Tenure.Cli.Output;

/// <summary>Where a command that takes part in an election logs.</summary>
internal static class CommandLoggers
{
    /// <summary>Warnings go to standard error, and all events to the ledger if the user named one.</summary>
    /// <param name="ledger">The file; null if there is none.</param>
    /// <param name="source">This process's name in the ledger; by default the machine's name and the process id.</param>
    public static ILoggerFactory Create(string? ledger, string? source = null)
    {
        ErrorLog failures = new(Console.Error);
        if (ledger is null) return failures;
        LoggerFactory both = new([], new LoggerFilterOptions { MinLevel = LogLevel.Debug });
        both.AddProvider(failures);
        both.AddProvider(OpenLedger(ledger, source));
        return both;
    }

    /// <exception cref="CommandFailedException">The file cannot be written.</exception>
    public static ILoggerProvider OpenLedger(string path, string? source)
    {
        try
        {
            return new LedgerProvider(path, source);
        }
        catch (IOException exception)
        {
            throw new UsageException(exception.Message);
        }
    }
}
