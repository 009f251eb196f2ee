using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>What one replica says about its cluster at one moment, for the health check, the dashboard and the log.</summary>
internal sealed class ClusterReport
{
    private readonly Introduction _own;
    private readonly Introduction[] _all;
    private readonly Contact[] _contacts;
    private readonly KnownMember[] _voters;

    /// <param name="step">What the replica waits for; null if it has a log.</param>
    /// <param name="isExposed">Whether it cannot authenticate all its peers, although no option allows that.</param>
    public ClusterReport(Introduction own, Roster roster, AdmissionStep? step, bool hasCredentials, bool isExposed, bool isLongOutage)
    {
        (_own, _contacts) = (own, [.. roster.Contacts]);
        _all = [own, .. roster.PeersOf(own)];
        _voters = [.. own.Members.Where(member => member.IsVoter)];
        string subject = $"the embedded member '{own.Name}'";
        if (step is not null)
        {
            Problems = [new(ElectionProblem.NotAMember, $"{subject} {Describe(step)}")];
            return;
        }

        int spare = _voters.Count(voter => ReplicaOf(voter) is { Fault: null }) - ((_voters.Length / 2) + 1);
        if (_voters.Length > 0) Members = new([.. own.Members.Select(ToRow).OrderBy(row => row.Name, StringComparer.Ordinal)], spare);
        Problems = Found(
            (ElectionProblem.NoMajority, own.Fault is null || _voters is [] ? null : DescribeLostMajority(subject, roster, isLongOutage)),
            (ElectionProblem.OtherCluster, DescribeRival()),
            (ElectionProblem.Unauthenticated, !isExposed ? null : hasCredentials
                ? $"{subject} accepts anybody, until all members run with the Secret or a certificate"
                : $"{subject} cannot check who connects, so deploy a Secret or a CertificateFile, or set AllowUnauthenticated"));
        Warnings = Found(
            ("member_missing", own.Members.Where(member => ReplicaOf(member) is null && (member.IsVoter || IsListed(member))).ToArray()
                is [_, ..] missing ? $"no response from {Locate(missing.Select(member => (NameOf(member), member.Address)))}" : null),
            ("members_differ", DescribeDifference()),
            ("even_members", own.Peers.Count % 2 == 1 ? null : $"Peers has {own.Peers.Count} members: 3 can lose one of them, "
                + "5 can lose two; an even number can lose no more than the odd number below it"));
    }

    /// <summary>Null until this replica knows the members.</summary>
    public MemberList? Members { get; }

    public ElectionProblem[] Problems { get; }

    public ElectionProblem[] Warnings { get; } = [];

    /// <summary>The value of <see cref="EmbeddedOptions.RecoverFrom"/>. It names the end of the log, so any write makes it stale.</summary>
    public static string RecoveryKeyOf(Introduction member) => $"{member.Name}@{member.Cluster:x}-{member.Last.Index}";

    public static string Quote(IEnumerable<string> names) =>
        string.Join(", ", names.Order(StringComparer.Ordinal).Select(name => $"'{name}'"));

    private static string Typed(string url) => url[(url.IndexOf("//", StringComparison.Ordinal) + 2)..];

    private static ElectionProblem[] Found(params (string Kind, string? Message)[] findings) =>
        [.. findings.Where(one => one.Message is not null).Select(one => new ElectionProblem(one.Kind, OneLine.Of(one.Message!)))];

    private Introduction? ReplicaOf(KnownMember member) => Array.Find(_all, replica => replica.Id == member.Id);

    /// <summary>A learner publishes its name only when it runs.</summary>
    private string NameOf(KnownMember member) => ReplicaOf(member)?.Name
        ?? (member.Name != "" ? member.Name : _own.Peers.FirstOrDefault(peer => peer.Value == member.Address).Key ?? "unnamed");

    private bool IsListed(KnownMember member) => _own.Peers.ContainsKey(NameOf(member));

    private MemberRow ToRow(KnownMember member)
    {
        Introduction? replica = ReplicaOf(member);
        // Responses have different ages, so a former leader may still say that it leads.
        Introduction? leader = _all.Where(one => one.Leads).MaxBy(one => one.Last.Term);
        string role = member.Id == leader?.Id ? "leader" : member.IsVoter ? "voter" : "learner";
        string? fault = replica is null ? "does not respond" : replica.Fault is null ? null : OneLine.Of(replica.Fault);
        return new(NameOf(member), Typed(member.Address), IsListed(member) ? role : $"{role}, not in Peers", fault)
        {
            LagMilliseconds = fault is null ? (long)replica!.Lag.TotalMilliseconds : null,
        };
    }

