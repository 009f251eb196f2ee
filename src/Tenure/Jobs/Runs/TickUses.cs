using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// Remembers which transactions of its tick a run has made or found. If it finds one a second time, it has two effects for
/// one database, and the second would be lost without an error. Only the scheduler's ticks are tracked: each of these objects
/// is one run, whereas a test may pass its own tick to a job twice.
/// </summary>
internal static class TickUses
{
    private static readonly ConditionalWeakTable<Tick, ConcurrentDictionary<object, bool>> Runs = [];

    public static void Track(Tick tick) => Runs.TryAdd(tick, []);

    /// <summary>Returns false if the run has met this transaction before.</summary>
    public static bool TryAdd(Tick tick, object transaction) => !Runs.TryGetValue(tick, out var uses) || uses.TryAdd(transaction, true);

    public static void Remove(Tick tick, object transaction)
    {
        if (Runs.TryGetValue(tick, out var uses)) uses.TryRemove(transaction, out _);
    }
}
