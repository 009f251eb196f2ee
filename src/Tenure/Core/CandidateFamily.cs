using System.Collections.Concurrent;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// What a candidate shares with its short-lived siblings, each of which serves one read or one leadership. Without it,
/// every sibling would connect, check the service and report its settings anew.
/// </summary>
/// <param name="owner">The election of the candidate that outlives the others.</param>
internal sealed class CandidateFamily(string owner)
{
    /// <summary>Beyond this many elections, all histories are dropped, as at a restart of the process.</summary>
    private const int MaxHistories = 100_000;

    private readonly List<object> _shared = [];

    public string Owner => owner;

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
    public TokenHistory TokensOf(string election, TimeProvider time)
    {
        Dictionary<string, TokenHistory> histories = Share(() => new Dictionary<string, TokenHistory>());
        lock (histories)
        {
            if (histories.TryGetValue(election, out TokenHistory? known)) return known;
            if (histories.Count == MaxHistories) histories.Clear();
            return histories[election] = new TokenHistory(time);
        }
    }

    /// <summary>Returns true once for each log event.</summary>
    public bool IsFirstReport(int eventId) => Share(() => new ConcurrentDictionary<int, bool>()).TryAdd(eventId, true);
}