    private string Describe(AdmissionStep step) => step switch
    {
        AwaitPeers { Names: [_, ..] names } =>
            $"waits for {Locate(names.Select(name => (name, _own.Peers[name])))}. It has no data, so it needs a member that has, or "
            + "all replicas in Peers for a new cluster. Start them together: in a StatefulSet, with podManagementPolicy Parallel",
        AwaitCluster { Member: var member } when member.Members.Any(known => known.Name == _own.Name) =>
            $"has an empty DataDirectory. It returns when a majority of the members runs, and the former '{_own.Name}' does not respond",
        AwaitCluster { Member.Name: var name } =>
            $"waits until the cluster of '{name}' adds it. Its leader must run this version, and reach {Typed(_own.Address)}",
        _ => "has met all replicas in Peers, and waits for the cluster to begin",
    };

    /// <summary>Names replicas, each with the reason why it does not count.</summary>
    private string Locate(IEnumerable<(string Name, string Address)> replicas) => OneLine.Of(string.Join(
        ", ",
        from replica in replicas.Order()
        let reason = Array.Find(_contacts, contact => contact.Address == replica.Address) switch
        {
            { Peer: { } peer } when peer.Name != replica.Name => $"'{peer.Name}' responds there",
            { Peer: { } peer } => _own.Cluster == 0 ? $"its Peers differ: {ListOf(peer)}" : "it runs, but is no member",
            var failed => failed?.Failure ?? "not tried yet",
        }
        select $"'{replica.Name}' at {Typed(replica.Address)} ({reason})"));

    private static string ListOf(Introduction replica) =>
        string.Join(", ", replica.Peers.Select(peer => $"{peer.Key}={Typed(peer.Value)}").Order(StringComparer.Ordinal));

    private string? DescribeLostMajority(string subject, Roster roster, bool isLongOutage)
    {
        Introduction[] survivors = [.. _all.Where(replica => replica.Cluster == _own.Cluster)];
        if (Admission.HasMajority(_voters, survivors)) return null;
        string lost = $"{subject} reaches no majority of the voters, which are {Quote(_voters.Select(NameOf))}";
        int emptied = _voters.Count(voter => _all.Any(replica => replica.Cluster == 0 && replica.Name == voter.Name));
        if (!_own.HasData() || !(isLongOutage || 2 * emptied >= _voters.Length) || Admission.MayHaveMajority(_own, roster)) return lost;
        Introduction best = survivors.OrderByDescending(one => one.Last).ThenBy(one => one.Name, StringComparer.Ordinal).First();
        return $"{lost}. Start them with their data, also if Peers no longer names them. Only if most disks are gone for good, "
            + $"set RecoverFrom to '{RecoveryKeyOf(best)}'";
    }

    private string? DescribeRival()
    {
        Introduction[] peers = [.. _contacts.Select(contact => contact.Peer).OfType<Introduction>().Where(peer => peer.HasData())];
        if (_own.HasData() && Array.Find(peers, peer => peer.Cluster != _own.Cluster) is { } foreign)
            return $"'{foreign.Name}' at {Typed(foreign.Address)} belongs to another cluster, so there can be two leaders. Correct Peers, "
                + "or stop one cluster, empty its directories, and set TokensAbove to the highest token of both";
        return Array.Find(peers, peer => _all.Any(other => other.Id == peer.Id && other.Address != peer.Address)) is { } copy
            ? $"a second '{copy.Name}' runs at {Typed(copy.Address)} with a copy of its directory; stop one of the two"
            : null;
    }

    private string? DescribeDifference()
    {
        if (Array.Find(_all, other => !other.HasListOf(_own)) is { } listing)
            return $"'{listing.Name}' has other Peers ({ListOf(listing)}), and the voters change when all running members have the same";
        if (Array.Find(_all, other => other.Settings != _own.Settings) is { } unlike)
            return $"'{unlike.Name}' has {unlike.Settings}, but '{_own.Name}' has {_own.Settings}";
        (string, string)[] absent =
            [.. _own.Peers.Where(peer => _own.Members.All(member => NameOf(member) != peer.Key)).Select(peer => (peer.Key, peer.Value))];
        return absent is [] || _voters is [] ? null : $"the cluster cannot follow Peers without {Locate(absent)}";
    }
}
