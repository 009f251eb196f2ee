namespace Tenure.Explain.Findings;

/// <summary>
/// The elections among the members of a service itself. Their old leaders can do no harm, because each write needs a
/// majority.
/// </summary>
internal static class Clusters
{
    public const string Etcd = "the etcd cluster";
    public const string Tenure = "the Tenure cluster";
    public const string ZooKeeper = "the ZooKeeper ensemble";
    public const string Raft = "the Raft cluster";
    public const string Kafka = "the Kafka controller quorum";
    public const string Elasticsearch = "the Elasticsearch cluster";

    private static readonly string[] All = [Etcd, Tenure, ZooKeeper, Raft, Kafka, Elasticsearch];

    /// <summary>Whether this is the election of a cluster. If there are several, more words behind the name say which.</summary>
    public static bool Has(string election) => All.Any(name => Is(election, name));

    /// <summary>The term of a new cluster's first leader. Some programs use term 1 for the initial list of members.</summary>
    public static long FirstTerm(string election) => Is(election, Etcd) || Is(election, Raft) ? 2 : 1;

    /// <summary>Whether a leader that is cut off steps down about when the others replace it. Some wait much longer.</summary>
    public static bool StepsDownInTime(string election) => !Is(election, Kafka) && !Is(election, Elasticsearch);

    /// <summary>Whether the others see the same after an orderly stop of the leader as after its crash.</summary>
    public static bool StopsSilently(string election) => Is(election, Raft);

    private static bool Is(string election, string name) => election.StartsWith(name, StringComparison.Ordinal);
}
