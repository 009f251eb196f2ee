using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Creates candidates of elections on ZooKeeper, for programs without a service container.</summary>
public static class ZooKeeperLeaderElectionExtensions
{
    extension(LeaderElection)
    {
        /// <summary>Creates a candidate of an election on ZooKeeper.</summary>
        /// <param name="name">The election's name.</param>
        /// <param name="zooKeeper">How to reach the ZooKeeper ensemble.</param>
        /// <param name="options">How the candidate takes part.</param>
        /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
        /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
        /// <exception cref="ArgumentException">The name is not valid.</exception>
        /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
        public static LeaderElection CreateZooKeeper(
            string name,
            ZooKeeperOptions zooKeeper,
            LeaderElectionOptions? options = null,
            TimeProvider? timeProvider = null,
            ILoggerFactory? loggerFactory = null) =>
            LeaderElection.CreateOnService(name, zooKeeper, zooKeeper.Connect, options, timeProvider, loggerFactory);
    }
}
