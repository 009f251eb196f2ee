using Tenure.Protocols.Groups;
using static Tenure.Protocols.Tests.Groups.TenantGroup;

namespace Tenure.Protocols.Tests.Groups;

public sealed class DifferentListsTests
{
    public static TheoryData<int> Counts => [10, TestRun.Choose(2000, 20_000)];

    [Theory]
    [MemberData(nameof(Counts))]
    public void Names_that_only_one_member_lists_move_to_it(int count)
    {
        SteppedGroup group = Of(3, Many(count));
        group.List(group.Members[1], [.. group.Names, .. Many(20, "new")]);
        group.Advance(25);

        Many(20, "new").ShouldAllBe(name => group.RunnerOf(name) == group.Members[1]);
        group.Advance(60);
        group.Loads.Sum().ShouldBe(count + 20);
        group.Missing().Count.ShouldBe(0);
        group.Members.Select(member => member.Core.Overview.Lacks).ShouldBe([20, 0, 20]);
        group.ShouldBeIdle();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_removed_name_does_not_start_on_a_member_that_has_not_read_its_list_yet(bool isStale)
    {
        SteppedGroup group = Of(2, Many(1));
        SteppedMember owner = group.RunnerOf("tenant0")!;
        group.Members.Single(member => member != owner).Core.IsListStale = isStale;
        group.List(owner);
        group.Advance(isStale ? 600 : 19);
        group.Starts.ShouldBe(1);
    }

    [Fact]
    public void A_member_with_an_empty_list_gets_names_only_from_the_last_one_that_lists_them()
    {
        SteppedGroup group = Of(3, Many(30));
        group.Join(names: []);
        group.Advance(60);
        group.Starts.ShouldBe(30);
        group.Leave(group.Members[0]);
        group.Crash(group.Members[0]);
        group.Change(draft => draft.SetDraining(group.Members[0].Core.Self.Seat, isDraining: true));
        group.Advance(2);
        group.Loads.ShouldBe([30, 0]);
        group.Advance(70);
        group.ShouldBeIdle();

        group.Leave(group.Members[0]);
        group.State.Members.Length.ShouldBe(1);
    }

    [Fact]
    public void A_member_does_not_join_before_it_has_stored_its_list()
    {
        MemberCore core = new(new(GroupLayout.Names, TimeSpan.Zero, TimeSpan.Zero), new(0, 1, "new", Guid.Empty));
        core.SetNames(Many(1), default);
        core.Observe(GroupState.Empty, default);
        core.ObserveNames(NamesState.Empty, readAfter: 0, default);
        core.Propose(default, date: 0, wonSeats: []).ShouldBeNull();

        core.ObserveNames(core.ProposeNames(default, date: 0)!, readAfter: 0, default);
        core.Propose(default, date: 0, wonSeats: []).ShouldNotBeNull();
    }

    [Fact]
    public void A_plan_for_a_member_that_lacks_the_name_stops_nothing_and_is_withdrawn()
    {
        SteppedGroup group = Of(1, Neighbours(2));
        SteppedMember other = group.Join(names: Neighbours(1));
        group.Change(draft => draft.Plan(7, other.Core.Self.Seat));
        group.Advance(1);

        group.Starts.ShouldBe(2);
        group.State.Successors[7].ShouldBe(GroupState.Nobody);
    }

    [Fact]
    public void A_name_that_cannot_run_is_reported_once_until_it_runs()
    {
        string[] names = Neighbours(2);
        SteppedGroup group = Of(1, [names[0]]);
        group.Join(names: [names[1]]);
        group.Join(names: [names[1]]);
        group.Advance(29);
        group.Missing().Count.ShouldBe(0);
        group.Advance(2);
        group.Missing().ShouldBe(new NameSample(1, [names[1]]));
        group.Starts.ShouldBe(1);

        group.SetNames(names);
        group.Advance(1);
        group.Missing().Count.ShouldBe(0);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(40)]
    public void A_digest_shows_which_names_it_lacks(int count)
    {
        Random random = new(count);
        string[] names = Many(count);
        for (int round = 0; round < 100; round++)
        {
            string[] absent = [.. names.Where(_ => random.Next(3) == 0)];
            NameDigest digest = NameDigest.Of([.. names.Except(absent)]);
            digest.FindAbsent(names).ShouldBe(absent);
            NameDigest.Of(names).Covers(digest).ShouldBeTrue();
            NameDigest.Of([.. names[1..], $"other{round}"]).FindAbsent(names).ShouldContain(names[0]);
        }
    }

    [Fact]
    public void A_member_that_may_not_use_the_second_record_runs_its_share_and_reports_when_it_may()
    {
        SteppedGroup group = Of(1, Many(10));
        SteppedMember forbidden = group.Join(isForbidden: true);
        group.Advance(40);
        group.Loads.ShouldBe([5, 5]);
        group.ShouldBeIdle();

        forbidden.IsForbidden = false;
        group.Advance(31);
        group.NamesRecord.ReportsOf(group.State).Count().ShouldBe(2);
    }
}
