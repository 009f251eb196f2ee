using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

#pragma warning disable IDE0040 // The examples are copies from the manual, where they are top-level types.

namespace Tenure.Tests.Fences;

/// <content>Runs the examples on etcd's keys in docs/fences/other.md and its reference, with their own names.</content>
public abstract partial class FencedKeysSuite
{
    private static readonly ManualPage Reference = new("docs/reference/fences.md");

    [SkippableFact]
    public async Task The_host_of_the_page_writes_its_keys()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Etcd"] = Cluster.Members[0].ClientUrl;

        string etcd = builder.Configuration["Etcd"]!;                // such as http://10.0.0.1:2379
        builder.Services.AddSingleton(_ => FencedKeys.Open("report", new EtcdOptions { Endpoints = { etcd } }));
        builder.Services.AddLeaderElection("report")
            .UseEtcd(etcd)
            .WithFence<FencedKeys>()
            .RunWhileLeader<Report>();

        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("the leader has written", async _ => await ValueAsync("state/last") == "done");
        await host.StopAsync();
    }

    [SkippableFact]
    public Task The_script_of_the_page_writes_only_for_the_leader() => ShouldWriteOnlyForTheLeaderAsync(async token =>
    {
        CommandOutput run = await Reference.RunShellAsync(2, Path.GetTempPath(), new Dictionary<string, string>
        {
            ["ETCDCTL_API"] = "3",
            ["ETCDCTL_ENDPOINTS"] = Cluster.Endpoints,
            ["TENURE_SCOPE"] = "report",
            ["TENURE_TOKEN"] = $"{token}",
        });
        run.ExitCode.ShouldBeOneOf([0, 1], run.ErrorText);
        return run.ExitCode == 0;
    });

    [SkippableFact]
    public async Task The_other_client_of_the_page_writes_only_for_the_leader()
    {
        using EtcdClient client = new(
            Cluster.Members[0].ClientUrl,
            configureChannelOptions: channel => channel.Credentials = Grpc.Core.ChannelCredentials.Insecure);
        await ShouldWriteOnlyForTheLeaderAsync(async token => await Record.ExceptionAsync(() => WriteAsync(client, token)) switch
        {
            null => true,
            InvalidOperationException { Message: "The leadership has ended." } => false,
            var other => throw other,
        });
    }

    private static async Task WriteAsync(EtcdClient client, long token)
    {
        RangeResponse own = await client.GetAsync(new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("report/"),
            RangeEnd = ByteString.CopyFromUtf8("report0"),           // the first key after all that begin with "report/"
            MinCreateRevision = token,
            MaxCreateRevision = token,
        });
        if (own.Kvs.Count == 0) throw new InvalidOperationException("The leadership has ended.");
        PutRequest put = new() { Key = ByteString.CopyFromUtf8("state/report"), Value = ByteString.CopyFromUtf8("done") };
        TxnResponse response = await client.TransactionAsync(new TxnRequest
        {
            Compare = { new Compare { Key = own.Kvs[0].Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = token } },
            Success = { new RequestOp { RequestPut = put } },
        });
        if (!response.Succeeded) throw new InvalidOperationException("The leadership has ended.");
    }

    /// <param name="write">Writes with a token, and returns whether it has.</param>
    private async Task ShouldWriteOnlyForTheLeaderAsync(Func<long, Task<bool>> write)
    {
        await using Leadership former = await LeadAsync("report", "former");
        (await write(former.Token.Number)).ShouldBeTrue();
        (await ValueAsync("state/report")).ShouldBe("done");
        await Etcd.Etcdctl.RunAsync("del", "state/report");
        await former.ResignAsync();
        (await Etcd.KeysAsync("report")).ShouldBeEmpty("the example has written a key that counts as a candidate");

        (await write(former.Token.Number)).ShouldBeFalse();
        await using Leadership next = await LeadAsync("report", "next");
        (await write(former.Token.Number)).ShouldBeFalse();

        (await ValueAsync("state/report")).ShouldBeNull();
    }

    sealed class Report(FencedKeys keys) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            await keys.PutAsync("state/report", "done"u8.ToArray(), leadership.Token, lost);
            byte[]? state = await keys.GetAsync("state/report", leadership.Token, lost);
            await keys.ChangeAsync(                              // several keys in one step; null deletes a key
                new Dictionary<string, byte[]?> { ["state/report"] = null, ["state/last"] = state }, leadership.Token, lost);
        }
    }
}
