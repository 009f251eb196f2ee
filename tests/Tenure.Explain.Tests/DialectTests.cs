using Tenure.Explain.Dialects;
using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Tests;

/// <summary>What the sentences of each program mean. The lines are invented, in the formats of the programs' sources.</summary>
public sealed class DialectTests
{
    private const string Klog = "I0304 08:41:17.502390       1 leaderelection.go:297] ";
    private const string Hclog = "2026-03-04T08:41:17.502Z [INFO]  ";
    private const string Kafka = "[2026-03-04 08:41:17,502] INFO ";
    private const string Elastic = "[2026-03-04T08:41:17,502][INFO ][o.e.c.s.ClusterApplierService] [es-1] ";
    private const string Patroni = "2026-03-04 08:41:17,502 ";
    private const string Journal = "Mar 04 08:41:17 h1 etcd[7]: ";
    private const string Zoo = "2026-03-04 08:41:17,502 [myid:1] - WARN  [QuorumPeer[myid=1]:Learner@128] - ";

    [Theory]
    [InlineData(Klog + "failed to renew lease shop/orders: context canceled")]
    [InlineData(Klog + "\"Failed to renew lease\" err=\"context canceled\" lock=\"shop/orders\"")]
    [InlineData("""{"level":"info","ts":1772613677.5,"msg":"failed to renew lease shop/orders: context canceled\n"}""")]
    [InlineData("""{"ts":"2026-03-04T08:41:17Z","msg":"Failed to renew lease","lock":"shop/orders","err":"context canceled"}""")]
    [InlineData("""2026-03-04T08:41:17Z    INFO    Failed to renew lease    {"lock": "shop/orders", "err": "context canceled"}""")]
    [InlineData("""time="2026-03-04T08:41:17Z" level=info msg="failed to renew lease shop/orders: Get \"x\": context canceled" a=b""")]
    [InlineData("""Mar 04 08:41:17 h1 k3s[9]: level=info msg="Failed to renew lease" err="context canceled" lock=shop/orders""")]
    [InlineData("""2026-03-04T08:41:17.5Z {"msg":"Failed to renew lease","lock":"shop/orders","err":"context canceled"}""")]
    public void The_sentences_of_client_go_count_in_any_logger(string line)
    {
        LogEvent found = Events(line).ShouldHaveSingleItem();

        (found.Kind, found.Election, found.Error).ShouldBe((EventKind.Lost, "shop/orders", ErrorKind.Cancelled));
        found.Time.ShouldBeGreaterThan(TimeSpan.Zero);
    }

    [Theory]
    [InlineData(Klog + "\"Failed to update lease\" err=\"Put /leases/node-1: i/o timeout\"", "")]
    [InlineData(Klog + "\"error received after stop sequence was engaged\" err=\"leader election lost\"", "Stopping")]
    [InlineData(Klog + "successfully acquired lease a/b\n" + Klog + "attempting to acquire leader lease a/c...", "Led; Campaigned")]
    [InlineData(Klog + "new leader elected: p1\n" + Klog + "successfully acquired lease a/b", "Seen p1; Named p1; Led")]
    [InlineData(Klog + "successfully acquired lease a/b\n" + Klog + "\"New leader elected\" identity=\"p1\"", "Led; Named p1")]
    [InlineData(Journal + "8e9e05c52164694d became follower at term 7", "Followed 8e9e05c52164694d 7")]
    [InlineData("8e9e05c52164694d became leader at term 7", "Led 8e9e05c52164694d 7")]
    [InlineData(Journal + "failed to send out heartbeat on time (exceeded the 100ms timeout for 1.5s)", "HeartbeatLate 1.5s")]
    [InlineData(Journal + "request \"header:<ID:1 >\" with result \"size:5\" took too long (2s) to execute", "RequestSlow 2s")]
    [InlineData(
        Zoo + "Exception when following the leader\njava.net.SocketTimeoutException: Read timed out",
        "NoLeader; NoLeader TimedOut")]
    [InlineData(Zoo + "Shutdown called\njava.lang.Exception: shutdown Leader! reason: Only 0 followers, need 1", "Followed; QuorumLost")]
    [InlineData(Journal + "request \"header:<ID:1 >\" with result \"size:5\" took too long (120.5ms) to execute", "")]
    [InlineData(Zoo + "Peer state changed: following - discovery", "")]
    public void Controllers_etcd_and_ZooKeeper(string lines, string events) => Summary(lines).ShouldBe(events);

