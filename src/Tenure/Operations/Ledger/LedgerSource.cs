using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// The name of this process in the ledger. If the program gives none, it is the name with which the process campaigns in
/// the event's election. Events without an election have the name that was used last.
/// </summary>
internal sealed class LedgerSource(string? given)
{
    /// <summary>Events of further elections have the name that was used last.</summary>
    private const int MaxElections = 1000;

    private readonly ConcurrentDictionary<string, string> _candidates = [];
    private volatile string _last = given ?? new LeaderElectionOptions().CandidateId;

    public string Of(EventId eventId, IReadOnlyList<KeyValuePair<string, object?>> values)
    {
        if (given is not null || Value(values, "Election") is not { } election) return _last;
        if (eventId.Name == nameof(LogMessages.Standing) && Value(values, "Candidate") is { } candidate)
        {
            _last = candidate;
            if (_candidates.Count < MaxElections) _candidates[election] = candidate;
        }

        return _candidates.GetValueOrDefault(election, _last);
    }

    private static string? Value(IReadOnlyList<KeyValuePair<string, object?>> values, string name) =>
        values.FirstOrDefault(value => value.Key == name).Value as string;
}
