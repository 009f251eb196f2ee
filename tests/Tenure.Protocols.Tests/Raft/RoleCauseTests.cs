using Tenure.Raft;

namespace Tenure.Protocols.Tests.Raft;

/// <summary>A member says why its role has changed, because its log must explain an incident.</summary>
public sealed class RoleCauseTests
{
    private static readonly NodeId Self = new(1), Second = new(2), Third = new(3);

    private readonly Effects _effects = new();

    private readonly RaftNode _node = new(
        new RaftOptions { Id = Self }, default, LogBase.Bootstrap([Self, Second, Third]), [], seed: 1, MonotonicTime.Zero);

    [Fact]
    public void A_member_that_has_just_started_does_not_blame_a_leader()
    {
        RoleChange change = Tick(After(500));

        change.ShouldBe(new RoleChange(Role.PreCandidate, Term.Zero, NodeId.None, RoleCause.Started, null));
    }

    [Fact]
    public void A_silent_leader_is_named_with_the_length_of_its_silence()
    {
        Receive(After(100)).Cause.ShouldBe(RoleCause.LeaderHeard);

        RoleChange change = Tick(After(700));

        change.Cause.ShouldBe(RoleCause.LeaderSilent);
        change.Silence.ShouldBe(TimeSpan.FromMilliseconds(600));
    }

    [Fact]
    public void A_leader_whose_port_refuses_connections_is_distinguished_from_a_silent_one()
    {
        Receive(After(100));

        _node.PeerRefused(Second, After(150), _effects);

        Taken().ShouldAllBe(change => change.Cause == RoleCause.LeaderPortRefuses);
    }

    [Fact]
    public void A_leader_that_hands_over_is_no_leader_that_failed()
    {
        Receive(After(100));

        _node.Step(new VoteRequest(Third, Self, new Term(2), LogPosition.Start, LeaderAgreed: true), After(150), _effects);

        Taken().ShouldHaveSingleItem().Cause.ShouldBe(RoleCause.Transfer);
    }

    [Fact]
    public void A_leader_without_a_quorum_says_so_when_it_steps_down()
    {
        Tick(After(500));
        _node.Step(new PreVoteResponse(Second, Self, new Term(1), Granted: true), After(510), _effects);
        _node.Written(_effects.Writes[^1].Id, After(510), _effects);
        _node.Step(new VoteResponse(Second, Self, new Term(1), Granted: true), After(520), _effects);
        Taken().Select(change => change.Cause).ShouldBe([RoleCause.Started, RoleCause.Elected]);

        Tick(After(1100)).ShouldBe(new RoleChange(Role.Follower, new Term(1), NodeId.None, RoleCause.QuorumSilent, TimeSpan.Zero));
    }

    private static MonotonicTime After(int milliseconds) => MonotonicTime.Zero + TimeSpan.FromMilliseconds(milliseconds);

    private RoleChange Receive(MonotonicTime now)
    {
        _node.Step(new AppendRequest(Second, Self, new Term(1), LogPosition.Start, [], LogIndex.Zero, Round: 1), now, _effects);
        return Taken()[^1];
    }

    private RoleChange Tick(MonotonicTime now)
    {
        _node.Tick(now, _effects);
        return Taken()[^1];
    }

    private RoleChange[] Taken()
    {
        RoleChange[] changes = [.. _effects.RoleChanges];
        _effects.RoleChanges.Clear();
        return changes;
    }
}
