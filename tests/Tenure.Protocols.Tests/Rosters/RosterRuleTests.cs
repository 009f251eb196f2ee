using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Protocols.Tests.Rosters;

/// <summary>
/// The rules of an embedded cluster's members that the simulated deployments reach rarely or never. A letter is a replica's
/// name, id and address, and a word is a list.
/// </summary>
public sealed class RosterRuleTests
{
    private static readonly MonotonicTime Listened = MonotonicTime.Zero + Admission.ListeningTime;

    [Fact]
    public void A_cluster_is_founded_only_with_replicas_that_have_the_same_list()
    {
        Decide(Responding(Empty('b', "abc"), Empty('c', "abc"))).ShouldBeOfType<Found>();
        Decide(Responding(Empty('b', "abc"), Empty('c', "acd"))).ShouldBeOfType<AwaitPeers>().Names.ShouldBe(["c"]);
    }

    [Fact]
    public void A_member_that_calls_prevents_a_founding_although_it_cannot_be_called_back()
    {
        Roster roster = Responding(Empty('b', "abc"), Empty('c', "abc"));
        roster.Called(Member('d', "abcde"), Listened);

        Decide(roster).ShouldBeOfType<AwaitCluster>();
    }

    [Fact]
    public void A_member_that_only_an_empty_peer_reaches_prevents_a_founding_and_is_polled()
    {
        Roster roster = Responding(Responding(Member('d', "abcde")).WithSeen(Empty('b', "abc")), Empty('c', "abc"));

        Decide(roster).ShouldBeOfType<AwaitCluster>();
        roster.Addresses(Empty('a', "abc"), Listened).ShouldContain("d");
    }

    [Fact]
    public void A_cluster_is_founded_only_if_all_were_empty_at_one_moment()
    {
        Roster roster = Responding(Empty('b', "abc"));
        MonotonicTime later = Listened + Roster.PollInterval;
        // Since its last response, b may have joined the cluster whose disk c has lost.
        roster.Responded("c", Empty('c', "abc"), later, later);
        Decide(roster).ShouldBeOfType<AwaitPeers>();

        roster.Responded("b", Empty('b', "abc"), later, later);
        Decide(roster).ShouldBeOfType<Found>();
    }

    [Fact]
    public void A_member_is_replaced_by_an_empty_replica_with_its_name_only_when_it_is_silent()
    {
        Introduction twin = Empty('c', "abc") with { Id = IdOf('z'), Address = "z" };
        Introduction[] replicas = [Member('a', "abc"), Member('b', "abc"), twin];

        Next("abc", learners: "", replicas).ShouldBeNull();
        Next("abc", learners: "", replicas, silent: "c").ShouldBe(new RemoveMember(IdOf('c')));
    }

    [Fact]
    public void A_replica_is_added_only_if_a_list_connects_it_with_the_cluster()
    {
        Next("a", learners: "", [Member('a', "a"), Empty('d', "de")]).ShouldBeNull();
        Next("a", learners: "", [Member('a', "a"), Empty('d', "ade")]).ShouldBeOfType<AddLearner>();
    }

    [Fact]
    public void No_voter_is_demoted_while_a_member_runs_whose_list_is_unknown()
    {
        Introduction[] replicas = [Member('a', "a"), Member('b', "a")];

        Next("abc", learners: "", replicas).ShouldBeNull();
        Next("abc", learners: "", replicas, silent: "c").ShouldBe(new DemoteVoter(IdOf('c')));
    }

    [Fact]
    public void A_voter_that_is_about_to_stop_is_demoted_before_one_that_runs()
    {
        Introduction[] replicas = [Member('a', "a"), Member('b', "a"), Member('c', "abc") with { Presence = Presence.Leaving }];

        Next("abc", learners: "", replicas).ShouldBe(new DemoteVoter(IdOf('c')));
    }

    [Fact]
    public void A_single_voter_gets_a_second_one_only_when_a_third_can_follow()
    {
        Next("a", learners: "b", [Member('a', "abc"), Member('b', "abc")]).ShouldBeNull();
        Next("a", learners: "bc", [Member('a', "abc"), Member('b', "abc"), Member('c', "abc")]).ShouldBe(new PromoteLearner(IdOf('b')));
    }

    private static NodeId IdOf(char name) => new(name);

    private static Introduction Empty(char name, string list) =>
        new("cluster", $"{name}", $"{name}", IdOf(name), list.ToDictionary(peer => $"{peer}", peer => $"{peer}"));

    private static Introduction Member(char name, string list) => Empty(name, list) with { Cluster = 1 };

    private static Roster Responding(params Introduction[] replicas)
    {
        Roster roster = new();
        foreach (Introduction replica in replicas) roster.Responded(replica.Address, replica, Listened, Listened);
        return roster;
    }

    private static AdmissionStep Decide(Roster roster) =>
        Admission.Decide(Empty('a', "abc"), roster, MonotonicTime.Zero, Listened + Roster.PollInterval);

    /// <param name="replicas">Those that respond. The first one leads.</param>
    private static ConfigurationChange? Next(string voters, string learners, Introduction[] replicas, string silent = "") => new MemberPlan(
        replicas[0],
        replicas[1..],
        (voters + learners).Select(name => new KnownMember(IdOf(name), $"{name}", $"{name}", IsVoter: voters.Contains(name))),
        id => silent.Contains((char)id.Value) ? Activity.Silent : Activity.Replicating).Next(_ => default);
}
