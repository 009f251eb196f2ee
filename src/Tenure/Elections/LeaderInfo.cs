namespace Tenure;

/// <summary>
/// What observers see of a leader. Use the number only to show and to compare leaders. It is not a
/// <see cref="FencingToken"/>, so that nobody can write with the token of another candidate.
/// </summary>
/// <param name="CandidateId">The leader's name.</param>
/// <param name="TokenNumber">The number in the leader's fencing token.</param>
public sealed record LeaderInfo(string CandidateId, long TokenNumber)
{
    /// <summary>Where the leader can be reached; null if it has not set <see cref="LeaderElectionOptions.Address"/>.</summary>
    public Uri? Address => CandidateAddress.Of(CandidateId);

    /// <summary>The leader's name, which ends with its address, and the token number.</summary>
    public override string ToString() =>
        FormattableString.Invariant($"LeaderInfo {{ CandidateId = {CandidateId}, TokenNumber = {TokenNumber} }}");
}
