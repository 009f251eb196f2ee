using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

public sealed class MemberCoreTests
{
    private static readonly WorkKey First = new(0);

    [Fact]
    public void An_idle_group_writes_nothing()
    {
        SteppedGroup group = SteppedGroup.Of(members: 3, 100);
        int writes = group.Writes;

        group.Advance(TimeSpan.FromHours(1));

        group.Writes.ShouldBe(writes);
    }

    [Fact]
    public void A_leaving_member_keeps_running_what_it_has_not_yet_given_to_a_successor()
    {
        SteppedGroup group = SteppedGroup.Of(members: 4, 120);
        SteppedMember leaving = group.Members[1];
        List<int> left = [];

        leaving.Core.Leave(group.Now);
        for (group.Run(); left.Count < 3; group.Advance(TimeSpan.FromMilliseconds(40)))
        {
            left.Add(leaving.Running.Count);
            group.Loads.Sum().ShouldBe(120);
        }

        left.ShouldBe([20, 10, 0]);
    }

    [Fact]
    public void Nothing_starts_while_a_write_that_gave_a_partition_away_may_still_land()
    {
        SteppedGroup group = SteppedGroup.Of(members: 2, 1);
        SteppedMember owner = group.Members.Single(member => member.Running.Count > 0);
        owner.Core.Ended(First, WorkResult.Resigned, group.Now);
        List<WorkEffect> effects = [];
        owner.Core.Step(group.Now, effects);
        // A newer version would allow a restart, if the write that follows were known to have failed.
        GroupState newer = new GroupDraft(group.State, date: 0).Build();
        owner.Core.Observe(newer, group.Now);
        owner.Core.Propose(group.Now, date: 0, []).ShouldNotBeNull().Owners[0].ShouldNotBe(owner.Core.Self.Seat);

        owner.Core.Observe(newer, group.Now);
        owner.Core.Step(group.Now + TimeSpan.FromMinutes(1), effects);

        effects.ShouldBeEmpty();
    }

    [Fact]
    public void Failed_work_restarts_after_a_growing_pause_and_moves_on_after_three_failures()
    {
        SteppedGroup group = SteppedGroup.Of(members: 3, 1);
        SteppedMember first = group.Members.Single(member => member.Running.Count > 0);

        foreach (int pause in (int[])[250, 500])
        {
            group.End(first, First, WorkResult.Failed);
            group.Advance(TimeSpan.FromMilliseconds(pause - 1));
            first.Running.ShouldBeEmpty();
            group.Advance(TimeSpan.FromMilliseconds(1));
        }

        group.End(first, First, WorkResult.Failed);
        first.Running.ShouldBeEmpty();
        group.Loads.Sum().ShouldBe(1);
    }

    [Fact]
    public void Work_that_fails_everywhere_visits_each_member_and_slows_down()
    {
        SteppedGroup group = SteppedGroup.Of(members: 3, 1);
        HashSet<SteppedMember> tried = [];

        for (int tenth = 0; tenth < 6000; tenth++)
        {
            while (group.Members.Find(member => member.Running.Count > 0) is { } owner)
            {
                tried.Add(owner);
                group.End(owner, First, WorkResult.Failed);
            }

            group.Advance(TimeSpan.FromMilliseconds(100));
        }

        tried.Count.ShouldBe(3);
        group.Starts.ShouldBeInRange(100, 220);
    }

    [Fact]
    public void Partitions_that_are_given_up_one_after_another_move_in_batches()
    {
        SteppedGroup group = SteppedGroup.Of(members: 2, 200);
        (SteppedMember giver, int writes) = (group.Members[0], group.Writes);

        foreach (WorkKey key in giver.Running.Keys.ToArray())
        {
            group.End(giver, key, WorkResult.Resigned);
            group.Advance(TimeSpan.FromMilliseconds(10));
        }

        group.Advance(TimeSpan.FromMilliseconds(250));
        group.Loads.ShouldBe([0, 200]);
        (group.Writes - writes).ShouldBeLessThanOrEqualTo(6);
    }

    [Fact]
    public void A_drained_member_takes_a_partition_for_which_only_it_is_in_sync_until_it_has_a_follower()
    {
        SteppedGroup group = SteppedGroup.Of(members: 1, 1, GroupKind.Replicas);
        (SteppedMember owner, SteppedMember drained, SteppedMember behind) = (group.Members[0], group.Join(), group.Join());
        owner.Followers = [drained.Replica];
        group.Change(draft => draft.SetDraining(drained.Core.Self.Seat, isDraining: true));

        group.Crash(owner);
        group.Loads.ShouldBe([1, 0]);
        drained.Followers = [behind.Replica];
        group.Run();

        group.Loads.ShouldBe([0, 1]);
    }

