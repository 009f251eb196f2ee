using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.EndToEnd.Tests.Clusters;
using Tenure.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Doctor;

/// <summary>
/// What the doctor sees of real clusters with real failures. How fast they answer depends on the machine, so no test
/// expects the checks of times to be well.
/// </summary>
public abstract class DoctorSuite(SharedCluster server)
{
    private static readonly ClusterOptions Three = new(Members: 3);

    [SkippableFact]
    public async Task One_endpoint_is_enough_to_see_a_healthy_cluster_and_nothing_is_changed()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(Three);
        long before = await RevisionAsync(cluster);

        Findings found = await Findings.AskAsync(cluster.Members[0].ClientUrl);

        found.Of("members").ShouldBe(["ok: 3 members responded"]);
        found.Of("voters").ShouldBe(["ok: 3"]);
        found.Of("alarms").ShouldBe(["ok: none"]);
        found.Of("elections").ShouldBe(["ok: 0 elections"]);
        found.Of("clocks").ShouldBe(["ok: 3 members and this machine agree"]);
        found.Of("encryption").ShouldBe(["ok: no plain HTTP beyond this machine"]);
        found.ExitCode.ShouldBe(found.WillHurt ? 1 : 0);
        (await RevisionAsync(cluster)).ShouldBe(before);
    }

    [SkippableFact]
    public async Task A_killed_member_is_named_and_then_the_lost_majority()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(Three);
        await cluster.Members[2].KillAsync();
        await cluster.LeaderAmongAsync([.. cluster.Members.SkipLast(1)]);

        Findings one = await Findings.AskAsync(cluster.Members[0].ClientUrl);
        await cluster.Members[1].KillAsync();
        await Eventually.IsTrueAsync(
            "the last member knows of no leader",
            async cancellationToken => (await cluster.Members[0].StatusAsync(cancellationToken))?.LeaderId == 0);
        Findings two = await Findings.AskAsync(cluster.Members[0].ClientUrl);

        one.ExitCode.ShouldBe(1);
        one.Of("members").ShouldHaveSingleItem().ShouldStartWith("broken: n2 does not respond: Connection refused");
        two.ExitCode.ShouldBe(1);
        two.Of("leader").ShouldBe(["broken: nobody leads: 1 of 3 voters respond"]);
        two.Of("members").Length.ShouldBe(2);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_paused_member_does_not_hold_up_the_doctor()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(Three);
        cluster.Members[1].Pause();
        await cluster.LeaderAmongAsync([.. cluster.Members.Where(member => member.Name != "n1")]);

        Findings found = await Findings.AskAsync(cluster.Endpoints);

        found.Of("members").ShouldHaveSingleItem().ShouldStartWith("broken: n1 does not respond: no response ");
    }

    [SkippableFact]
    public async Task A_key_with_many_writes_is_named_and_so_is_an_election_that_never_ends()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(new ClusterOptions());
        using EtcdClient client = Connect(cluster);
        for (int round = 0; round < 15; round++)
            await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => PutAsync(client, "jobs/progress")));
        await PutAsync(client, "orders/694d81417acc4754");
        long lease = (await client.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 }, CancellationToken.None)).ID;
        await PutAsync(client, $"nightly/{lease:x}");

        Findings found = await Findings.AskAsync(cluster.Endpoints);

        found.Of("hot-keys").ShouldHaveSingleItem().ShouldContain($"'jobs/progress' (1500 writes), 'nightly/{lease:x}' (1 write)");
        found.Of("elections").ShouldBe([$"broken: the key 'nightly/{lease:x}' in the election 'nightly' has no lease, and it leads"]);
        found.Of("voters").ShouldBe(["danger: there is 1 voter, so the cluster stops when that one stops"]);
    }

    [SkippableTheory]
    [InlineData("tenure-record:", "broken: the key 'weekly/")]
    [InlineData("users:", "unknown: only the first 10000 of 10002 keys")]
    public async Task Only_other_keys_than_records_limit_the_search_for_elections(string prefix, string expected)
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(new ClusterOptions());
        using EtcdClient client = Connect(cluster);
        IEnumerable<RequestOp> puts = Enumerable.Range(0, 10_000)
            .Select(job => new RequestOp { RequestPut = new() { Key = ByteString.CopyFromUtf8($"{prefix}{job}:x") } });
        await Task.WhenAll(puts.Chunk(125).Select(batch => client.TxnAsync(new() { Success = { batch } }, default)));
        long lease = (await client.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 }, CancellationToken.None)).ID;
        await PutAsync(client, $"nightly/{lease:x}");
        await PutAsync(client, $"weekly/{lease:x}");

        string[] found = (await Findings.AskAsync(cluster.Endpoints)).Of("elections");

        found.Length.ShouldBe(2);
        found[0].ShouldStartWith("broken: the key 'nightly/");
        found[1].ShouldStartWith(expected);
    }

    [SkippableFact]
    public async Task Only_with_write_are_writes_measured_and_no_key_is_left()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(new ClusterOptions());
        long before = await RevisionAsync(cluster);

        await Findings.AskAsync(cluster.Endpoints, "--write");

        (await RevisionAsync(cluster)).ShouldBeGreaterThan(before);
        using EtcdClient client = Connect(cluster);
        ByteString all = ByteString.CopyFrom(0);
        (await client.RangeAsync(new RangeRequest { Key = all, RangeEnd = all, CountOnly = true }, CancellationToken.None)).Count
            .ShouldBe(0);
    }

    [SkippableFact]
    public async Task The_timeouts_are_those_that_the_member_was_started_with()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(new ClusterOptions(HeartbeatMs: 200, ElectionMs: 2000));

        (await Findings.AskAsync(cluster.Endpoints)).Of("timeouts")
            .ShouldBe(["ok: heartbeat interval and election timeout: n0 200 ms and 2 s"]);
    }

    private protected static EtcdClient Connect(EtcdCompatibleCluster cluster)
    {
        EtcdOptions options = new() { AttemptTimeout = TimeSpan.FromSeconds(10) };
        foreach (ClusterMember member in cluster.Members) options.Endpoints.Add(member.ClientUrl);
        return EtcdClient.Connect(options, ElectionRuntime.Of(TimeProvider.System), NullLogger.Instance);
    }

    private protected static Task<PutResponse> PutAsync(EtcdClient client, string key, int length = 1) =>
        client.PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[length]) },
            CancellationToken.None);

    private static async Task<long> RevisionAsync(EtcdCompatibleCluster cluster)
    {
        using EtcdClient client = Connect(cluster);
        return (await client.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("x") }, CancellationToken.None)).Header.Revision;
    }
}

