using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Creates candidates of elections on a cluster node inside this process, for programs without a service container.
/// </summary>
public static class EmbeddedElection
{
    /// <summary>Creates a candidate of an election on this process's node.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="node">The node. Disposing of the candidate does not dispose of it.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    /// <exception cref="InvalidOperationException">The node already has a candidate of another election, and its
    /// options allow only one election.</exception>
    public static LeaderElection Create(
        string name,
        EmbeddedNode node,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        Create(name, node, isOwned: false, options, timeProvider, loggerFactory);

    /// <summary>
    /// Creates a candidate with its own node. The node starts when the candidate needs it, and stops when you dispose
    /// of the candidate.
    /// </summary>
    /// <param name="embedded">This process's member of the cluster.</param>
    /// <inheritdoc cref="Create(string, EmbeddedNode, LeaderElectionOptions?, TimeProvider?, ILoggerFactory?)"/>
    public static LeaderElection Create(
        string name,
        EmbeddedOptions embedded,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        Create(name, new EmbeddedNode(embedded, timeProvider, loggerFactory), isOwned: true, options, timeProvider, loggerFactory);

    private static LeaderElection Create(
        string name,
        EmbeddedNode node,
        bool isOwned,
        LeaderElectionOptions? options,
        TimeProvider? timeProvider,
        ILoggerFactory? loggerFactory)
    {
        options ??= new LeaderElectionOptions();
        FencingToken.ThrowIfNotName(name, nameof(name));
        string[] problems =
        [
            .. options.Problems(),
            .. ((IServiceOptions)node.Options).ProblemsOf(PreferenceElection.LongestName(name, options), options),
        ];
        if (problems.Length > 0) throw new OptionsValidationException(name, typeof(EmbeddedOptions), problems);
        ElectionContext own = ElectionContext.Create(name, options, timeProvider, loggerFactory);
        return LeaderElection.Connect(own, context => node.Candidate(context.Name, context.Options, isOwned && context == own));
    }
}
