using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>
/// The same requests change the metrics of etcd 3.5 and of Tenure by the same amounts: at the leader, at the follower that gets
/// the requests, and at the other follower.
/// </summary>
[Trait("Category", "All")]
public sealed class MetricValueTests
{
    private const string Watchers = "etcd_debugging_mvcc_watcher_total";
    private const string Streams = "etcd_debugging_mvcc_watch_stream_total";
    private const string SlowWatchers = "etcd_debugging_mvcc_slow_watcher_total";
    private const string Expired = "etcd_debugging_server_lease_expired_total";

    private static readonly string[] Compared =
    [
        "etcd_mvcc_put_total", "etcd_mvcc_delete_total", "etcd_mvcc_range_total", "etcd_mvcc_txn_total",
        "etcd_debugging_mvcc_range_total", "etcd_debugging_mvcc_total_put_size_in_bytes", "etcd_debugging_mvcc_keys_total",
        "etcd_debugging_mvcc_current_revision", "etcd_debugging_mvcc_compact_revision", "etcd_debugging_mvcc_events_total",
        "etcd_debugging_lease_granted_total", "etcd_debugging_lease_revoked_total", "etcd_debugging_lease_renewed_total",
        "etcd_debugging_lease_ttl_total_sum", "etcd_debugging_lease_ttl_total_bucket", Expired, Watchers, Streams, SlowWatchers,
    ];

    [SkippableFact]
    public async Task Keys_leases_and_watches_count_as_in_etcd()
    {
        ClusterOptions options = new(Members: 3, ElectionMs: 2000, InMemory: true);
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(EtcdRelease.Unpacked, options);
        await using TenureCluster tenure = await TenureCluster.StartAsync(options);

        List<string>[] changes = await Task.WhenAll(RunAsync(etcd), RunAsync(tenure));

        changes[0].Except(changes[1]).Select(line => $"only etcd: {line}")
            .Concat(changes[1].Except(changes[0]).Select(line => $"only Tenure: {line}")).ShouldBeEmpty();
        Compared.Where(name => name != SlowWatchers && !changes[0].Any(line => line.Contains(name))).ShouldBeEmpty("never changed");
    }

    private static async Task<List<string>> RunAsync(EtcdCompatibleCluster cluster)
    {
        ClusterMember leader = await cluster.LeaderAsync();
        Script script = new([leader, .. cluster.Members.Where(member => member != leader)]);
        await script.NoteAsync("the start");
        await KeysAsync(script);
        await TransactionsAsync(script);
        await LeasesAsync(script);
        await WatchesAsync(script);

        await script.Follower.StopAsync();
        await script.Follower.RestartAsync();
        await cluster.UntilHealthyAsync();
        script.Changes.Add($"puts after a restart: {(await MetricsPage.OfAsync(script.Follower))["etcd_mvcc_put_total"]}");
        return script.Changes;
    }

    private static async Task KeysAsync(Script script)
    {
        await script.CallAsync(EtcdMethods.Put, Put("a"));
        await script.CallAsync(EtcdMethods.Put, new PutRequest(Put("a")) { PrevKv = true });
        await script.CallAsync(EtcdMethods.Put, new PutRequest(Put("a")) { IgnoreLease = true });
        await script.CallAsync(EtcdMethods.Put, Put("b", lease: 404));
        await script.CallAsync(EtcdMethods.Put, Put("b"));
        await script.CallAsync(EtcdMethods.Range, new RangeRequest { Key = Text("a"), RangeEnd = Text("z") });
        await script.CallAsync(EtcdMethods.Range, new RangeRequest { Key = Text("none"), Serializable = true });
        await script.CallAsync(EtcdMethods.Range, new RangeRequest { Key = Text("a"), Revision = 1000 });
        await script.CallAsync(EtcdMethods.DeleteRange, new DeleteRangeRequest { Key = Text("none"), PrevKv = true });
        await script.CallAsync(EtcdMethods.DeleteRange, new DeleteRangeRequest { Key = Text("a"), RangeEnd = Text("z") });
        await script.CallAsync(EtcdMethods.Compact, new CompactionRequest { Revision = 3 });

        // To learn its own revision, etcd reads a key after a compaction.
        script.Changes.RemoveAll(line => line.Contains(EtcdMethods.Compact) && line.Contains("range_total"));
    }

