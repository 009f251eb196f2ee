using Microsoft.Extensions.Configuration;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on ZooKeeper.</summary>
public static class ZooKeeperLeaderElectionBuilderExtensions
{
    /// <summary>Uses the ensemble in a connect string such as <c>host:2181,host:2181/path</c>. Name all of its servers.</summary>
    public static LeaderElectionBuilder UseZooKeeper(this LeaderElectionBuilder builder, string connectString) =>
        builder.UseZooKeeper(zooKeeper => zooKeeper.ConnectString = connectString);

    /// <summary>Uses the ensemble that the options describe.</summary>
    public static LeaderElectionBuilder UseZooKeeper(this LeaderElectionBuilder builder, Action<ZooKeeperOptions> configure) =>
        builder.Use(configure, (_, context, zooKeeper) => zooKeeper.Connect(context));

    /// <summary>
    /// Uses the ensemble that a section of a configuration describes. The keys are the properties of
    /// <see cref="ZooKeeperOptions"/>. Write durations as 30s or 5m. The host does not start if the section does not
    /// exist, a key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseZooKeeper(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseZooKeeper(builder.Read<ZooKeeperOptions>(configuration));
}
