namespace Tenure.Dashboard;

/// <summary>The first elections that match a search, with the numbers of all and of the matching ones.</summary>
internal sealed record ElectionPage(int Total, int Found, IReadOnlyList<ElectionRow> Rows);

/// <summary>
/// An election. Only a server knows the seconds that remain of the lease, the waiting candidates and the earlier
/// leaders, which it lists on request, the newest first.
/// </summary>
internal sealed record ElectionRow(
    string Name,
    string? Holder,
    long? Token,
    DateTimeOffset? Since = null,
    long? Remaining = null,
    long? Granted = null,
    int? Waiting = null,
    IReadOnlyList<LeadershipRow>? History = null)
{
    /// <summary>What the replica that responds does in this election.</summary>
    public string? Role { get; init; }

    /// <summary>Why the leader is unknown.</summary>
    public string? Error { get; init; }
}

internal sealed record LeadershipRow(string Holder, long Token, DateTimeOffset? Since, DateTimeOffset? Until);
