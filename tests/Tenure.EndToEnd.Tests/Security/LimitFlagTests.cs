using Google.Protobuf;
using Tenure.EndToEnd.Tests.Differential;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Security;

/// <summary>Each flag for a limit reaches the part of a member that it is meant for.</summary>
[Trait("Category", "All")]
public sealed class LimitFlagTests
{
    [Fact]
    public async Task A_transaction_may_have_as_many_operations_as_the_flag_says()
    {
        await using TenureCluster cluster = await StartAsync("--max-txn-ops=200");
        TxnRequest puts = new() { Success = { Enumerable.Range(0, 200).Select(i => new RequestOp { RequestPut = Put($"{i}", 1) }) } };
        (await ErrorOfAsync(cluster, EtcdMethods.Txn, puts)).ShouldBeEmpty();

        puts.Success.Add(new RequestOp { RequestPut = Put("one more", 1) });

        (await ErrorOfAsync(cluster, EtcdMethods.Txn, puts)).ShouldBe("etcdserver: too many operations in txn request");
    }

    [Fact]
    public async Task A_request_may_be_as_large_as_the_flag_says()
    {
        await using TenureCluster cluster = await StartAsync("--max-request-bytes=3000000");

        (await ErrorOfAsync(cluster, EtcdMethods.Put, Put("a", 2_999_000))).ShouldBeEmpty();
        (await ErrorOfAsync(cluster, EtcdMethods.Put, Put("a", 3_000_000))).ShouldBe("etcdserver: request is too large");
    }

    [Fact]
    public async Task A_client_is_notified_how_many_calls_it_may_open()
    {
        await using TenureCluster cluster = await StartAsync("--max-concurrent-streams=7");

        (await RawHttp2.MaxStreamsAsync(new Uri(cluster.Endpoints))).ShouldBe(7);
    }

    [Fact]
    public async Task A_connection_too_many_is_closed()
    {
        await using TenureCluster cluster = await StartAsync("--max-client-connections=1");
        (await ErrorOfAsync(cluster, EtcdMethods.Put, Put("a", 1))).ShouldBeEmpty();

        await Should.ThrowAsync<Exception>(RawHttp2.MaxStreamsAsync(new Uri(cluster.Endpoints)));

        await cluster.Members[0].Process.Errors.WaitForAsync(
            line => line.Contains("because 1 are open", StringComparison.Ordinal), "the warning");
    }

    [SkippableFact]
    public async Task A_token_that_nobody_uses_ends_when_the_flag_says()
    {
        await using TenureCluster cluster = await StartAsync("--auth-token-ttl=1");
        Client etcdctl = new(cluster.Endpoints, "no prefix");
        await etcdctl.RunAsync("user", "add", "root:secret");
        await etcdctl.RunAsync("auth", "enable");
        GrpcResponse login = await cluster.Members[0].Grpc.CallAsync(
            EtcdMethods.Authenticate, new AuthenticateRequest { Name = "root", Password = "secret" }.ToByteArray());
        using GrpcConnection root = new(new Uri(cluster.Endpoints), ("token", AuthenticateResponse.Parser.ParseFrom(login.Message).Token));

        // Each question to the member would keep the token alive. The member reads the same clock, in whole seconds.
        DateTimeOffset ended = TimeProvider.System.GetUtcNow().AddSeconds(2);
        await Eventually.IsTrueAsync("the token's time is over", () => TimeProvider.System.GetUtcNow() > ended);

        (await root.CallAsync(EtcdMethods.Put, Put("a", 1).ToByteArray())).Error.ShouldBe("etcdserver: invalid auth token");
    }

    private static Task<TenureCluster> StartAsync(string flag) => TenureCluster.StartAsync(flags: flag);

    private static PutRequest Put(string key, int bytes) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[bytes]) };

    private static async Task<string> ErrorOfAsync(TenureCluster cluster, string method, IMessage request) =>
        (await cluster.Members[0].Grpc.CallAsync(method, request.ToByteArray())).Error;
}
