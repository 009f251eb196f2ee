using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tenure.Etcd;

namespace Tenure;

/// <summary>
/// This process's connections to an etcd cluster, and its lease there. All elections that you create with this object
/// share both. So thousands of elections need no more renewals than one. Elections that you add to a host share a
/// cluster automatically if their options are the same.
/// </summary>
/// <remarks>Dispose of the elections before you dispose of the cluster.</remarks>
public sealed class EtcdCluster : IDisposable
{
    private readonly EtcdClient _client;
    private readonly EtcdLeases _leases;
    private readonly ElectionRuntime _runtime;
    private readonly ILogger _logger;

    /// <summary>Checks the options. The first connection is made when an election needs it.</summary>
    /// <param name="options">The cluster's address and the client's settings.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public EtcdCluster(EtcdOptions options, TimeProvider? timeProvider = null, ILoggerFactory? loggerFactory = null)
        : this(
            options.ThrowIfBroken(),
            ElectionRuntime.Of(timeProvider),
            (loggerFactory ?? NullLoggerFactory.Instance).CreateLogger<LeaderElection>())
    {
    }

    internal EtcdCluster(EtcdOptions options, ElectionRuntime runtime, ILogger logger)
        : this(EtcdClient.Connect(options, runtime, logger), runtime, logger)
    {
    }

    internal EtcdCluster(EtcdClient client, ElectionRuntime runtime, ILogger logger)
    {
        _client = client;
        _leases = new EtcdLeases(client, runtime, logger);
        _runtime = runtime;
        _logger = logger;
    }

    internal EtcdClient Client => _client;

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _client.Dispose();

    /// <summary>Creates a candidate on this cluster. Its requests use the cluster's clock and log.</summary>
    /// <param name="owned">An object that is disposed of together with the candidate, such as these connections.</param>
    internal EtcdElectionBackend Candidate(string election, LeaderElectionOptions options, IDisposable? owned = null)
    {
        _client.Timeouts.Follow(options.LeaseDuration);
        return new(new ElectionContext(election, options, _runtime, _logger), _client, _leases, owned);
    }

    /// <summary>Creates an election on this cluster. The caller has checked the name and the options.</summary>
    internal LeaderElection CreateElection(string name, LeaderElectionOptions options) =>
        LeaderElection.Connect(new(name, options, _runtime, _logger), context => Candidate(context.Name, context.Options));
}
