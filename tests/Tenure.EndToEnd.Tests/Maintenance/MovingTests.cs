using System.Diagnostics;
using System.Text.Json;
using Google.Protobuf;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.EndToEnd.Tests.Failures;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;
using Xunit.Abstractions;

namespace Tenure.EndToEnd.Tests.Maintenance;

/// <summary>
/// A large etcd moves to a new cluster while somebody writes to it. The figures are in docs/dev/benchmark-methods.md.
/// </summary>
[Trait("Category", "All")]
public sealed class MovingTests(ITestOutputHelper output) : IDisposable
{
    private const int InTransaction = 100;

    /// <summary>Also the smaller number needs several pages of an import.</summary>
    private static readonly int Keys = TestRun.Choose(12_000, 100_000);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task A_large_etcd_moves_and_its_writers_stop_only_for_a_moment()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        await FillAsync(etcd, Keys);
        await using Writer writer = new(etcd);
        await writer.MakesProgressAsync();

        long began = Stopwatch.GetTimestamp();
        await using ChildProcess import = TenureCommand.Start("import", etcd.Endpoints, _folder["import"]);
        await import.Output.WaitForAsync(line => line.Contains("stop all writers", StringComparison.Ordinal), "the keys are copied");
        await writer.MakesProgressAsync(100);
        output.WriteLine($"copied after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");

        await writer.DisposeAsync();
        long stopped = Stopwatch.GetTimestamp();
        import.Send(Signal.Interrupt);
        (await import.WaitForExitAsync()).ShouldBe(0, import.Errors.ToString());
        output.WriteLine($"written after {Stopwatch.GetElapsedTime(stopped).TotalSeconds:0.0} s without writers");
        await using RestoredCluster restored = await RestoredCluster.StartAsync(_folder["import"]);
        output.WriteLine($"served after {Stopwatch.GetElapsedTime(stopped).TotalSeconds:0.0} s without writers, "
            + $"{Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s in all");

        foreach (string url in restored.ClientUrls) (await CountAsync(url)).ShouldBe(await CountAsync(etcd.Endpoints));
        (await LastAsync(restored.ClientUrls[0])).ShouldBe(await LastAsync(etcd.Endpoints));
    }

    [SkippableFact]
    public async Task Etcds_own_mirror_takes_the_keys_back()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync();
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(new ClusterOptions(InMemory: true));
        Client from = new(tenure.Endpoints, "no prefix");
        // The mirror puts one key after the other. TENURE_MIRRORED_KEYS=100000 asks for more than a daily run has time for.
        int keys = int.Parse(Environment.GetEnvironmentVariable("TENURE_MIRRORED_KEYS") ?? "2000");
        await FillAsync(tenure, keys);

        await using ChildProcess mirror = from.Start("make-mirror", etcd.Endpoints);
        for (int some = 1000; some <= keys; some += 1000)
            await Eventually.IsTrueAsync($"{some} keys are there", async _ => await CountAsync(etcd.Endpoints) >= some);
        await from.RunAsync("del", "stored 000007");
        await from.RunAsync("put", "k8", "later");
        Client to = new(etcd.Endpoints, "no prefix");
        await Eventually.IsTrueAsync("changes follow", async _ => await to.RunAsync("get", "k8") is [_, "later"]);

        (await to.RunAsync("get", "", "--prefix")).ShouldBe(await from.RunAsync("get", "", "--prefix"));
    }

    [SkippableFact]
    public async Task After_the_way_back_to_etcd_the_next_leader_has_a_higher_token_than_the_last()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync();
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(EtcdRelease.Unpacked);
        ClusterMember member = etcd.Members[0];
        Client from = new(tenure.Endpoints, "no prefix");
        for (int i = 0; i < 5; i++) await from.RunAsync("put", "a", $"{i}");
        long last = await TokenAsync(tenure);
        long revision = (await from.JsonAsync("get", "a")).GetProperty("header").GetProperty("revision").GetInt64();

        await using (from.Start("make-mirror", etcd.Endpoints))
            await Eventually.IsTrueAsync("the key is there", async _ => await CountAsync(etcd.Endpoints) == 1);
        await new Client(etcd.Endpoints, "no prefix").RunAsync("snapshot", "save", _folder["mirror.db"]);
        await member.StopAsync();
        Directory.Delete(member.DataFolder, recursive: true);
        CommandOutput restore = await Command.RunAsync(Installed.Unpacked("etcdctl-3.5", "get-etcd.sh"), [
            "snapshot", "restore", _folder["mirror.db"], "--bump-revision", $"{revision}", "--mark-compacted",
            "--data-dir", member.DataFolder,
            "--name", member.Name, "--initial-cluster", $"{member.Name}={member.PeerUrl}",
            "--initial-advertise-peer-urls", member.PeerUrl]);
        restore.ShouldSucceed();
        await member.RestartAsync();
        await etcd.UntilHealthyAsync();

        (await TokenAsync(etcd)).ShouldBeGreaterThan(last);
        (await CountAsync(etcd.Endpoints)).ShouldBe(1);
    }

    private static async Task<long> TokenAsync(EtcdCompatibleCluster cluster) =>
        long.Parse(
            (await TenureCommand.RunAsync(
                "run", "nightly", "--endpoints", cluster.Endpoints, "--", "sh", "-c", "echo $TENURE_TOKEN")).Text);

    private static async Task FillAsync(EtcdCompatibleCluster cluster, int keys)
    {
        ByteString value = ByteString.CopyFrom(new byte[200]);
        for (int i = 0; i < keys; i += InTransaction)
        {
            TxnRequest puts = new();
            for (int k = i; k < i + InTransaction; k++)
                puts.Success.Add(
                    new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8($"stored {k:000000}"), Value = value } });
            (await cluster.Members[0].Grpc.CallAsync(EtcdMethods.Txn, puts.ToByteArray())).IsOk.ShouldBeTrue();
        }
    }

    private static async Task<long> CountAsync(string endpoints) =>
        (await new Client(endpoints, "no prefix").JsonAsync("get", "", "--prefix", "--limit", "1"))
            .TryGetProperty("count", out JsonElement count) ? count.GetInt64() : 0;

    private static async Task<string> LastAsync(string endpoints) =>
        (await new Client(endpoints, "no prefix")
            .JsonAsync("get", "", "--prefix", "--sort-by", "MODIFY", "--order", "DESCEND", "--limit", "3"))
            .GetProperty("kvs").GetRawText();
}
