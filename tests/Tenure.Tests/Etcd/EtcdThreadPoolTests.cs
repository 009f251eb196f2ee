using System.Net;
using Tenure.Contract;
using Tenure.Testing.Elections;

namespace Tenure.Tests.Etcd;

/// <summary>Elections on Debian's etcd while the thread pool is starved.</summary>
[CollectionDefinition(nameof(EtcdThreadPoolTests), DisableParallelization = true)]
[Collection(nameof(EtcdThreadPoolTests))]
[Trait("Category", "All")]
public sealed class EtcdThreadPoolTests : ThreadPoolContract
{
    private RealEtcdCluster? _cluster;

    /// <summary>The first renewal without the pool needs a new connection, with TLS or a login.</summary>
    protected override TimeSpan Lease => TimeSpan.FromSeconds(6);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_cluster is not null) await _cluster.DisposeAsync();
    }

    protected override async Task<ICoordinator> CoordinatorAsync() => new EtcdCoordinator(_cluster = await RealEtcdCluster.StartAsync());

    [SkippableFact]
    public async Task Leaders_with_certificates_with_a_password_and_behind_the_proxy_keep_their_leases()
    {
        await using SecureEtcd secure = await SecureEtcd.StartAsync();
        _cluster = await RealEtcdCluster.StartAsync();
        await EtcdUserSuite.AddUsersAsync(_cluster, Election);
        await using GrpcProxy proxy = new(_cluster);
        EtcdOptions user = new EtcdCoordinator(_cluster).Options, proxied = proxy.Options;
        (user.UserName, user.Password, proxied.UserName, proxied.Password) = ("elector", "secret", "root", "top");
        LeaderElectionOptions options = new() { LeaseDuration = Lease };
        using LeaderElection first = LeaderElection.CreateEtcd(Election, secure.Options, options);
        using LeaderElection second = LeaderElection.CreateEtcd(Election, user, options);
        using LeaderElection third = LeaderElection.CreateEtcd(Election + "-proxied", proxied, options);
        await using Leadership certified =
            await CampaignAsync(first), named = await CampaignAsync(second), behind = await CampaignAsync(third);

        ShouldOutlastStarvation(certified, named, behind);
    }

    /// <summary>An eviction only deletes the key. etcdctl stands in for the standby, which would need the pool.</summary>
    [SkippableFact]
    public async Task An_evicted_leader_steps_down_although_its_watch_waits_for_the_pool()
    {
        EtcdCoordinator etcd = new(_cluster = await RealEtcdCluster.StartAsync(new ClusterOptions(InMemory: true)));
        LeaderElectionOptions options = new()
        {
            LeaseDuration = 2 * Deadline,
            RenewInterval = TimeSpan.FromMilliseconds(500),
            FastTakeover = true,
            FastTakeoverEndpoint = new IPEndPoint(IPAddress.Loopback, 0),
        };
        using LeaderElection candidate = etcd.CreateCandidate(Election, options, TimeProvider.System);
        await using Leadership leadership = await CampaignAsync(candidate);
        await RenewedAsync(leadership);

        using StarvedThreadPool pool = new();
        ChildProcess eviction = etcd.Etcdctl.Start([.. Etcdctl.LongTimeouts, "del", "--prefix", $"{Election}/"]);
        bool isLost = leadership.Lost.WaitHandle.WaitOne(Deadline);
        pool.Dispose();

        await eviction.DisposeAsync();
        isLost.ShouldBeTrue();
    }
}
