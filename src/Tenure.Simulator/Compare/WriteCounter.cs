namespace Tenure.Simulator.Compare;

/// <summary>
/// Counts the writes of candidates that consider themselves leader. There are two resources. One accepts everything. The
/// other has a fence, and accepts no token that is lower than the highest so far.
/// </summary>
internal sealed class WriteCounter
{
    private int _newestLeadership;
    private ulong _highestToken;

    /// <summary>The number of writes.</summary>
    public int Arrived { get; private set; }

    /// <summary>How many of them came after a write of a later leader. Without a fence they are accepted.</summary>
    public int Stale { get; private set; }

    /// <summary>How many of these are accepted in spite of the fence.</summary>
    public int StalePastFence { get; private set; }

    public void Arrive(int period, ulong? token)
    {
        Arrived++;
        bool passesFence = token >= _highestToken;
        if (passesFence) _highestToken = token ?? _highestToken;
        if (period >= _newestLeadership)
        {
            _newestLeadership = period;
            return;
        }

        Stale++;
        if (passesFence) StalePastFence++;
    }
}
