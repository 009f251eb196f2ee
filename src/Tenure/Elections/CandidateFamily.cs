using System.Collections.Concurrent;
using Tenure.Leases;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// What a candidate shares with its short-lived siblings, each of which serves one read or one leadership. Without it,
/// every sibling would connect, check the service and report its settings anew.
/// </summary>
/// <param name="owner">The election of the candidate that outlives the others.</param>
internal sealed class CandidateFamily(string owner)
{
    /// <summary>Beyond this many elections, all that is known of them is dropped, as at a restart of the process.</summary>
    private const int MaxElections = 100_000;

    private readonly List<object> _shared = [];

    public string Owner => owner;

    public Outage Outage { get; init; } = new();

    /// <summary>Whether the host's work under this name ends or has ended, although the host goes on.</summary>
    public bool IsTakenOut { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Returns the family's only instance of a type. The family never disposes of it.</summary>
    public T Share<T>(Func<T> create)
        where T : class
    {
        lock (_shared)
        {
            if (_shared.Find(static each => each is T) is T found) return found;
            T created = create();
            _shared.Add(created);
            return created;
        }
    }

    /// <summary>Returns the tokens that this family has seen in an election.</summary>
    public TokenHistory TokensOf(string election, TimeProvider time) => Of(election, () => new TokenHistory(time));

    /// <summary>
    /// Returns the timer for the holders of an election's lease. With a timer of its own, a sibling that reads once would take the
    /// lease of a dead holder for new.
    /// </summary>
    public LeaseTimer TimerOf(string election, double drift, TimeProvider time) => Of(election, () => new LeaseTimer(drift, time));

    /// <summary>Returns true once for each log event.</summary>
    public bool IsFirstReport(int eventId) => Share(() => new ConcurrentDictionary<int, bool>()).TryAdd(eventId, true);

    private T Of<T>(string election, Func<T> create)
    {
        Dictionary<string, T> all = Share(() => new Dictionary<string, T>());
        lock (all)
        {
            if (all.TryGetValue(election, out T? known)) return known;
            if (all.Count == MaxElections) all.Clear();
            return all[election] = create();
        }
    }
}
