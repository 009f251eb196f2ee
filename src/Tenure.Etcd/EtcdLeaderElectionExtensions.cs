using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Creates candidates of elections on etcd, for programs without a service container.</summary>
public static class EtcdLeaderElectionExtensions
{
    extension(LeaderElection)
    {
        /// <summary>Creates a candidate of an election on etcd, or on a server that speaks etcd's API.</summary>
        /// <param name="name">The election's name.</param>
        /// <param name="etcd">How to reach the cluster.</param>
        /// <param name="options">How the candidate takes part.</param>
        /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
        /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
        /// <exception cref="ArgumentException">The name is not valid.</exception>
        /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
        public static LeaderElection CreateEtcd(
            string name,
            EtcdOptions etcd,
            LeaderElectionOptions? options = null,
            TimeProvider? timeProvider = null,
            ILoggerFactory? loggerFactory = null) =>
            LeaderElection.CreateOnService(name, etcd, etcd.Connect, options, timeProvider, loggerFactory);

        /// <summary>
        /// Creates a candidate of an election on etcd that shares its connections and its lease with other candidates of
        /// this process.
        /// </summary>
        /// <param name="name">The election's name.</param>
        /// <param name="etcd">The shared connections and lease, with their clock and log. Disposing of the candidate does
        /// not dispose of them.</param>
        /// <param name="options">How the candidate takes part.</param>
        /// <exception cref="ArgumentException">The name is not valid.</exception>
        /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
        public static LeaderElection CreateEtcd(string name, EtcdCluster etcd, LeaderElectionOptions? options = null)
        {
            options ??= new LeaderElectionOptions();
            LeaderElection.ThrowIfBroken(name, options.Problems());
            return etcd.CreateElection(name, options);
        }
    }
}