[Trait("Category", "All")]
public sealed class TenureDoctorTests(SharedTenure server) : DoctorSuite(server), IClassFixture<SharedTenure>;

[Trait("Category", "All")]
public sealed class EtcdDoctorTests(SharedEtcd server) : DoctorSuite(server), IClassFixture<SharedEtcd>
{
    [SkippableFact]
    public async Task A_full_database_has_raised_an_alarm()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(null, "--quota-backend-bytes", $"{1 << 20}");
        using EtcdClient client = Connect(cluster);
        EtcdException refused = await Should.ThrowAsync<EtcdException>(async () =>
        {
            for (int i = 0; i < 100; i++) await PutAsync(client, $"large/{i}", length: 100_000);
        });

        Findings found = await Findings.AskAsync(cluster.Endpoints);

        refused.Message.ShouldContain("database space exceeded");
        found.ExitCode.ShouldBe(1);
        found.Of("alarms").ShouldBe(["broken: n0 has raised the alarm NOSPACE"]);
        found.Of("quota").ShouldHaveSingleItem().ShouldEndWith(" of 1 MiB");
    }

    [SkippableFact]
    public async Task The_bugs_of_etcd_are_known()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync();

        Findings found = await Findings.AskAsync(cluster.Endpoints);

        found.Of("known-bugs").ShouldContain(bug => bug.StartsWith("note: etcd 3.4.", StringComparison.Ordinal));
    }
}
