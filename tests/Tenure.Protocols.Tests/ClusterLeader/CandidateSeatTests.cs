using Tenure.Protocols.Leases;
using Tenure.Raft;
using Tenure.Raft.ClusterLeader;

namespace Tenure.Protocols.Tests.ClusterLeader;

/// <summary>A cluster of three: this member, and two others that its tests let wait, come and go.</summary>
public sealed class CandidateSeatTests
{
    private static readonly CampaignId First = new(1);
    private static readonly CampaignId Second = new(2);
    private static readonly NodeId Other = new(2);
    private static readonly NodeId Third = new(3);
    private static readonly ClusterView Follower = new(Leads: null, Published: null, Waiting: [], Connected: [Other, Third]);

    private readonly CandidateSeat _seat = new();

    [Fact]
    public void One_campaign_at_a_time_has_the_seat()
    {
        Take(First, Follower).ShouldBeTrue();
        Take(First, Follower).ShouldBeTrue();
        Take(Second, Follower).ShouldBeFalse();

        _seat.Leave(Second);
        _seat.Has(First).ShouldBeTrue();
        _seat.Leave(First);
        Take(Second, Follower).ShouldBeTrue();
    }

    [Fact]
    public void The_others_learn_who_campaigns_and_who_leads()
    {
        Take(First, Follower);
        _seat.Next(Follower).ShouldBe(new Notify(Record(0)));

        ClusterView leader = Leader(7, told: Record(0));
        _seat.Next(leader).ShouldBeNull("a term in which the candidate may lead is of use");
        _seat.Claim(First, leader).ShouldBe(new Term(7));
        _seat.Next(leader).ShouldBe(new Notify(Record(7)));
        _seat.Next(leader with { Published = Record(7) }).ShouldBeNull();
    }

    [Fact]
    public void A_term_makes_one_leadership_and_the_next_one_needs_another_leader_in_between()
    {
        Lead(First, 7);
        _seat.Leave(First);
        Take(Second, Leader(7, told: Record(0)));

        _seat.TermOf(Second, Leader(7)).ShouldBeNull();
        _seat.Claim(Second, Leader(7)).ShouldBeNull();
        Successors(Leader(7, told: Record(0))).ShouldBe([Other, Third]);
        _seat.Claim(Second, Leader(9)).ShouldBe(new Term(9));
    }

    [Fact]
    public void A_member_without_a_candidate_hands_over_to_one_that_has_one()
    {
        _seat.Next(Leader(7)).ShouldBeNull("nobody waits");
        Successors(Leader(7) with { Waiting = [Third] }).ShouldBe([Third]);

        Take(First, Leader(7));
        _seat.Claim(First, Leader(7)).ShouldBeNull("the successor may take over at any time");
    }

    [Fact]
    public void Nothing_is_handed_over_to_a_member_that_cannot_be_reached()
    {
        Successors(Leader(7) with { Waiting = [Third], Connected = [Other] }).ShouldBeEmpty();

        Take(First, Leader(7));
        _seat.Claim(First, Leader(7)).ShouldBe(new Term(7), "nobody was asked to take over");
    }

    [Fact]
    public void A_leadership_ends_with_its_term()
    {
        Lead(First, 7);
        _seat.IsLeading(First, Leader(7)).ShouldBeTrue();
        _seat.IsLeading(First, Follower).ShouldBeFalse();

        Take(Second, Follower).ShouldBeTrue();
        _seat.TryExtend(First, At(9)).ShouldBeFalse();
    }

    [Fact]
    public void A_lease_that_nobody_extends_frees_the_seat()
    {
        Lead(First, 7);
        _seat.TryExtend(First, At(2)).ShouldBeTrue();
        _seat.TryExtend(First, At(3)).ShouldBeTrue();

        _seat.Tick(At(2.9));
        _seat.Has(First).ShouldBeTrue();
        _seat.Tick(At(3));
        _seat.Has(First).ShouldBeFalse();
        _seat.LeaseEnd.ShouldBe(MonotonicTime.Never);
    }

    [Fact]
    public void A_member_that_stops_keeps_its_record_until_nobody_relies_on_the_lease()
    {
        Lead(First, 7);
        _seat.TryExtend(First, At(2));
        _seat.Close();

        _seat.Has(First).ShouldBeFalse("the campaign is to see that it is over");
        _seat.Next(Leader(7, told: Record(7))).ShouldBeNull();
        _seat.Tick(At(2));
        _seat.Next(Leader(7, told: Record(7))).ShouldBe(new Notify(null));
        Take(Second, Follower).ShouldBeFalse();
    }

    [Fact]
    public void A_record_whose_fate_is_unknown_is_deleted_although_nobody_sees_it()
    {
        Take(First, Follower);
        _seat.Next(Follower).ShouldBe(new Notify(Record(0)));
        _seat.Leave(First);

        _seat.IsSettled(Follower).ShouldBeFalse();
        _seat.Next(Follower).ShouldBe(new Notify(null));
        _seat.Deleted();
        _seat.IsSettled(Follower).ShouldBeTrue();
        _seat.Next(Follower).ShouldBeNull();
    }

    private static ClusterView Leader(ulong term, CandidateRecord? told = null) =>
        Follower with { Leads = new Term(term), Published = told };

    private static CandidateRecord Record(ulong leads) => new("work", "a", new Term(leads));

    private static MonotonicTime At(double seconds) => MonotonicTime.Zero + TimeSpan.FromSeconds(seconds);

    private bool Take(CampaignId campaign, ClusterView view) => _seat.TryTake(campaign, "work", "a", view);

    private void Lead(CampaignId campaign, ulong term)
    {
        Take(campaign, Leader(term)).ShouldBeTrue();
        _seat.Claim(campaign, Leader(term)).ShouldBe(new Term(term));
    }

    private IReadOnlyList<NodeId> Successors(ClusterView view) => _seat.Next(view).ShouldBeOfType<HandOver>().Successors;
}
