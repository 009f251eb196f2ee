using System.Collections.Concurrent;

namespace Tenure;

/// <summary>
/// The transactions of its tick that a run has made or found. If it finds one a second time, it has two effects for one
/// database, and the second would be lost without an error.
/// </summary>
internal sealed class RunClaims
{
    private readonly ConcurrentDictionary<object, bool> _transactions = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>The last claim that has stored the tick.</summary>
    public TickClaim? Last { get; set; }

    /// <summary>Returns false if the run has met this transaction before.</summary>
    public bool TryAdd(object transaction) => _transactions.TryAdd(transaction, true);

    public void Remove(object transaction) => _transactions.TryRemove(transaction, out _);
}
