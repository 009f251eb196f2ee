using Tenure.Simulator.Compare.Tuning;

namespace Tenure.Simulator.Tests.Compare;

/// <summary>What the guide says about election timeouts and the size of a cluster.</summary>
[Trait("Category", "All")]
public sealed class TuningTests
{
    private static readonly TimeSpan Min = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Max = TimeSpan.FromMilliseconds(500);
    private static readonly ulong[] Seeds = [.. Enumerable.Range(1, 30).Select(seed => (ulong)seed)];

    [Fact]
    public void Members_with_the_same_timeout_split_their_votes_and_members_with_random_ones_do_not()
    {
        Seeds.Count(seed => VoteCount.Run(Min, Min, seed).Count > 1).ShouldBeGreaterThan(Seeds.Length / 2);
        Seeds.Count(seed => VoteCount.Run(Min, Max, seed).Count > 1).ShouldBeLessThan(Seeds.Length / 10);
    }

    [Fact]
    public void Only_a_majority_of_the_votes_makes_a_leader()
    {
        VoteCount[] terms = [.. Seeds.SelectMany(seed => VoteCount.Run(Min, Min, seed))];

        terms.Count(term => term.Winner is not null).ShouldBe(Seeds.Length);
        terms.ShouldAllBe(term => term.Votes.Values.Sum() <= VoteCount.Members);
        terms.Where(term => term.Winner is not null).ShouldAllBe(term => term.Votes[term.Winner!.Value] > VoteCount.Members / 2);
    }

    [Theory]
    [InlineData(3, 1, true)]
    [InlineData(4, 1, false)]
    [InlineData(5, 2, true)]
    [InlineData(6, 2, false)]
    public void An_even_number_of_members_survives_no_more_failures_and_no_cut_through_the_middle(
        int members, int mayFail, bool survivesCut)
    {
        ClusterSize size = ClusterSize.Try(members);

        size.LeadsWithout.Count(leads => leads).ShouldBe(mayFail);
        size.LeadsWhenCut.ShouldBe(survivesCut);
    }

    [Fact]
    public void A_short_timeout_replaces_a_healthy_leader_and_a_long_one_costs_time_after_a_crash()
    {
        TimeoutChoice[] choices = [.. TimeoutChoice.All()];

        choices[0].Deposed.ShouldBeGreaterThan(10);
        choices[^1].Deposed.ShouldBe(0);
        choices.Select(choice => choice.WithoutLeader.Median).ShouldBeInOrder();
    }
}
