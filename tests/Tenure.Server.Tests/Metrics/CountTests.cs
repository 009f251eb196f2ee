using System.Globalization;
using System.Net;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Services;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Metrics;

/// <summary>The values of etcd's metrics at one member. Tenure.EndToEnd.Tests compares those of a cluster with etcd's.</summary>
public sealed class CountTests : ServiceTest
{
    private readonly HttpClient _http = new();

    [Fact]
    public async Task Only_the_operations_that_have_run_count()
    {
        RequestOp put = new() { RequestPut = new() { Key = Text("b"), Value = Text("22") } };
        RequestOp delete = new() { RequestDeleteRange = new() { Key = Text("c") } };
        Compare isMissing = new() { Key = Text("a"), Target = Compare.Types.CompareTarget.Version, Version = 0 };

        await PutAsync("a", "1");
        await StatusOfAsync(EtcdMethods.Put, new PutRequest { Key = Text("a"), Lease = 404 });
        await TxnAsync(new() { Compare = { isMissing }, Success = { delete, delete }, Failure = { put, delete } });
        await GetAsync("a");

        (await ValueAsync("etcd_mvcc_put_total")).ShouldBe(2);
        (await ValueAsync("etcd_debugging_mvcc_total_put_size_in_bytes")).ShouldBe(5);
        (await ValueAsync("etcd_mvcc_delete_total")).ShouldBe(1);
        (await ValueAsync("etcd_mvcc_range_total")).ShouldBe(2);
        (await ValueAsync("etcd_mvcc_txn_total")).ShouldBe(1);
    }

    [Fact]
    public async Task A_revoked_lease_deletes_each_key_and_has_not_expired()
    {
        long lease = await GrantAsync();
        await PutAsync("a", "1", lease);
        await PutAsync("b", "1", lease);

        await RevokeAsync(lease);

        (await ValueAsync("etcd_debugging_lease_revoked_total")).ShouldBe(1);
        (await ValueAsync("etcd_debugging_server_lease_expired_total")).ShouldBe(0);
        (await ValueAsync("etcd_mvcc_delete_total")).ShouldBe(2);
    }

    [Fact]
    public async Task The_longest_leases_do_not_overflow_their_sum()
    {
        await Task.WhenAll(Enumerable.Range(0, 110).Select(_ => GrantAsync(ttl: 9_000_000_000)));

        (await ValueAsync("etcd_debugging_lease_granted_total")).ShouldBe(110);
        (await ValueAsync("etcd_debugging_lease_ttl_total_sum")).ShouldBe(110 * 9e9);
    }

    [Fact]
    public async Task A_watcher_is_slow_until_its_client_reads_and_a_quiet_one_never_is()
    {
        const int Puts = 400;
        using GrpcTestClient other = new(new(IPAddress.Loopback, Server.Url.Port));
        using GrpcTestCall stalled = await WatchAsync(other, "busy");
        using GrpcTestCall quiet = await WatchAsync(Client, "quiet");
        string value = new('x', 100_000);

        for (int i = 0; i < Puts; i += 10) await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => PutAsync("busy", value)));

        (await ValueAsync("etcd_debugging_mvcc_watcher_total")).ShouldBe(2);
        (await ValueAsync("etcd_debugging_mvcc_slow_watcher_total")).ShouldBe(1);
        for (int events = 0; events < Puts;) events += (await stalled.ReadAsync(WatchResponse.Parser)).Events.Count;
        await TestDeadline.UntilAsync("no slow watcher", async () => await ValueAsync("etcd_debugging_mvcc_slow_watcher_total") == 0);
        (await ValueAsync("etcd_debugging_mvcc_events_total")).ShouldBe(Puts);
    }

    [Fact]
    public async Task A_compaction_and_a_snapshot_are_noted()
    {
        const string Saves = "etcd_debugging_snap_save_total_duration_seconds_count";
        await Server.Node.DefragmentAsync(CancellationToken.None);
        double saves = await ValueAsync(Saves);
        long began = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await PutAsync("a", "1");
        (await ValueAsync("etcd_debugging_mvcc_db_compaction_last")).ShouldBe(0);

        await StatusOfAsync(EtcdMethods.Compact, new CompactionRequest { Revision = 2 });
        await Server.Node.DefragmentAsync(CancellationToken.None);

        (await ValueAsync("etcd_debugging_mvcc_db_compaction_last")).ShouldBeInRange(began, DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        (await ValueAsync(Saves)).ShouldBe(saves + 1);
        (await ValueAsync("etcd_snap_fsync_duration_seconds_count")).ShouldBe(saves + 1);
    }

    private static async Task<GrpcTestCall> WatchAsync(GrpcTestClient client, string key)
    {
        GrpcTestCall call = client.Open(EtcdMethods.Watch);
        await call.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Text(key) } });
        await call.ReadAsync(WatchResponse.Parser);
        return call;
    }

    private async Task<double> ValueAsync(string name)
    {
        string text = await _http.GetStringAsync(new Uri(Server.Url, "/metrics"));
        return double.Parse(text.Split($"\n{name} ")[1].Split('\n')[0], CultureInfo.InvariantCulture);
    }
}
