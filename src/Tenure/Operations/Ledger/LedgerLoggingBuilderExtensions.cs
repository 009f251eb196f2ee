using Microsoft.Extensions.DependencyInjection;
using Tenure;

namespace Microsoft.Extensions.Logging;

/// <summary>Adds the ledger to the logs of a program.</summary>
public static class LedgerLoggingBuilderExtensions
{
    /// <summary>
    /// Writes each event of the log categories <c>Tenure.*</c> to a file, as one line of JSON. From these lines you can
    /// see later who led when, and why that changed. The levels of the other logs do not change.
    /// </summary>
    /// <remarks>
    /// Several processes can write to the same file. If somebody moves or deletes it, the next line begins a new one.
    /// A slow or full disk does not delay an election: up to 10,000 lines wait for it, and a later line says how many
    /// more were dropped.
    /// </remarks>
    /// <param name="builder">The builder of the logs.</param>
    /// <param name="path">The file. It is created if it does not exist, but its directory must exist. The host does not
    /// start if the file cannot be written.</param>
    /// <param name="source">This process's name in the lines. The default is the name of its candidate.</param>
    /// <example>
    /// <code>
    /// builder.Logging.AddTenureLedger("/var/log/billing/ledger.jsonl");
    /// </code>
    /// </example>
    public static ILoggingBuilder AddTenureLedger(this ILoggingBuilder builder, string path, string? source = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        // The container disposes only of objects that it has created.
        builder.Services.AddSingleton<ILoggerProvider>(_ => new LedgerProvider(path, source));
        return builder.AddFilter<LedgerProvider>(LedgerProvider.Categories, LogLevel.Debug);
    }
}
