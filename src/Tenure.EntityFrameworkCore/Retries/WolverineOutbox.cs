using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Wolverine's outbox stores a message in the transaction, but also keeps it in memory, and sends it after a later commit.
/// So a clean tracker does not make a retry safe. An instance marks a run that has resolved the outbox.
/// </summary>
internal sealed class WolverineOutbox
{
    public const string Doubt = "Wolverine's outbox may still hold messages of the failed attempt";

    /// <summary>Whether this is the outbox, or the entity of a message.</summary>
    public static bool Owns(Type type) => type.Namespace?.StartsWith("Wolverine.EntityFrameworkCore", StringComparison.Ordinal) == true;

    public static void OnResolved(Type service)
    {
        if (RunContext.Current?.Effect is { } run && Owns(service)) run.Features.Get<WolverineOutbox>();
    }

    public static bool IsUsedBy(TickAttempt? run) => run?.Features.Find<WolverineOutbox>() is not null;
}
