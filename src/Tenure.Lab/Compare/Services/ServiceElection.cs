namespace Tenure.Lab.Compare.Services;

/// <summary>One candidate of the same election on both services.</summary>
internal sealed class ServiceElection : IDisposable
{
    /// <summary>How long each service waits for a silent leader.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(3);

    public ServiceElection(string name, string candidate, string etcdUrl, string zooKeeperAddress)
    {
        var options = new LeaderElectionOptions { CandidateId = candidate, LeaseDuration = Lease };
        Etcd = LeaderElection.CreateEtcd(name, new EtcdOptions { Endpoints = { etcdUrl } }, options);
        ZooKeeper = LeaderElection.CreateZooKeeper(name, new ZooKeeperOptions { ConnectString = zooKeeperAddress }, options);
    }

    public LeaderElection Etcd { get; }

    public LeaderElection ZooKeeper { get; }

    public void Dispose()
    {
        Etcd.Dispose();
        ZooKeeper.Dispose();
    }
}
