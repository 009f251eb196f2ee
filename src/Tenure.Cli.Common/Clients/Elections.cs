using Tenure.Cli.Output;

namespace Tenure.Cli.Clients;

/// <summary>The commands' elections on etcd's API.</summary>
internal static class Elections
{
    /// <summary>Opens an election on a cluster that this process has started.</summary>
    public static LeaderElection Open(string name, IEnumerable<string> endpoints, LeaderElectionOptions options)
    {
        var etcd = new EtcdOptions();
        foreach (string endpoint in endpoints) etcd.Endpoints.Add(endpoint);
        return LeaderElection.CreateEtcd(name, etcd, options, loggerFactory: new ErrorLog(Console.Error));
    }
}
