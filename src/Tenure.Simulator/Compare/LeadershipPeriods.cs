namespace Tenure.Simulator.Compare;

/// <summary>
/// Numbers the leaderships in the order in which they began. Only an observer of all candidates can do this. If a later
/// leader has come and gone and an earlier one still considers itself leader, it gets a new number.
/// </summary>
internal sealed class LeadershipPeriods(IReadOnlyList<Candidate> candidates)
{
    private const int None = 0;

    private readonly int[] _periods = new int[candidates.Count];
    private int _newest;

    /// <summary>Call this method whenever a candidate may have started or stopped considering itself leader.</summary>
    public void Observe()
    {
        int claimants = candidates.Count(candidate => candidate.ConsidersItselfLeader);
        foreach (Candidate candidate in candidates)
        {
            ref int period = ref _periods[candidate.Number];
            if (!candidate.ConsidersItselfLeader) period = None;
            else if (period == None || (claimants == 1 && period < _newest)) period = ++_newest;
        }
    }

    public int Of(Candidate candidate) => _periods[candidate.Number];
}