    [Fact]
    public void A_failing_name_does_not_move_the_healthy_names_of_its_partition()
    {
        GroupLayout layout = new(GroupKind.Names, GroupLayout.NamePartitions);
        string[] names =
            [.. Enumerable.Range(0, 500).Select(number => $"t{number}").GroupBy(layout.PartitionOf).First(same => same.Count() == 2)];
        SteppedGroup group = SteppedGroup.Of(members: 2, layout.Count, layout.Kind, names);
        SteppedMember owner = group.Members.Single(member => member.Running.Count > 0);

        for (int i = 0; i < 7; i++)
        {
            group.End(owner, new(layout.PartitionOf(names[0]), names[0]), WorkResult.Failed);
            group.Advance(TimeSpan.FromSeconds(6));
        }

        group.Starts.ShouldBe(2 + 7);
    }

    [Fact]
    public void A_name_that_returns_gets_a_higher_token()
    {
        SteppedGroup group = SteppedGroup.Of(members: 1, GroupLayout.NamePartitions, GroupKind.Names, ["acme"]);
        long token = group.Members[0].Running.Single().Value;

        group.SetNames();
        group.Loads.ShouldBe([0]);
        group.SetNames("acme");

        group.Members[0].Running.Single().Value.ShouldBeGreaterThan(token);
    }

    [Fact]
    public void Raised_tokens_restart_the_work_on_its_owner()
    {
        SteppedGroup group = SteppedGroup.Of(members: 2, 4);
        byte[] owners = [.. group.State.Owners];

        group.Change(draft => draft.RaiseAbove(5000));

        group.Members.SelectMany(member => member.Running.Values).Count(token => token > 5000).ShouldBe(4);
        group.State.Owners.ShouldBe(owners);
    }

    [Fact]
    public void The_version_follows_the_date_and_never_goes_back_with_it()
    {
        GroupState first = new GroupDraft(GroupState.Empty, date: 1_800_000_000_000).Build();

        first.Version.ShouldBe(1_800_000_000_000);
        new GroupDraft(first, date: -5).Build().Version.ShouldBe(1_800_000_000_001);
        new GroupDraft(first, date: 0).Build(above: 2_000_000_000_000).Version.ShouldBe(2_000_000_000_001);
    }

    [Fact]
    public void A_member_ends_when_the_record_goes_back_or_no_longer_lists_it()
    {
        SteppedGroup group = SteppedGroup.Of(members: 2, 4);
        (MemberCore restored, MemberCore replaced) = (group.Members[0].Core, group.Members[1].Core);

        restored.Observe(group.State with { Version = group.State.Version - 1 }, group.Now);
        replaced.Observe(group.State with { Members = [restored.Self, replaced.Self with { Token = 99 }] }, group.Now);

        (restored.End, replaced.End).ShouldBe((MemberEnd.Restored, MemberEnd.Removed));
    }

    [Fact]
    public void Followers_are_not_confirmed_while_a_write_that_adds_one_may_still_land()
    {
        SteppedGroup group = SteppedGroup.Of(members: 1, 1, GroupKind.Replicas);
        (SteppedMember owner, SteppedMember follower) = (group.Members[0], group.Join());
        owner.Core.RequestFollowers(0, []).ShouldBeTrue();
        owner.Core.RequestFollowers(0, [follower.Replica]);
        GroupState late = owner.Core.Propose(group.Now, date: 0, []).ShouldNotBeNull();

        // The write has timed out, and a read shows the old set. The follower has fallen behind meanwhile.
        owner.Core.Observe(group.State, group.Now);
        owner.Core.Step(group.Now, []);
        owner.Core.RequestFollowers(0, []).ShouldBeFalse();

        group.Store(late);
        owner.Followers = [];
        group.Run();
        owner.HasStoredFollowers.ShouldBeTrue();
        group.State.InSync[0].ShouldHaveSingleItem().ShouldBe(owner.Replica);
    }

    [Fact]
    public void Only_a_follower_of_the_owner_succeeds_it()
    {
        SteppedGroup group = SteppedGroup.Of(members: 1, 1, GroupKind.Replicas);
        (SteppedMember owner, SteppedMember follower, SteppedMember behind) = (group.Members[0], group.Join(), group.Join());
        owner.Followers = [follower.Replica];
        group.Run();
        owner.HasStoredFollowers.ShouldBeTrue();

        group.Crash(owner);
        follower.Running.Count.ShouldBe(1);
        group.Crash(follower);
        group.Advance(TimeSpan.FromHours(1));
        behind.Running.ShouldBeEmpty();

        group.Join().Running.ShouldBeEmpty();
        group.Join(follower.Replica).Running.Count.ShouldBe(1);
    }

    [Fact]
    public void A_successor_that_falls_out_of_sync_during_the_drain_does_not_get_the_partition()
    {
        SteppedGroup group = SteppedGroup.Of(members: 1, 1, GroupKind.Replicas);
        (SteppedMember owner, SteppedMember follower) = (group.Members[0], group.Join());
        (owner.Followers, owner.IsSlowToStop) = ([follower.Replica], true);
        group.Run();
        group.Leave(owner);
        group.State.Successors[0].ShouldBe(follower.Core.Self.Seat);

        owner.Followers = [];
        group.Run();
        owner.Followers = null;
        group.End(owner, First);

        group.State.Owners[0].ShouldBe(GroupState.Nobody);
    }
}
