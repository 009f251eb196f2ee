using Tenure.Cli.Output;

namespace Tenure.Cli.Clients;

/// <summary>The commands' elections on etcd's API.</summary>
internal static class Elections
{
    /// <summary>The timeout for one member. If a member hangs, there must be time to renew the lease with another one.</summary>
    public static TimeSpan AttemptTimeout(LeaderElectionOptions options) =>
        TimeSpan.FromTicks(Math.Min(new EtcdOptions().AttemptTimeout.Ticks, options.LeaseDuration.Ticks / 6));

    /// <summary>Opens an election on a cluster that this process has started.</summary>
    public static LeaderElection Open(string name, IEnumerable<string> endpoints, LeaderElectionOptions options)
    {
        var etcd = new EtcdOptions { AttemptTimeout = AttemptTimeout(options) };
        foreach (string endpoint in endpoints) etcd.Endpoints.Add(endpoint);
        return LeaderElection.CreateEtcd(name, etcd, options, loggerFactory: new ErrorLog(Console.Error));
    }
}
