namespace Tenure.Raft.Rosters;

/// <summary>
/// Decides which cluster a replica belongs to. Two clusters never form from one list, because only its first replica founds
/// one, and only when all others are empty. Everybody else joins a cluster that already names its id.
/// </summary>
internal static class Admission
{
    /// <summary>
    /// A founder waits this long, so that members which its list lacks can call it. Their last call may have been lost, so this
    /// exceeds a call's timeout of two seconds and the interval after it.
    /// </summary>
    public static readonly TimeSpan ListeningTime = 10 * Roster.PollInterval;

    /// <summary>Returns what a replica without a log does next.</summary>
    /// <param name="listensSince">When it has opened its port.</param>
    public static AdmissionStep Decide(Introduction own, Roster roster, MonotonicTime listensSince, MonotonicTime now)
    {
        Introduction[] others = roster.Others;
        if (others.FirstOrDefault(other => own.IsAmong(other.Members)) is { } member) return new Join(member.Cluster);
        if (others.Concat(roster.Callers).FirstOrDefault(other => other.Cluster != 0) is { } existing) return new AwaitCluster(existing);
        if (others.FirstOrDefault(other => other.Seen.Count > 0) is { } witness) return new AwaitCluster(witness);

        string[] missing = [.. Missing(own, roster, other => other.HasListOf(own))];
        if (missing.Length > 0) return new AwaitPeers(missing);
        if (own.Peers.Keys.Min(StringComparer.Ordinal) != own.Name || now < listensSince + ListeningTime) return new AwaitPeers([]);

        // Responses arrive at different times. These bounds show that there was a moment at which all were empty.
        Contact[] listed = [.. roster.Contacts.Where(contact => own.Peers.Values.Contains(contact.Address))];
        bool isCertain = listed.Length == 0 || listed.Max(contact => contact.Since) <= listed.Min(contact => contact.RequestedAt);
        return isCertain
            ? new Found([.. listed.Select(contact => contact.Peer!).Append(own).Select(ToVoter)])
            : new AwaitPeers([]);
    }

    /// <summary>Whether a replica must put its log aside, and be admitted again with a new id.</summary>
    public static bool MustStartOver(Introduction own, Roster roster)
    {
        Introduction[] others = roster.Others;
        if (roster.Contacts.Any(contact => contact.Peer is { HasRemovedCaller: true })) return true;

        // If most founders restart before they have a log, their cluster can never elect a leader. Nothing is lost with it.
        Introduction[] all = [own, .. others];
        return !Missing(own, roster, _ => true).Any()
            && !all.Any(replica => replica.Cluster == own.Cluster && (replica.HasData() || HasMajority(replica.Members, all)));
    }

    /// <summary>Whether a recovery could make a second cluster. A voter whose port is open may only have other credentials.</summary>
    public static bool MayHaveMajority(Introduction own, Roster roster)
    {
        KnownMember[] voters = [.. own.Members.Where(member => member.IsVoter)];
        NodeId[] known = [own.Id, .. roster.Others.Concat(roster.Callers).Where(one => one.Cluster == own.Cluster).Select(one => one.Id)];
        int running = voters.Count(voter => known.Contains(voter.Id) || roster.Contacts.Any(
            contact => contact.IsOpen && (contact.Address == voter.Address || contact.Address == own.Peers.GetValueOrDefault(voter.Name))));
        return 2 * running > voters.Length;
    }

    /// <summary>Whether most voters are among these replicas.</summary>
    public static bool HasMajority(IReadOnlyList<KnownMember> members, IEnumerable<Introduction> replicas)
    {
        KnownMember[] voters = [.. members.Where(member => member.IsVoter)];
        return 2 * replicas.Count(replica => replica.IsAmong(voters)) > voters.Length;
    }

    private static IEnumerable<string> Missing(Introduction own, Roster roster, Func<Introduction, bool> agrees) =>
        from peer in own.Peers
        where peer.Key != own.Name && !roster.Contacts.Any(
            contact => contact.Address == peer.Value && contact.Peer is { } other && other.Name == peer.Key && agrees(other))
        select peer.Key;

    private static KnownMember ToVoter(Introduction replica) => new(replica.Id, replica.Name, replica.Address, IsVoter: true);
}

/// <summary>What a replica without a log does next. These are all kinds.</summary>
internal abstract record AdmissionStep;

/// <summary>Begin an empty log in this cluster, which has accepted this replica.</summary>
internal sealed record Join(ulong Cluster) : AdmissionStep;

/// <summary>Begin a cluster with these members.</summary>
internal sealed record Found(IReadOnlyList<KnownMember> Members) : AdmissionStep;

/// <summary>Wait until the cluster of this member has accepted this replica.</summary>
internal sealed record AwaitCluster(Introduction Member) : AdmissionStep;

/// <summary>Wait until these replicas respond with the same list. Without any, the cluster is about to begin.</summary>
internal sealed record AwaitPeers(IReadOnlyList<string> Names) : AdmissionStep;
