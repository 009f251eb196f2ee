namespace Tenure.Raft.Rosters;

/// <summary>What a replica of an embedded cluster says about itself, also before it is a member (ADR 108).</summary>
/// <param name="ClusterName">The name from the options. Replicas with different ones ignore each other.</param>
/// <param name="Address">The URL of its port.</param>
/// <param name="Id">A replica without a log draws a new one at each start, so it can never vote as its former self.</param>
/// <param name="Peers">Its list: the URL of each name.</param>
internal sealed record Introduction(string ClusterName, string Name, string Address, NodeId Id, IReadOnlyDictionary<string, string> Peers)
{
    /// <summary>The cluster of its log; zero while it has none.</summary>
    public ulong Cluster { get; init; }

    /// <summary>The end of its log.</summary>
    public LogPosition Last { get; init; }

    /// <summary>The members that it knows to be committed.</summary>
    public IReadOnlyList<KnownMember> Members { get; init; } = [];

    /// <summary>Only in a response: whether its cluster has removed the caller, or has replaced the caller's whole cluster.</summary>
    public bool HasRemovedCaller { get; init; }

    /// <summary>
    /// Only in the response of a replica without a log: the addresses at which it has found members. Members that have moved
    /// may be in no list.
    /// </summary>
    public IReadOnlyList<string> Seen { get; init; } = [];

    /// <summary>The options that should be equal on all members, as a text for messages.</summary>
    public string Settings { get; init; } = "";

    public Presence Presence { get; init; }

    public bool Leads { get; init; }

    /// <summary>How far it is behind its leader.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>What keeps it from serving, as a sentence without its subject; null if nothing does.</summary>
    public string? Fault { get; init; }

    /// <summary>Whether it could have a confirmed write. The first entry only names the members.</summary>
    public bool HasData() => Last.Index.Value > 1;

    public bool HasListOf(Introduction other) =>
        Peers.Count == other.Peers.Count && Peers.All(peer => other.Peers.GetValueOrDefault(peer.Key) == peer.Value);

    public bool IsAmong(IEnumerable<KnownMember> members) => members.Any(member => member.Id == Id);
}

/// <param name="Name">Empty until the member has published it.</param>
internal sealed record KnownMember(NodeId Id, string Name, string Address, bool IsVoter);

internal enum Presence
{
    Running,

    /// <summary>Its host stops, and its runs may still need the cluster.</summary>
    Draining,

    /// <summary>Its host has stopped everything but the member.</summary>
    Leaving,
}
