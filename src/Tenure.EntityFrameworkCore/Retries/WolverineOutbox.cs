using System.Collections.Concurrent;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Wolverine's outbox stores a message in the transaction, but also keeps it in memory, and sends it after a later commit.
/// So a clean tracker does not make a retry safe. An instance marks a run that has resolved the outbox.
/// </summary>
internal sealed class WolverineOutbox
{
    public const string Doubt = "Wolverine's outbox may still hold messages of the failed attempt";

    private readonly ConcurrentQueue<object> _outboxes = [];

    /// <summary>Whether this is the outbox, or the entity of a message.</summary>
    public static bool Owns(Type type) => type.Namespace?.StartsWith("Wolverine.EntityFrameworkCore", StringComparison.Ordinal) == true;

    public static void OnResolved(Type type, object service)
    {
        if (RunContext.Current?.Effect is { } run && Owns(type)) run.Features.Get<WolverineOutbox>()._outboxes.Enqueue(service);
    }

    /// <summary>Whether the run's next save may be followed by messages. Those to an endpoint that is not durable have no row.</summary>
    public static bool HasMessages(RunContext? run) => run?.Effect?.Features.Find<WolverineOutbox>()?._outboxes
        .Any(outbox => outbox.GetType().GetProperty("Outstanding")?.GetValue(outbox) is IEnumerable<object> messages && messages.Any())
        == true;

    public static bool IsUsedBy(TickAttempt? run) => run?.Features.Find<WolverineOutbox>() is not null;
}
