using Tenure.Protocols.Groups;
using static Tenure.Protocols.Tests.Groups.TenantGroup;

namespace Tenure.Protocols.Tests.Groups;

/// <summary>The group fails a test as soon as the stuck name runs twice.</summary>
public sealed class HoldTests
{
    private readonly SteppedGroup _group = Of(1, Neighbours(2));

    public HoldTests() => _group.Stuck.Add(Stuck);

    private string Stuck => _group.Names[0];

    private string Healthy => _group.Names[1];

    private SteppedMember Holder => _group.Members[0];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stuck_name_stays_until_it_or_its_member_ends_and_its_neighbour_moves_at_once(bool crashes)
    {
        SteppedMember next = _group.Join();
        _group.Leave(Holder);
        _group.RunnerOf(Healthy).ShouldBe(next);
        _group.Advance(11);
        _group.Missing().ShouldBe(new NameSample(1, [Stuck]));

        if (crashes) _group.Crash(Holder);
        else _group.End(Holder, SteppedGroup.KeyOf(Stuck));
        _group.RunnerOf(Stuck).ShouldBe(next);
    }

    [Fact]
    public void Each_later_owner_reads_the_hold_although_it_gets_no_notification()
    {
        _group.Join().MissesNotifications = true;
        _group.Join().MissesNotifications = true;
        _group.Leave(Holder);
        _group.Leave(_group.RunnerOf(Healthy)!);
        _group.Loads.ShouldBe([1, 1]);
    }

    [Fact]
    public void A_neighbour_moves_to_a_member_that_lacks_the_stuck_name()
    {
        SteppedMember next = _group.Join(names: [Healthy]);
        _group.Leave(Holder);
        _group.RunnerOf(Healthy).ShouldBe(next);
    }

    [Fact]
    public void Beside_a_member_without_a_report_the_neighbour_waits()
    {
        _group.Join(isForbidden: true);
        _group.Leave(Holder);
        _group.Loads.ShouldBe([1, 0]);
        _group.End(Holder, SteppedGroup.KeyOf(Stuck));
        _group.Loads.ShouldBe([2]);
    }

    [Fact]
    public void A_partition_with_a_held_name_is_not_given_to_a_member_without_a_report()
    {
        SteppedMember next = _group.Join();
        _group.Leave(Holder);
        SteppedMember earlier = _group.Join(isForbidden: true);
        _group.Leave(next);
        earlier.Running.ShouldBeEmpty();
        _group.End(Holder, SteppedGroup.KeyOf(Stuck));
        _group.Loads.ShouldBe([2]);
    }

    [Fact]
    public void A_neighbour_keeps_running_while_its_move_waits_for_a_hold()
    {
        SteppedMember next = _group.Join();
        _group.Leave(Holder);
        SteppedMember earlier = _group.Join(isForbidden: true);
        _group.Change(draft => draft.Plan(7, earlier.Core.Self.Seat));
        _group.Advance(1);
        _group.RunnerOf(Healthy).ShouldBe(next);
    }

    [Fact]
    public void A_refused_member_ignores_holds_only_when_a_read_shows_that_it_has_no_report()
    {
        NamesView view = new(Holder.Core.Self);
        view.Observe(NamesState.Empty, readAfter: 0);
        view.Sent();
        view.Refused(_group.Now);
        view.IsBypassed.ShouldBeFalse();

        view.Observe(NamesState.Empty, readAfter: 0);
        view.IsBypassed.ShouldBeTrue();
        view.EndBypass();
        view.NeedsRead.ShouldBeTrue();
    }

    [Fact]
    public void A_hold_outlasts_the_loss_of_the_second_record()
    {
        SteppedMember next = _group.Join();
        _group.Leave(Holder);
        Holder.MissesNotifications = true;
        _group.Store(NamesState.Empty);
        _group.Run();
        next.Running.Count.ShouldBe(1);

        Holder.MissesNotifications = false;
        _group.Run();
        _group.NamesRecord.ReportOf(Holder.Core.Self)!.Holds.ShouldBe([NameId.Of(Stuck)]);
    }

    [Fact]
    public void A_hold_protects_nothing_while_a_write_of_its_member_is_in_doubt()
    {
        _group.Join();
        _group.Leave(Holder);
        NamesView view = Holder.Core.Names!;
        view.Protects(SteppedGroup.KeyOf(Stuck)).ShouldBeTrue();
        view.Sent();
        view.Protects(SteppedGroup.KeyOf(Stuck)).ShouldBeFalse();
    }

    [Fact]
    public void A_partition_that_may_have_left_and_returned_between_two_reads_counts_as_gained()
    {
        NamesView view = Holder.Core.Names!;
        GroupState state = _group.State;
        view.Sent(state with { Owners = state.Owners.SetItem(7, GroupState.Nobody) });
        view.Observe(state with { Version = state.Version + 2 });
        view.Observe(_group.NamesRecord, readAfter: state.Version);
        (view.IsUnread(7), view.IsUnread(8)).ShouldBe((true, false));
    }
}
