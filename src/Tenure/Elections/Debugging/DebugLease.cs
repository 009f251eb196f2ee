using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// The lease of a candidate with a <see cref="DebugMark"/> is longer by the <see cref="Extension"/>. The mark is also the holder's
/// consent that others end the lease early (ADR 83).
/// </summary>
internal static partial class DebugLease
{
    public const int NotExtendedEvent = 591;

    /// <summary>Ten minutes remain after the margin for drift. Other versions rely on this value.</summary>
    public static readonly TimeSpan Extension = TimeSpan.FromMinutes(12);

    /// <summary>No service announces that such a lease is abandoned.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Whether the holder is a debugged process whose lease the reader may end. Only the debugged processes of one machine wait for each
    /// other's breakpoints.
    /// </summary>
    /// <param name="holder">The lease's holder.</param>
    /// <param name="remaining">The rest of the lease, with its extension.</param>
    /// <param name="reader">The options of the candidate that would take it.</param>
    public static bool IsAbandoned(string? holder, TimeSpan remaining, LeaderElectionOptions reader) =>
        DebugMark.IsIn(holder) && DebugMark.IsAlive(holder!) switch
        {
            false => true,
            true when reader.IsDebugged => false,
            _ => remaining <= Extension,
        };

    [LoggerMessage(590, LogLevel.Information,
        "Election '{Election}': AddTenureDebugging is active, because the environment is Development. "
        + "The work survives ten minutes at a breakpoint")]
    public static partial void DebuggingActive(this ILogger logger, string election);

    [LoggerMessage(591, LogLevel.Warning,
        "Election '{Election}': AddTenureDebugging does not support this backend, so a breakpoint may only last up to {Limit}")]
    public static partial void DebuggingUnsupported(this ILogger logger, string election, TimeSpan limit);
}