    [Theory]
    [InlineData(Hclog + "nomad.raft: election won: term=4 tally=2", "Led 4")]
    [InlineData(
        Hclog + "storage.raft: entering candidate state: node=\"Node at v1:8201 [Candidate]\" term=4",
        "Named v1:8201; Campaigned 4")]
    [InlineData(Hclog + "raft: heartbeat timeout reached, starting election: last-leader-addr= last-leader-id=", "Campaigned")]
    [InlineData(Hclog + "raft: heartbeat timeout reached, starting election: last-leader=c2:8300", "NoLeader c2:8300")]
    [InlineData("2019/03/04 08:41:17 [WARN] raft: Heartbeat timeout from \"c2:8300\" reached, starting election", "NoLeader c2:8300")]
    [InlineData("2019/03/04 08:41:17 [INFO] raft: Node at c1:8300 [Leader] entering Leader state", "Named c1:8300; Led")]
    [InlineData(
        "2019/03/04 08:41:17 [ERR] raft: Failed to AppendEntries to {Voter 1f c2:8300}: dial tcp c2:8300: connect: no route to host",
        "PeerSilent >c2:8300 Unreachable")]
    [InlineData(
        """{"@message":"New leader elected","@module":"agent.server","@timestamp":"2026-03-04T08:41:17Z","payload":"c2"}""",
        "Seen c2")]
    [InlineData(
        Hclog + "agent.server: cluster leadership acquired\n" + Hclog + "agent.server: New leader elected: payload=c1",
        "Leading; Named c1")]
    [InlineData(Hclog + "core: leadership lost, stopping active operation", "Lost")]
    public void Consul_Vault_and_Nomad(string lines, string events) => Summary(lines).ShouldBe(events);

    [Fact]
    public void A_paused_leader_of_Consul_is_not_the_successor_that_it_learns_of() =>
        Summary("""
            2026-03-04T08:40:00.000Z [INFO]  agent.server: cluster leadership acquired
            2026-03-04T08:41:17.502Z [INFO]  agent.server: New leader elected: payload=c2
            2026-03-04T08:41:17.503Z [INFO]  agent.server: cluster leadership lost
            """).ShouldBe("Leading; Seen c2; Lost");

    [Theory]
    [InlineData(Patroni + "INFO: Lock owner: pg-1; I am pg-1", "Leading pg-1")]
    [InlineData(Patroni + "INFO: Lock owner: None; I am pg-1", "Campaigned; Leaderless")]
    [InlineData(Patroni + "INFO: no action. I am (pg-2), a secondary, and following a leader (pg-1)", "Seen pg-1")]
    [InlineData(Patroni + "INFO: no action. I am (pg-1), the leader with the lock", "Leading")]
    [InlineData(Patroni + "INFO: demoted self because DCS is not accessible and i was a leader", "RenewalFailed; Lost")]
    [InlineData(Patroni + "INFO: Demoting self (graceful)\n" + Patroni + "INFO: Leader key released", "Resigned")]
    [InlineData(
        Patroni + "ERROR: Request to server http://e1:2379 failed: ReadTimeoutError(\"Read timed out.\")",
        "RenewalFailed TimedOut")]
    [InlineData(Patroni + "ERROR: Error communicating with DCS\nTraceback (most recent call last):", "RenewalFailed")]
    [InlineData(Patroni + "FATAL: the database system is shutting down\n" + Patroni + "INFO: Demoting self (offline)", "Lost")]
    [InlineData(
        Patroni + "INFO: Lock owner: a; I am b\n" + Patroni + "INFO: Lock owner: None; I am b", "Seen a; NoLeader a; Leaderless")]
    public void Patroni_and_its_leader_key(string lines, string events) => Summary(lines).ShouldBe(events);

    [Theory]
    [InlineData(
        "[RaftManager id=1] Completed transition to Leader(localId=1, epoch=5, epochStartOffset=9) from CandidateState(epoch=5)",
        "Led 5")]
    [InlineData(
        "[RaftManager nodeId=1] Completed transition to FollowerState(fetchTimeoutMs=2000, epoch=6, leaderId=2, voters=[1])",
        "Seen node 2 6")]
    [InlineData(
        "[RaftManager id=1] Completed transition to ResignedState(localId=1, epoch=5, voters=[1]) from Leader(localId=1)",
        "Lost 5")]
    [InlineData("[RaftManager id=1] Completed transition to ResignedState(localId=1, epoch=5, voters=[1]) from null", "Started")]
    [InlineData(
        "[RaftManager id=1] Completed transition to Unattached(epoch=6) from FollowerState(epoch=5, leader=2, voters=[1])",
        "NoLeader node 2")]
    [InlineData("[RaftManager id=1] Attempting durable transition to Leader(localId=1, epoch=5, epochStartOffset=9)", "")]
    [InlineData("[RaftManager id=1] Did not receive fetch request from the majority of the voters within 3000ms.", "QuorumLost")]
    [InlineData("[QuorumController id=1] In the new epoch 6, the leader is (none).", "Leaderless 6")]
    [InlineData(
        "[QuorumController id=1] In the new epoch 6, the leader is 3. (org.apache.kafka.controller.QuorumController)",
        "Seen node 3 6")]
    [InlineData("[Broker id=1] Leader orders-0 starts at leader epoch 7 from offset 0 (state.change.logger)", "")]
    public void Kafka_and_its_controller(string message, string events) => Summary(Kafka + message).ShouldBe(events);

