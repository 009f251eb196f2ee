using System.Data.Common;
using Amazon.S3;
using Npgsql;
using Tenure.Objects.Tests;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>How a replica of the drill is deployed.</summary>
/// <param name="Row">Its work and its backend.</param>
/// <param name="Name">That of its database and its election.</param>
/// <param name="Id">Its candidate's.</param>
/// <param name="Lease">The only timeout that is not the default.</param>
/// <param name="DatabasePort">Where it reaches the database.</param>
/// <param name="BackendPorts">Where it reaches the backend's servers.</param>
/// <param name="KubeConfig">Its file for Kubernetes.</param>
internal sealed record ReplicaSettings(
    DrillRow Row, string Name, string Id, TimeSpan Lease, int DatabasePort, int[] BackendPorts, string? KubeConfig = null)
{
    public LeaderElectionBuilder Connect(LeaderElectionBuilder election) => (Row.Backend switch
    {
        Backend.Postgres => Row.HitsLink ? election.UsePostgres((NpgsqlDataSource)OpenBackend()) : election.UsePostgres(),
        Backend.MariaDb => Row.HitsLink ? election.UseSql(OpenBackend()) : election.UseSql(),
        Backend.Redis => election.UseRedis(Endpoints().Single()),
        Backend.ZooKeeper => election.UseZooKeeper(string.Join(',', Endpoints())),
        Backend.Consul => election.UseConsul(Configure),
        Backend.Kubernetes => election.UseKubernetes(kubernetes => kubernetes.KubeConfig = KubeConfig),
        Backend.S3 => election.UseS3(new AmazonS3Client(S3Bucket.Credentials, S3Bucket.Settings(BackendPorts[0])), S3Bucket.Bucket),
        Backend.AzureBlobs => election.UseAzureBlobs(new AzureContainer(BackendPorts[0]).Client),
        _ => election.UseEtcd(Configure),
    }).Configure(Configure);

    public void Configure(LeaderElectionOptions options)
    {
        (options.CandidateId, options.LeaseDuration) = (Id, Lease);

        // The warm-up writes, so a late one would lead the standby away from a member that lags.
        options.WarmUp = !Row.Lags;
    }

    public void Configure(EtcdOptions etcd)
    {
        foreach (string endpoint in Endpoints()) etcd.Endpoints.Add(endpoint);

        // The members' own addresses would lead around the wires.
        etcd.DiscoverMembers = !Row.HitsLink;
    }

    private void Configure(ConsulOptions consul)
    {
        foreach (string endpoint in Endpoints()) consul.Addresses.Add($"http://{endpoint}");
        if (Lease < consul.SessionTtlMin) consul.SessionTtlMin = Lease;
    }

    private IEnumerable<string> Endpoints() => BackendPorts.Select(port => $"127.0.0.1:{port}");

    private DbDataSource OpenBackend() => DrillDatabase.Open(Row.WritesToPostgres, BackendPorts[0], Name, poolSize: 100);
}