    private static async Task TransactionsAsync(Script script)
    {
        Compare isNew = new() { Key = Text("a"), Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 };
        Compare holds = new(isNew) { Key = Text("none") };
        RequestOp put = new() { RequestPut = Put("a") };
        RequestOp keep = new() { RequestPut = new(Put("a")) { IgnoreLease = true } };
        RequestOp get = new() { RequestRange = new() { Key = Text("a") } };
        RequestOp delete = new() { RequestDeleteRange = new() { Key = Text("b") } };
        TxnRequest[] transactions =
        [
            new(),
            new() { Compare = { isNew }, Success = { put }, Failure = { get } },
            new() { Compare = { isNew }, Success = { put, delete }, Failure = { get } },
            new() { Compare = { holds, holds }, Success = { put, delete, get } },
            new() { Compare = { holds }, Success = { keep } },
            new() { Compare = { holds }, Success = { get } },
            new() { Success = { get, get } },
            new() { Success = { delete, new RequestOp { RequestTxn = new() { Compare = { isNew }, Failure = { put } } } } },
            new() { Success = { put, new RequestOp { RequestPut = Put("b", lease: 404) } } },
        ];
        foreach (TxnRequest transaction in transactions) await script.CallAsync(EtcdMethods.Txn, transaction);
    }

    private static async Task LeasesAsync(Script script)
    {
        await script.CallAsync(EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = 1, TTL = 600 });
        await script.CallAsync(EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = 1, TTL = 600 });
        foreach (string key in (string[])["l1", "l2", "l3"]) await script.CallAsync(EtcdMethods.Put, Put(key, lease: 1));
        await script.CallAsync(EtcdMethods.LeaseKeepAlive, new LeaseKeepAliveRequest { ID = 1 });
        await script.CallAsync(EtcdMethods.LeaseKeepAlive, new LeaseKeepAliveRequest { ID = 404 });
        await script.CallAsync(EtcdMethods.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = 1 });
        await script.CallAsync(EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = 404 });
        await script.Leader.Grpc.CallAsync(EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = 1 }.ToByteArray());
        await script.NoteAsync("a revocation at the leader");

        await script.Follower.Grpc.CallAsync(EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = 2, TTL = 1 }.ToByteArray());
        await MetricsPage.UntilAsync(script.Leader, Expired, count => count > 0);
        await script.NoteAsync("an expiry");
    }

    private static async Task WatchesAsync(Script script)
    {
        using (GrpcDuplexCall call = script.Follower.Grpc.Open(EtcdMethods.Watch))
        {
            WatchRequest create = new() { CreateRequest = new() { Key = Text("w"), RangeEnd = Text("x") } };
            await SendAsync(call, create);
            await SendAsync(call, create);
            await script.NoteAsync("two watches");

            // So many events in one response are not kept in a list.
            foreach (int count in (int[])[2, 100])
            {
                TxnRequest puts = new();
                for (int i = 0; i < count; i++) puts.Success.Add(new RequestOp { RequestPut = Put($"w{i}") });
                await script.Follower.Grpc.CallAsync(EtcdMethods.Txn, puts.ToByteArray());
                await call.ReceiveAsync();
                await call.ReceiveAsync();
                await script.NoteAsync($"{count} events for each");
            }

            await SendAsync(call, new() { CancelRequest = new() { WatchId = 1 } });
            await script.NoteAsync("a cancellation");
        }

        await MetricsPage.UntilAsync(script.Follower, Watchers, count => count == 0);
        await MetricsPage.UntilAsync(script.Follower, Streams, count => count == 0);
        await script.NoteAsync("the end of the stream");

        static Task SendAsync(GrpcDuplexCall call, WatchRequest request)
        {
            call.Send(request.ToByteArray());
            return call.ReceiveAsync();
        }
    }

    private static PutRequest Put(string key, long lease = 0) => new() { Key = Text(key), Value = Text("value"), Lease = lease };

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    /// <param name="members">The leader comes first.</param>
    private sealed class Script(ClusterMember[] members)
    {
        private readonly MetricsPage?[] _before = new MetricsPage[members.Length];
        private int _step;

        public ClusterMember Leader => members[0];

        public ClusterMember Follower => members[1];

        public List<string> Changes { get; } = [];

        public async Task CallAsync(string method, IMessage request)
        {
            await Follower.Grpc.CallAsync(method, request.ToByteArray());
            await NoteAsync($"{method} {request}");
        }

        /// <summary>Notes how the metrics have changed since the last step.</summary>
        public async Task NoteAsync(string step)
        {
            _step++;
            for (int i = 0; i < members.Length; i++)
            {
                // After a linearizable read, the member has applied the step.
                await members[i].Grpc.CallAsync(EtcdMethods.Range, new RangeRequest { Key = Text("none") }.ToByteArray());
                MetricsPage now = await MetricsPage.OfAsync(members[i]);
                if (_before[i] is { } before)
                {
                    Changes.AddRange(Compared.Where(name => now[name] != before[name])
                        .Select(name => $"step {_step}, {step}: {name} of member {i} changes by {now[name] - before[name]}"));
                }

                _before[i] = now;
            }
        }
    }
}
