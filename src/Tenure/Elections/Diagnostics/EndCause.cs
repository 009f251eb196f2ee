using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Why a workload gives up a leadership although its process does not stop.</summary>
/// <param name="Reason">The value of <see cref="TenureDiagnostics.ReasonTag"/> if it resigns.</param>
internal sealed record EndCause(string Reason)
{
    /// <summary>Replaces the usual line about a handover or a loss.</summary>
    public Action<ILogger>? LogEnd { get; init; }
}
