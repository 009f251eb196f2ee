using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

/// <summary>Which rules decide about a caller at a member that lags or has no quorum.</summary>
public sealed class LaggingRulesTests
{
    private static readonly AddLearner Addition = new(new NodeId(4), MemberContext.Write(["http://n4:2380"]));

    private readonly CoreCluster _cluster = new(3);
    private readonly NodeCore _leader;
    private readonly NodeCore _follower;

    public LaggingRulesTests()
    {
        _leader = _cluster.ElectLeader();
        _follower = _cluster.Follower;
        _cluster.Finish(_cluster.Read(_follower));
    }

    [Fact]
    public void The_leader_refuses_a_change_that_was_requested_before_the_member_knew_of_users()
    {
        _cluster.CutOff(_follower);
        ClientMemberChange change = _cluster.Change(_follower, Addition, Caller.Anonymous);
        EnableUsers();

        _cluster.Heal();

        FailureOf(change).ShouldBe(NodeFailure.PermissionDenied);
        _leader.Members.Members.Count.ShouldBe(3);
        _cluster.Finish(_cluster.Change(_follower, Addition, Caller.Certified("root"))).Count.ShouldBe(4);
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 3)]
    public void An_anonymous_change_counts_only_while_users_are_disabled(bool hasUsers, int members)
    {
        if (hasUsers) EnableUsers();

        MembershipFrame request = new(1, Addition, IsRepeated: false, Caller.Anonymous);
        _leader.Handle(new FrameReceived(_follower.Id, request), _cluster.Now);
        _cluster.Run(TimeSpan.FromSeconds(1));

        _leader.Members.Members.Count.ShouldBe(members);
    }

    [Fact]
    public void A_member_that_was_paused_requests_the_rules_before_it_uses_them()
    {
        _follower.IsRootRecent(_cluster.Now).ShouldBeTrue();
        _cluster.Loses = (to, _) => to == _follower.Id;
        EnableUsers();
        _cluster.RunWithout(_follower, TimeSpan.FromSeconds(10));
        _cluster.Loses = (_, _) => false;

        _follower.IsRootRecent(_cluster.Now).ShouldBeFalse();
        _cluster.Finish(ReadOrFallBack(_follower)).Access.IsEnabled.ShouldBeTrue();
    }

    [Fact]
    public void A_member_that_is_in_contact_with_the_leader_and_gets_no_entries_does_not_fall_back()
    {
        _cluster.Loses = (to, frame) => to == _follower.Id && frame is RaftFrame { Message: AppendRequest { Entries.Length: > 0 } };
        EnableUsers();

        FailureOf(ReadOrFallBack(_follower)).ShouldBe(NodeFailure.TimedOut);

        // It has learned that it is behind, and that stays true without a leader.
        _cluster.CutOff(_follower);
        FailureOf(ReadOrFallBack(_follower)).ShouldBe(NodeFailure.RulesUnknown);
    }

    [Fact]
    public void A_member_that_loses_its_quorum_falls_back_and_from_then_on_at_once()
    {
        _cluster.CutOff(_follower);

        _cluster.Finish(ReadOrFallBack(_follower)).ShouldBeSameAs(_follower.Root);

        ReadOrFallBack(_follower).IsCompleted.ShouldBeTrue();
    }

    [Fact]
    public void A_restarted_member_refuses_without_a_quorum_and_waits_for_one_that_is_about_to_appear()
    {
        _cluster.CutOff(_follower);
        EnableUsers();
        NodeCore restarted = _cluster.Start(_follower.Id, _follower.Members);

        FailureOf(ReadOrFallBack(restarted)).ShouldBe(NodeFailure.RulesUnknown);

        ReadOrFallBack(restarted).Response.IsFaulted.ShouldBeTrue("the next request does not wait again");

        _cluster.Run(TimeSpan.FromSeconds(10));
        ClientRead read = ReadOrFallBack(restarted);
        _cluster.Run(TimeSpan.FromMilliseconds(500));
        _cluster.Heal();
        _cluster.Finish(read).Access.IsEnabled.ShouldBeTrue();
    }

    private ClientRead ReadOrFallBack(NodeCore at)
    {
        ClientRead read = new() { MayFallBack = true };
        at.Handle(read, _cluster.Now);
        return read;
    }

    private NodeFailure FailureOf<T>(ClientRequest<T> request) => Should.Throw<NodeException>(() => _cluster.Finish(request)).Failure;

    private void EnableUsers()
    {
        AccessCommand[] commands =
        [
            new(AccessAction.AddUser) { User = AccessRules.Root },
            new(AccessAction.GrantRole) { User = AccessRules.Root, Role = AccessRules.Root },
            new(AccessAction.Enable),
        ];
        foreach (AccessCommand command in commands) _cluster.Finish(_cluster.Propose(_leader, command)).ShouldBeOfType<AccessResult>();
    }
}
