using Google.Protobuf;
using Tenure.EndToEnd.Tests.Clusters;
using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Failures;

[Trait("Category", "Liveness")]
public abstract class LeaderlessWatchSuite(SharedCluster server)
{
    /// <summary>
    /// A member that is cut off answers its clients' pings all the same. A leader that watches its key there, and
    /// renews its lease elsewhere, must be told that
    /// nothing more will be heard.
    /// </summary>
    [SkippableFact]
    public async Task A_watch_of_the_library_ends_where_the_member_has_lost_its_leader()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(new ClusterOptions(Members: 3));
        using Etcd.Grpc.NetworkChannel channel = new(new Uri(cluster.Members[0].ClientUrl), Eventually.Deadline);
        await using IEtcdWatch watch = channel.Watch(new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") });
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        (await watch.ReadAsync(deadline.Token)).ShouldNotBeNull().Created.ShouldBeTrue();

        await Task.WhenAll(cluster.Members.Skip(1).Select(member => member.KillAsync()));

        (await Should.ThrowAsync<EtcdException>(watch.ReadAsync(deadline.Token))).Status.ShouldBe(EtcdErrors.NoLeader);
    }

    [Trait("Category", "All")]
    public sealed class OnEtcd(SharedEtcd server) : LeaderlessWatchSuite(server), IClassFixture<SharedEtcd>;

    [Trait("Category", "All")]
    public sealed class OnTenure(SharedTenure server) : LeaderlessWatchSuite(server), IClassFixture<SharedTenure>;
}
