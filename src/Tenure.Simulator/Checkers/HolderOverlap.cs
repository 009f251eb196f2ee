using Tenure.Simulator.World;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks that no two candidates of an election consider themselves leader at the same moment, as long as clocks stay
/// within ρ. All moments are in true time, and the simulator calculates them from each candidate's own clock.
/// </summary>
internal sealed class HolderOverlap
{
    public const string Name = "holder-overlap";

    private readonly SortedDictionary<(string Election, string Holder), TimeSpan> _claimedUntil = [];
    private bool _areClocksTrue = true;

    /// <summary>
    /// A clock of a candidate or a member has left the limit. Leases and claims to lead that depend on it no longer count.
    /// </summary>
    public void ClocksLeaveTheBound() => _areClocksTrue = false;

    /// <summary>A candidate begins a new leadership. Its earlier claims to lead no longer count.</summary>
    public void Begins(string election, string holder) => _claimedUntil.Remove((election, holder));

    /// <summary>
    /// A candidate considers itself leader, until the given moment in true time. If that moment has passed, the
    /// candidate no longer considers itself leader.
    /// </summary>
    public Violation? ConsidersItselfLeader(string election, string holder, TimeSpan now, TimeSpan until)
    {
        if (until > now && _claimedUntil.TryGetValue((election, holder), out TimeSpan before) && before < now)
            return new Violation(Name, $"{holder} stepped down from {election} at {before}, but now considers itself leader again");
        _claimedUntil[(election, holder)] = until;
        if (!_areClocksTrue || until <= now) return null;
        foreach (((string otherElection, string other), TimeSpan otherUntil) in _claimedUntil)
        {
            if (otherElection != election || other == holder || otherUntil <= now) continue;
            return new Violation(
                Name,
                $"{holder} considers itself leader of {election}, but so does {other} for another "
                + $"{(otherUntil - now).TotalMilliseconds:0} ms");
        }

        return null;
    }
}
