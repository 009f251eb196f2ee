using Tenure.Explain.Findings;
using Tenure.Explain.Reports;

namespace Tenure.Explain.Tests;

/// <summary>Logs of several elections or clusters in one call.</summary>
public sealed class SeveralElectionsTests
{
    [Fact]
    public void Locks_with_names_are_elections_of_their_own()
    {
        Explanation explanation = Explained.Log("""
            10:00:00 worker-1 acquired lock billing, token=33
            10:00:01 worker-2 acquired the lock 'reports' (token=7)
            10:00:02 store accepted write token=33
            10:00:03 store accepted write token=7
            10:00:30 worker-1 released the lock billing
            10:00:31 worker-3 acquired lock billing, token=34
            """);

        Leaders(explanation).ShouldBe(["billing: worker-1, worker-3", "reports: worker-2"]);
        explanation.StaleWrites.ShouldBeEmpty();
        explanation.Notes.ShouldBeEmpty();
        TextReport.Of(explanation).ShouldContain("worker-1 (token 33) was followed by worker-3 (token 34) in billing.");
    }

    [Fact]
    public void Elections_without_a_name_are_distinguished_by_their_tokens()
    {
        Explanation explanation = Explained.Log("""
            10:00:00 worker-2 acquired the lock, token=7
            10:00:01 worker-1 acquired the lock, token=33
            10:00:02 store accepted write token=33
            10:00:03 store accepted write token=7
            10:00:40 worker-3 acquired the lock, token=34
            10:00:50 worker-4 acquired the lock, token=8
            10:00:55 store accepted write token=33
            """);

        Leaders(explanation).ShouldBe(["the election with token 7: worker-2, worker-4", "the election with token 33: worker-1, worker-3"]);
        explanation.StaleWrites.ShouldHaveSingleItem().Who.ShouldBe("worker-1");
        explanation.Notes.ShouldHaveSingleItem().ShouldContain("each sequence is shown as a separate election");
    }

    [Theory]
    [InlineData("10:00:00 a-1 acquired the lock, token=5", "10:01:00 b-1 acquired the lock, token=5", "a-1 and b-1 both led with token 5.")]
    [InlineData(
        "10:00:00 a-1 acquired the lock, token=33",
        "10:01:00 b-1 acquired the lock, token=7",
        "a-1 led with token 33, and later b-1 with token 7.")]
    public void What_cannot_be_distinguished_is_said(string one, string other, string note) =>
        Explained.Log($"{one}\n{other}").Notes.ShouldHaveSingleItem().ShouldStartWith(note);

    [Fact]
    public void Two_clusters_are_distinguished_by_their_ids()
    {
        string Leads(string time, string member, int term) => $"2026-12-23 {time} I | raft: {member} became leader at term {term}";
        string[] Cluster(string id, string member, string peer, string from, string until) =>
        [
            $"2026-12-23 09:00:00 I | etcdserver: starting member {member} in cluster "
            + $"{id}\n{Leads(from, member, 2)}\n2026-12-23 {until} I | raft: {member} became follower at term 3",
            $"2026-12-23 09:00:00 I | etcdserver: starting member {peer} in cluster {id}\n{Leads(until, peer, 3)}",
        ];
        string[] prod = Cluster("cdf818194e3a8c32", "8e9e05c52164694d", "91bc3c398fb3c146", "09:00:01", "09:30:00");
        string[] test = Cluster("1c70f9bbb41018f5", "fd422379fda50e48", "a8266ecf031671f3", "09:00:05", "09:40:00");

        Explanation explanation = Explained.Logs(("n1.log", prod[0]), ("m1.log", test[0]), ("n2.log", prod[1]), ("m2.log", test[1]));

        Leaders(explanation).ShouldBe(["the etcd cluster cdf818194e3a8c32: n1, n2", "the etcd cluster 1c70f9bbb41018f5: m1, m2"]);
    }

    [Fact]
    public void Two_clusters_without_ids_are_distinguished_by_terms_that_begin_twice()
    {
        string Leads(int server, string time) =>
            $"2026-12-23 {time},000 [myid:{server}] - INFO  [Leader@1] - Have quorum of supporters; "
            + "starting up and setting last processed zxid: 0x100000000";
        string Follows(int server, string time) =>
            $"2026-12-23 {time},000 [myid:{server}] - WARN  [QuorumPeer] - Exception when following the leader";

        Explanation explanation = Explained.Logs(
            ("prod/zk3.log", Leads(3, "09:00:00")),
            ("prod/zk1.log", Follows(1, "09:00:09")),
            ("test/zk1.log", Follows(1, "11:00:07")),
            ("test/zk3.log", Leads(3, "11:00:00")));

        Leaders(explanation).ShouldBe(["the ZooKeeper ensemble in prod: server 3", "the ZooKeeper ensemble in test: server 3"]);
    }

    private static string[] Leaders(Explanation explanation) =>
        [.. explanation.Elections.Select(election => $"{election.Key}: {string.Join(", ", election.Value.Select(period => period.Who))}")];
}
