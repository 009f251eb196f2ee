using Google.Protobuf;
using Tenure.EndToEnd.Tests.Doctor;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Failures;

/// <summary>Watches at a follower whose link needs minutes for one write.</summary>
[Trait("Category", "All")]
[Trait("Category", "Liveness")]
public sealed class LateWatchTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("large");

    /// <summary>The library's client has no lease and sends no request here, as in a process that only observes.</summary>
    [SkippableFact]
    public async Task A_follower_that_lags_ends_only_the_watches_of_a_client_that_knows_another_member()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3, ElectionMs: 3000));
        ClusterMember leader = await cluster.LeaderAsync(), far = cluster.Members.First(member => member != leader);
        await far.KillAsync();
        using SlowLink link = new(far.PeerUrl);
        await cluster.RestartAsync(far, "--listen-peer-urls", link.TargetUrl);
        await cluster.UntilHealthyAsync();

        using CancellationTokenSource deadline = new(Eventually.Deadline);
        using EtcdCluster library = new(new EtcdOptions { Endpoints = { far.ClientUrl }, AttemptTimeout = Eventually.Deadline });
        await library.Client.MemberListAsync(deadline.Token);
        await Eventually.IsTrueAsync("another member is discovered", () => library.Client.Endpoints.Count() > 1);
        await using IAsyncEnumerator<WatchResponse> own =
            library.Client.WatchAsync(new() { Key = Key }, deadline.Token).GetAsyncEnumerator();
        await own.MoveNextAsync();
        using EtcdCluster alone = new(new EtcdOptions { Endpoints = { far.ClientUrl }, DiscoverMembers = false });
        await using IAsyncEnumerator<WatchResponse> other =
            alone.Client.WatchAsync(new() { Key = Key }, deadline.Token).GetAsyncEnumerator();
        await other.MoveNextAsync();

        link.IsNarrow = true;
        PutRequest put = new() { Key = Key, Value = ByteString.CopyFrom(new byte[1 << 20]) };
        (await leader.Grpc.CallAsync(EtcdMethods.Put, put.ToByteArray())).IsOk.ShouldBeTrue();

        (await Should.ThrowAsync<EtcdException>(own.MoveNextAsync().AsTask())).Status.ShouldBe(EtcdErrors.MemberLags);
        using NetworkChannel later = new(new Uri(far.ClientUrl), Eventually.Deadline) { RefusesLag = () => true };
        await using IEtcdWatch refused = later.Watch(new WatchCreateRequest { Key = Key });
        (await Should.ThrowAsync<EtcdException>(refused.ReadAsync(deadline.Token))).Status.ShouldBe(EtcdErrors.MemberLags);

        link.IsNarrow = false;
        await other.MoveNextAsync();
        other.Current.Events.ShouldHaveSingleItem();
    }
}
