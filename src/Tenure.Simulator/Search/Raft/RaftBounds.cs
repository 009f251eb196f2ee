namespace Tenure.Simulator.Search.Raft;

/// <summary>
/// The limits of the search. Everything else is unlimited. Messages may arrive in any order, any number of times or
/// never, disks may take any time, and every timeout may happen at any moment.
/// </summary>
/// <param name="Terms">The highest term in which a member campaigns, counted from the start.</param>
/// <param name="Timeouts">How many election timeouts happen, for all members together.</param>
/// <param name="Proposals">How many commands are proposed, one after another, to any leader.</param>
/// <param name="Crashes">How many crashes happen. After each, the member restarts at any later moment.</param>
/// <param name="Writes">How many unfinished writes a member may have. With this number, it gets no event that leads to
/// another one. With 0 the disk completes each write at once, as in most models of Raft.</param>
/// <param name="Heartbeats">How many additional heartbeat rounds a leader may start in its term.</param>
/// <param name="PreVote">Whether members request pre-votes. Pre-votes only prevent some campaigns, so more can happen
/// without them.</param>
internal sealed record RaftBounds(int Terms, int Timeouts, int Proposals, int Crashes, int Writes, int Heartbeats, bool PreVote)
{
    /// <summary>
    /// Whether responses may arrive after the end of their term. In the other searches they are removed, because the code
    /// ignores them. This search checks that it really does.
    /// </summary>
    public bool KeepsLateResponses { get; init; }

    public override string ToString() =>
        $"3 members, {Terms} terms, {Timeouts} timeouts, {Proposals} proposals, {Crashes} crashes, {Writes} writes "
        + $"under way, {Heartbeats} extra heartbeats a term, pre-vote {(PreVote ? "on" : "off")}";
}
