using Tenure.Raft;

namespace Tenure.Protocols.Tests.Raft;

/// <summary>A member that holds its vote back does so over a restart, for it may have answered a leader just before.</summary>
public sealed class HeldVoteTests
{
    private static readonly NodeId Self = new(1), Candidate = new(2), Third = new(3);

    private static readonly RaftOptions Options = new() { Id = Self, ActOnRefusedConnections = false, HoldsVotesBack = true };

    [Fact]
    public void A_member_that_has_started_votes_for_nobody_before_the_shortest_election_timeout()
    {
        Vote(Options.ElectionTimeoutMin - TimeSpan.FromMilliseconds(1)).ShouldBeNull();
        Vote(Options.ElectionTimeoutMin)!.Granted.ShouldBeTrue();
    }

    [Fact]
    public void Votes_that_are_held_back_and_refused_connections_that_count_contradict_each_other() =>
        (Options with { ActOnRefusedConnections = true }).Problem()
            .ShouldBe("a member that acts on refused connections cannot hold back its vote");

    private static VoteResponse? Vote(TimeSpan afterStart)
    {
        RaftNode node = new(Options, default, LogBase.Bootstrap([Self, Candidate, Third]), [], seed: 1, MonotonicTime.Zero);
        Effects effects = new();
        node.Step(
            new VoteRequest(Candidate, Self, new Term(1), LogPosition.Start, LeaderAgreed: false),
            MonotonicTime.Zero + afterStart,
            effects);
        return effects.Sends.Select(send => send.Message).OfType<VoteResponse>().SingleOrDefault();
    }
}
