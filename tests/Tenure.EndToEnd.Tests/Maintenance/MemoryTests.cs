using Google.Protobuf;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Maintenance;

/// <summary>Members whose heap is limited, and so small that little data fills it.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class MemoryTests
{
    private const long Heap = 192 << 20;
    private const long DefaultQuota = 36 << 20;
    private const string NoSpace = "etcdserver: mvcc: database space exceeded";

    private static readonly ByteString Megabyte = ByteString.CopyFrom(new byte[1 << 20]);

    /// <summary>Tiny values need hundreds of thousands of puts on each member.</summary>
    public static TheoryData<bool> AreValuesLarge => TestRun.IsLong ? [true, false] : [true];

    [SkippableTheory]
    [MemberData(nameof(AreValuesLarge))]
    public async Task Concurrent_writers_end_in_the_alarm_and_the_cluster_restarts_and_recovers(bool areValuesLarge)
    {
        await using TenureCluster cluster = await StartAsync(members: 3);
        TxnRequest tiny = new()
        {
            Success = { Enumerable.Range(0, 128).Select(i => new RequestOp { RequestPut = new() { Key = Key($"{i}") } }) },
        };

        await Task.WhenAll(Enumerable.Range(0, 24).Select(writer =>
            FillAsync(
                cluster.Members[writer % 3],
                areValuesLarge ? new TxnRequest { Success = { new RequestOp { RequestPut = Put("a") } } } : tiny)));

        await RestartAsync(cluster);
        foreach (ClusterMember member in cluster.Members)
        {
            StatusResponse status = await StatusAsync(member);
            status.DbSizeQuota.ShouldBe(DefaultQuota);
            status.DbSize.ShouldBeInRange(DefaultQuota - (2 << 20), DefaultQuota + (6 << 20));
            (await PageAsync(member, "/health")).ShouldContain("ALARM NOSPACE");
        }

        Client ctl = new(cluster.Endpoints, "no prefix");
        await CompactAsync(cluster);
        await ctl.RunAsync("defrag", "--cluster");
        await ctl.RunAsync("alarm", "disarm");
        foreach (ClusterMember member in cluster.Members) await PutAsync(member, "a");
    }

    [SkippableFact]
    public async Task The_alarm_does_not_wait_for_a_member_that_is_down()
    {
        await using TenureCluster cluster = await StartAsync(members: 3);
        foreach (ClusterMember member in cluster.Members) await member.KillAsync();
        foreach (ClusterMember member in cluster.Members.Skip(1)) await member.RestartAsync();
        ClusterMember leader = await cluster.LeaderAmongAsync([.. cluster.Members.Skip(1)]);

        await FillAsync(leader, new TxnRequest { Success = { new RequestOp { RequestPut = Put("a") } } });

        (await PageAsync(leader, "/health")).ShouldContain("ALARM NOSPACE");
        await CallAsync(leader, EtcdMethods.Compact, new CompactionRequest { Revision = (await StatusAsync(leader)).Header.Revision });
        await CallAsync(leader, EtcdMethods.Defragment, new DefragmentRequest());
        await CallAsync(leader, EtcdMethods.Alarm, new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = (await StatusAsync(leader)).Header.MemberId,
            Alarm = AlarmType.Nospace,
        });
        await PutAsync(leader, "a");
        (await PageAsync(leader, "/health")).ShouldContain("\"true\"");
    }

    [SkippableFact]
    public async Task Compaction_by_size_keeps_a_busy_cluster_below_its_quota()
    {
        await using TenureCluster cluster =
            await StartAsync(members: 3, "--auto-compaction-retention", "1h", "--auto-compaction-by-size");

        await Task.WhenAll(Enumerable.Range(0, 6).Select(writer => PutAsync(cluster.Members[writer % 3], $"{writer}", times: 20)));

        (await StatusAsync(cluster.Members[0])).Errors.ShouldBeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task An_upgraded_cluster_above_the_default_works_and_is_warned_until_it_follows_the_advice()
    {
        await using TenureCluster cluster = await StartAsync(members: 1, "--quota-backend-bytes", $"{8L << 30}");
        ClusterMember first = cluster.Members[0];
        await PutAsync(first, "a", times: 60);

        // The directory of an early release lacks this file.
        File.Delete(Path.Combine(first.DataFolder, "default-quota"));
        cluster.Flags = [];

        for (int start = 0; start < 2; start++)
        {
            await RestartAsync(cluster);
            await PutAsync(first, "a");
            await first.Process.Errors.WaitForAsync(line => line.Contains("Compact the store, or give it more memory"), "the warning");
        }

        ClusterMember joined = cluster.Prepare("joined");
        await new Client(first.ClientUrl, "no prefix").RunAsync("member", "add", joined.Name, "--peer-urls", joined.PeerUrl);
        cluster.Join(joined);
        await cluster.UntilHealthyAsync();
        await PutAsync(joined, "a", times: 2);
        (await DoctorAsync(cluster)).ShouldContain("its memory is sized for a quota of 36");

        await CompactAsync(cluster);
        await Eventually.IsTrueAsync("the finding is gone", async _ => !(await DoctorAsync(cluster)).Contains("its memory is sized for"));
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_log_that_is_larger_than_the_memory_is_recovered()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(InMemory: true));
        for (int round = 0; round < 10; round++)
        {
            await PutAsync(cluster.Members[0], "a", times: 20);
            await CompactAsync(cluster);
        }

        cluster.MaxHeapBytes = 128 << 20;
        await RestartAsync(cluster);

        (await StatusAsync(cluster.Members[0])).Header.Revision.ShouldBe(201);
    }

    [SkippableFact]
    public async Task A_quota_that_cannot_fit_gets_a_warning_and_the_alarm_comes_before_the_memory_ends()
    {
        await using TenureCluster cluster = await StartAsync(members: 1, "--quota-backend-bytes", $"{8L << 30}");
        ClusterMember member = cluster.Members[0];
        await member.Process.Errors.WaitForAsync(
            line => line.Contains("Give it more memory, or remove --quota-backend-bytes"), "the warning");

        await FillAsync(member, new TxnRequest { Success = { new RequestOp { RequestPut = Put("a") } } });

        (await StatusAsync(member)).DbSize.ShouldBeGreaterThan(Heap * 7 / 10);
        (await StatusAsync(member)).DbSizeQuota.ShouldBe(Heap * 3 / 4);
        cluster.Flags = [];
        await RestartAsync(cluster);
        member.Process.Errors.Lines.ShouldNotContain(line => line.Contains("--quota-backend-bytes"));
        await CompactAsync(cluster);
        await new Client(cluster.Endpoints, "no prefix").RunAsync("alarm", "disarm");
        await PutAsync(member, "a");
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Small_keys_that_fill_the_memory_can_be_deleted_in_the_advised_steps_or_end_with_their_lease(bool haveLease)
    {
        const int Batch = 4096;
        await using TenureCluster cluster = await TenureCluster.StartAsync(
            new ClusterOptions(ElectionMs: 2000, InMemory: true, MaxHeapBytes: 128 << 20), file: null, "--quota-backend-bytes", "-1");
        ClusterMember member = cluster.Members[0];
        await CallAsync(member, EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = 1, TTL = 3600 });
        RequestOp Puts(int[] keys) => new()
        {
            RequestTxn = new()
            {
                Success =
                {
                    keys.Select(key => new RequestOp { RequestPut = new() { Key = Key($"{key:D7}"), Lease = haveLease ? 1 : 0 } }),
                },
            },
        };
        for (int first = 0; (await StatusAsync(member)).Errors.Count == 0; first += Batch)
            await member.Grpc.CallAsync(
                EtcdMethods.Txn.TrimStart('/'),
                new TxnRequest { Success = { Enumerable.Range(first, Batch).Chunk(64).Select(Puts) } }.ToByteArray());

        if (haveLease)
        {
            await CallAsync(member, EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = 1 });
        }
        else
        {
            GrpcResponse refusal = await member.Grpc.CallAsync(
                EtcdMethods.DeleteRange.TrimStart('/'),
                new DeleteRangeRequest { Key = Key("0"), RangeEnd = Key("1") }.ToByteArray());
            refusal.Error.ShouldEndWith("compact, and delete at most 20971 keys between two compactions");
            await CompactAsync(cluster);
            for (int end = 20971; (await StatusAsync(member)).DbSize > 1 << 20; end += 20971)
            {
                await CallAsync(member, EtcdMethods.DeleteRange, new DeleteRangeRequest { Key = Key("0"), RangeEnd = Key($"{end:D7}") });
                await CompactAsync(cluster);
                await Eventually.IsTrueAsync(
                    "the space is free",
                    async _ => (await StatusAsync(member)).DbSize <= Math.Max((96 << 20) - (end * 207L), 1));
            }
        }

        await RestartAsync(cluster);
        RangeResponse.Parser.ParseFrom(
            await CallAsync(member, EtcdMethods.Range, new RangeRequest { Key = Key("0000000") })).Count.ShouldBe(0);
    }

    [SkippableFact]
    public async Task A_follower_installs_a_snapshot_that_does_not_fit_beside_its_store()
    {
        await using TenureCluster cluster = await StartAsync(members: 3, "--quota-backend-bytes", "-1");
        ClusterMember leader = await cluster.LeaderAsync(), follower = cluster.Members.First(member => member != leader);
        await PutAsync(follower, "old", times: 100);
        await follower.KillAsync();
        await CallAsync(leader, EtcdMethods.Compact, new CompactionRequest { Revision = (await StatusAsync(leader)).Header.Revision });
        await CallAsync(leader, EtcdMethods.Defragment, new DefragmentRequest());
        await PutAsync(leader, "new", times: 100);

        await follower.RestartAsync();
        await cluster.UntilHealthyAsync();

        (await StatusAsync(follower)).DbSize.ShouldBe((await StatusAsync(leader)).DbSize);
        follower.Process.Errors.Lines.ShouldContain(line => line.Contains("does not fit into memory beside the present store"));
    }

    [SkippableFact]
    public async Task Too_little_memory_for_the_data_gets_one_line_and_loses_nothing()
    {
        using TempFolder folder = new(inMemory: true);
        await using TenureCluster cluster = await StartAsync(members: 1);
        ClusterMember member = cluster.Members[0];
        await PutAsync(member, "a", times: 30);
        long revision = (await StatusAsync(member)).Header.Revision;
        (await TenureCommand.RunAsync("backup", member.ClientUrl, folder["saved"])).ExitCode.ShouldBe(0);
        await member.KillAsync();
        string[] serve =
        [
            "serve", "--name", member.Name, "--data-dir", member.DataFolder,
            "--listen-client-urls", member.ClientUrl, "--listen-peer-urls", member.PeerUrl,
        ];
        string[] verify = ["backup", "verify", folder["saved"], "--json"];
        string[] save = ["backup", member.DataFolder, folder["saved"]];
        string[] restore = ["restore", folder["saved"], "--data-dir", folder["new"]];

        foreach (string[] command in (string[][])[serve, [.. serve, "--force-new-cluster"], verify, save, restore])
            (await RefusedAsync(megabytes: 24, command)).ShouldContain("does not fit into the memory limit of this process, 24 MiB");
        // Here the data can be loaded, but leaves no room to run.
        (await RefusedAsync(megabytes: 38, serve)).ShouldStartWith("tenure: cannot load the data directory");

        Directory.GetFileSystemEntries(folder.FullName).ShouldBe([folder["saved"]]);
        byte[] saved = await File.ReadAllBytesAsync(folder["saved"]);
        (await TenureCommand.RunAsync(verify)).Text.ShouldContain($"\"bytes\":{saved.Length},\"revision\":{revision},\"keys\":1,");
        await member.RestartAsync();
        await cluster.UntilHealthyAsync();
        (await StatusAsync(member)).Header.Revision.ShouldBe(revision);

        // A flipped bit adds 16 MiB to the length of the first piece. More memory would not help.
        saved[55] ^= 1;
        await File.WriteAllBytesAsync(folder["saved"], saved);
        (await RefusedAsync(megabytes: 16, verify)).ShouldContain("it is damaged");
    }

    private static async Task<string> RefusedAsync(int megabytes, string[] arguments)
    {
        Dictionary<string, string> limit = new() { ["DOTNET_GCHeapHardLimit"] = $"{megabytes << 20:x}" };
        CommandOutput output = await Command.RunAsync(TenureCommand.Program, [TenureCommand.File, .. arguments], environment: limit);
        output.ExitCode.ShouldBe(2, output.ErrorText);
        return output.ErrorLines.ShouldHaveSingleItem();
    }

    private static Task<TenureCluster> StartAsync(int members, params string[] flags) =>
        TenureCluster.StartAsync(new ClusterOptions(members, ElectionMs: 2000, InMemory: true, MaxHeapBytes: Heap), file: null, flags);

    private static async Task RestartAsync(TenureCluster cluster)
    {
        foreach (ClusterMember member in cluster.Members) await member.KillAsync();
        foreach (ClusterMember member in cluster.Members) await member.RestartAsync();
        await cluster.UntilHealthyAsync();
    }

    private static ByteString Key(string key) => ByteString.CopyFromUtf8(key);

    /// <summary>Each value differs, so that no member can share their memory.</summary>
    private static PutRequest Put(string key) =>
        new() { Key = Key(key), Value = ByteString.CopyFrom([.. Guid.NewGuid().ToByteArray(), .. Megabyte.Span]) };

    private static async Task PutAsync(ClusterMember member, string key, int times = 1)
    {
        for (int i = 0; i < times; i++) await CallAsync(member, EtcdMethods.Put, Put(key));
    }

    private static async Task FillAsync(ClusterMember member, TxnRequest request)
    {
        byte[] message = request.ToByteArray();
        for (int sent = 0; sent < 5000; sent++)
        {
            message[^1] += (byte)(message.Length > Megabyte.Length ? 1 : 0);
            GrpcResponse answer = await member.Grpc.CallAsync(EtcdMethods.Txn.TrimStart('/'), message);
            if (answer.Error == NoSpace) return;
            (answer.IsOk || IsTransient(answer)).ShouldBeTrue(answer.Error);
        }

        throw new InvalidOperationException("The quota is never reached.");
    }

    private static bool IsTransient(GrpcResponse answer) =>
        answer.Code == 14 || answer.Error.EndsWith("too many requests", StringComparison.Ordinal);

    /// <summary>Retries what a busy machine lets time out.</summary>
    private static async Task<byte[]> CallAsync(ClusterMember member, string method, IMessage request)
    {
        GrpcResponse answer = await Eventually.HasAsync($"a response to {method}", async cancellationToken =>
            await member.Grpc.CallAsync(method.TrimStart('/'), request.ToByteArray(), cancellationToken) is var each
                && IsTransient(each) ? null : each);
        answer.IsOk.ShouldBeTrue(answer.Error);
        return answer.Message;
    }

    private static async Task<StatusResponse> StatusAsync(ClusterMember member) =>
        StatusResponse.Parser.ParseFrom(await CallAsync(member, EtcdMethods.Status, new StatusRequest()));

    private static async Task CompactAsync(TenureCluster cluster)
    {
        byte[] read = await CallAsync(cluster.Members[0], EtcdMethods.Range, new RangeRequest { Key = Key("none") });
        await CallAsync(
            cluster.Members[0],
            EtcdMethods.Compact,
            new CompactionRequest { Revision = RangeResponse.Parser.ParseFrom(read).Header.Revision });
    }

    private static async Task<string> DoctorAsync(TenureCluster cluster) =>
        (await TenureCommand.RunAsync("doctor", "--endpoints", cluster.Endpoints, "--json")).Text;

    private static async Task<string> PageAsync(ClusterMember member, string path)
    {
        using HttpClient http = new();
        using HttpResponseMessage response = await http.GetAsync(new Uri(member.ClientUrl + path));
        return await response.Content.ReadAsStringAsync();
    }
}