    [Theory]
    [InlineData("master node changed {previous [], current [{es-1}{a}{10.0.0.1:9300}]}, term: 4, version: 9, reason: x", "Led es-1 4")]
    [InlineData("master node changed {previous [{es-3}{c}], current [{es-2}{b}]}, term: 4, version: 9, reason: x", "Seen es-2 >es-3 4")]
    [InlineData("master node changed {previous [{es-1}{a}], current []}, term: 4, version: 9, reason: x", "Lost es-1")]
    [InlineData("master node changed {previous [{es-2}{b}], current []}, term: 4, version: 9, reason: x", "NoLeader es-2")]
    [InlineData(
        "[3] consecutive checks of the master node [{es-2}{b}] were unsuccessful ([3] rejected, [0] timed out), restarting discovery "
        + "[last unsuccessful check: rejecting check]",
        "NoLeader es-2")]
    [InlineData("master_left [{es-2}{b}], reason [transport disconnected]", "NoLeader es-2")]
    [InlineData("[gc][old][81][3] duration [41.5s], collections [1]/[42s], total [41.5s]/[1m]", "PauseEnded 41.5s")]
    [InlineData("primary shard [0] failed, promoted a replica", "")]
    public void Elasticsearch_and_its_master(string message, string events) => Summary(Elastic + message).ShouldBe(events);

    [Theory]
    [InlineData(1, """ "election":"e","candidate":"a","token":4""", "Led a 4")]
    [InlineData(3, """ "election":"e","token":4,"reason":"Paused" """, "Lost 4")]
    [InlineData(5, """ "election":"e","trouble":"Connection refused" """, "RenewalFailed Refused")]
    [InlineData(25, """ "election":"e","token":4,"pause":"00:00:13" """, "PauseEnded 4 13s")]
    [InlineData(27, """ "election":"e","candidate":"a","presented":4,"highest":5""", "WriteRefused a 4")]
    [InlineData(171, """ "election":"e","tick":"2027-01-31T02:30:00Z","token":4""", "Leading 4")]
    [InlineData(206, """ "scope":"g/3","token":4""", "Led 4")]
    [InlineData(207, """ "scope":"g/3","token":4,"reason":"HandedOver" """, "Resigned 4")]
    [InlineData(207, """ "scope":"g/3","token":4,"reason":null""", "")]
    [InlineData(250, """ "election":"e","leader":"b","token":4""", "PeerRefused >b 4 Refused; NoLeader b 4")]
    [InlineData(1101, """ "role":"Follower","term":4,"leader":"nobody","cause":"QuorumSilent" """, "QuorumLost 4")]
    [InlineData(1205, """ "milliseconds":1500""", "DiskSlow 1.5s")]
    [InlineData(9999, """ "election":"e" """, "")]
    public void The_ledger_is_read_by_its_ids_whatever_its_messages_say(int id, string fields, string events)
    {
        string line = $$"""
            {"time":"2026-03-04T08:41:17.502Z","level":"Warning","event":"E","id":{{id}},"source":"a",{{fields}},"message":"lost the lock"}
            """;

        Summary(line).ShouldBe(events);
        Events(line).ShouldAllBe(found => found.Speaker == "a");
    }

    [Theory]
    [InlineData("Get \"https://10.0.0.1:403/leases/x?timeout=5s\": unexpected response 429a", "None")]
    [InlineData("timed out waiting for the condition", "None")]
    [InlineData("net/http: request canceled (Client.Timeout exceeded while awaiting headers)", "TimedOut")]
    [InlineData("client rate limiter Wait returned an error: context deadline exceeded", "TimedOut")]
    [InlineData("client rate limiter Wait returned an error: rate: Wait(n=1) would exceed context deadline", "RateLimited")]
    [InlineData("etcdserver: request timed out", "SlowStorage")]
    [InlineData("Get \"https://h?timeout=5s\": dial tcp h: connect: connection refused", "Refused")]
    [InlineData("leases.coordination.k8s.io \"x\" is forbidden: User cannot get resource", "Forbidden")]
    [InlineData("Operation cannot be fulfilled: the object has been modified", "Conflict")]
    [InlineData("etcdserver: leader changed", "Unavailable")]
    public void An_error_is_classified_by_its_innermost_cause(string text, string kind) => Failure.Of(text).ToString().ShouldBe(kind);

    private static LogEvent[] Events(string lines)
    {
        LogFile file = new("app.log", new DateOnly(2026, 3, 4));
        file.Read(lines);
        return [.. file.Events.Where(found => found.Kind != EventKind.Routine)];
    }

    /// <summary>Each event as its kind, its process, the other process, its number, its duration and its error.</summary>
    private static string Summary(string lines) => string.Join("; ", Events(lines).Select(found => string.Join(' ', new object?[]
    {
        found.Kind, found.Who, found.Other is null ? null : $">{found.Other}", found.Number,
        found.Duration is { } duration ? FormattableString.Invariant($"{duration.TotalSeconds}s") : null,
        found.Error == ErrorKind.None ? null : found.Error,
    }.OfType<object>())));
}
