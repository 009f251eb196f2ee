namespace Tenure;

/// <summary>
/// A kind of work that a host runs under one name. It obtains leaderships, and runs the user's code under each of them with a
/// <see cref="WorkRun"/>. It belongs to a <see cref="Registration"/>, so it keeps no state of a running host.
/// </summary>
internal interface IWorkload
{
    const string ElectionPrefix = "election";

    /// <summary>What the name is to its user, such as "a group". It completes "The election cannot be … and have other work".</summary>
    string Description { get; }

    /// <summary>Whether its tokens are those of partitions, which need an <see cref="IGroupFence"/>.</summary>
    bool HasPartitions => false;

    /// <summary>Whether it campaigns in many elections that share its backend's options, instead of the one with its name.</summary>
    bool HasManyElections => false;

    /// <summary>Those of its many elections that the application has named, and so may give a fence of their own.</summary>
    IEnumerable<string> NamedElections => [];

    /// <summary>The default name of its health check is this word, a hyphen and its own name.</summary>
    string HealthCheckPrefix => ElectionPrefix;

    /// <summary>False if it only observes, and never gets a leadership.</summary>
    bool Leads => true;

    /// <summary>Returns one sentence for each reason why it could never run in this host. The host then does not start.</summary>
    IEnumerable<string> StartupProblems(HostedElection hosted) => [];

    /// <summary>Returns why a fence could never serve its tokens, or null. The host then does not start.</summary>
    string? ProblemOf(IFence fence) => null;

    /// <summary>Runs until the token is cancelled, and again when the host is put back. Any other exception stops the host.</summary>
    Task RunAsync(HostedElection hosted, CancellationToken stopping);

    /// <summary>Runs instead while the host is taken out. It writes nothing, and raises a problem if no other host does the work.</summary>
    Task ObserveAsync(HostedElection hosted, CancellationToken over) => hosted.Election.Runtime.DelayAsync(Timeout.InfiniteTimeSpan, over);
}
