using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Creates candidates of elections on Consul, for programs without a service container.</summary>
public static class ConsulLeaderElectionExtensions
{
    extension(LeaderElection)
    {
        /// <summary>Creates a candidate of an election on Consul.</summary>
        /// <param name="name">The election's name.</param>
        /// <param name="consul">How to reach the Consul agents.</param>
        /// <param name="options">How the candidate takes part.</param>
        /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
        /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
        /// <exception cref="ArgumentException">The name is not valid.</exception>
        /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
        public static LeaderElection CreateConsul(
            string name,
            ConsulOptions consul,
            LeaderElectionOptions? options = null,
            TimeProvider? timeProvider = null,
            ILoggerFactory? loggerFactory = null) =>
            LeaderElection.CreateOnService(name, consul, consul.Connect, options, timeProvider, loggerFactory);
    }
}
