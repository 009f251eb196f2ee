using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Simulator.Deployments;

/// <summary>Follows all clusters of a deployment: which one commits, who leads, and who may vote.</summary>
internal sealed class ClusterChecker(Site site)
{
    private readonly Dictionary<ulong, History> _clusters = [];
    private readonly Dictionary<NodeId, string> _names = [];
    private History? _current;

    /// <summary>The running leader of the cluster that has committed last.</summary>
    public Replica? Leader => site.Replicas.FirstOrDefault(replica =>
        replica.Member is { Core.Role: Role.Leader } member
        && _clusters[member.Cluster] == _current && member.Core.Applied == _current.Applied);

    public string NameOf(NodeId id) =>
        site.Machines.FirstOrDefault(machine => machine.Replica?.Id == id)?.Name ?? _names.GetValueOrDefault(id, "?");

    public string Describe(Configuration configuration) => string.Join(
        ' ', configuration.Members.ToArray().Select(member => $"{NameOf(member.Id)}:{member.Id.Value >> 52:x}:{member.Suffrage}"));

    /// <summary>Whether the newest cluster that any disk has could not decide even if all deployed machines ran.</summary>
    /// <param name="without">A machine whose disk counts as lost.</param>
    public bool IsMajorityLost(Machine? without = null)
    {
        Machine[] left = [.. site.Machines.Where(machine => machine.List is not null && machine != without)];
        if (site.Machines.Where(machine => machine.Identity is not null).Select(machine => _clusters[machine.Identity!.Value.ClusterId])
            .MaxBy(cluster => cluster.Number) is not { } newest) return false;
        return newest.Pending.Select(change => change.Configuration).Append(newest.Committed).Any(configuration =>
            !ChangeChecker.HasMajority(configuration, id => left.Any(machine => (machine.Identity?.Member ?? machine.Replica?.Id) == id)));
    }

    public void Founded(Replica founder)
    {
        site.Count("founding", founder);
        Machine[] rivals = [.. site.Machines.Where(machine => machine != founder.Machine && machine.Identity is not null)];
        if (IsUndecidable(founder, rivals))
        {
            site.Count("excluded founding", string.Join("; ", rivals.AsEnumerable()));
            foreach (Machine rival in rivals) rival.LoseDisk();
            foreach (Machine rival in rivals) rival.Start();
            rivals = [];
        }

        if (_current is not null && !rivals.Any(rival => _clusters[rival.Identity!.Value.ClusterId] == _current))
        {
            site.Count("founding after a loss of all disks");
            site.Writes.KeepOnly(StoreRoot.Empty);
        }

        Begin(founder.Member!.Cluster, founder.Member.Core.Members.Configuration, founder.Member.Core.Applied);
    }

    public void Forced(ulong id, NodeId survivor, LogIndex first) => Begin(id, Configuration.OfVoters([survivor]), first);

    public void Joined(Replica replica)
    {
        site.Count("join", replica);
        _names[replica.Id] = replica.Machine.Name;
        if (!_clusters[replica.Member!.Cluster].Accepted.Contains(replica.Id)) site.Report("admission", $"{replica} was never accepted");
    }

    public void StartsOver(Replica replica, bool hasData)
    {
        History cluster = _clusters[replica.Member!.Cluster];
        bool isNeeded = cluster.Number == _clusters.Count - 1 && cluster.Committed.Contains(replica.Id);
        if (hasData && isNeeded) site.Report("lost-write", $"{replica} puts its data aside, although it is a member");
    }

    /// <summary>Call it after each batch of a member, before its outbox is emptied.</summary>
    public void Observe(Replica replica, MemberLoop member)
    {
        (History cluster, NodeCore core) = (_clusters[member.Cluster], member.Core);
        if (core.Applied > cluster.Applied) Committed(replica, cluster, core);
        foreach ((NodeId _, PeerFrame frame) in core.Outbox.Frames)
        {
            bool votes = frame is RaftFrame { Message: VoteRequest or VoteResponse { Granted: true } };
            if (votes && !cluster.Voters.Contains(core.Id)) site.Report("admission", $"{replica} votes, and was never a voter");
        }

        if (core.Role == Role.Leader && cluster.Leaders.TryAdd(core.Term, core.Id)) site.Count("election", replica);
        // A leader may begin a change and step down in one batch.
        bool hasLed = cluster.Leaders.GetValueOrDefault(core.Term) == core.Id;
        if (core.Role == Role.Leader && !hasLed) site.Report("one-leader-per-term", $"{replica} is the second leader of its term");
        if (!hasLed) return;
        foreach (Write write in core.Outbox.Writes)
        {
            foreach (Entry entry in write.Entries)
                if (entry.Kind == EntryKind.Configuration) Appended(replica, cluster, entry);
        }
    }

    private void Begin(ulong id, Configuration members, LogIndex first)
    {
        History cluster = new(_clusters.Count) { Applied = first, Committed = members };
        if (!_clusters.TryAdd(id, cluster)) site.Report("one-cluster", $"cluster {id:x} is founded twice");
        foreach (ClusterMember member in cluster.Committed.Members)
        {
            _names[member.Id] = NameOf(member.Id);
            cluster.Accepted.Add(member.Id);
            cluster.Voters.Add(member.Id);
        }
    }

    private void Committed(Replica replica, History cluster, NodeCore core)
    {
        if (cluster.Number < _current?.Number) site.Report("one-cluster", $"{replica} commits after a later cluster has");
        _current = cluster;
        cluster.Applied = core.Applied;
        cluster.Committed = core.Members.Configuration;
        cluster.Pending.RemoveAll(change => change.Index <= core.Applied);
        foreach (ClusterMember member in cluster.Committed.Members) cluster.Accepted.Add(member.Id);
    }

    private void Appended(Replica leader, History cluster, Entry entry)
    {
        Configuration next = ConfigurationCodec.TryRead(entry.Data)!;
        cluster.Pending.Add((entry.Index, next));
        foreach (ClusterMember member in next.Members)
        {
            _names[member.Id] = NameOf(member.Id);
            if (!member.IsLearner) cluster.Voters.Add(member.Id);
        }

        site.Changes.Check(leader, leader.Member!.Core.Members.Configuration, next);
    }

    /// <summary>
    /// One situation is undecidable: all replicas of a list are empty, while their founder is cut off from the members outside
    /// that list. An example is a replica that lists only itself. Those members are down, cannot reach it, or do not know its
    /// address, so it sees exactly a first start. This is excluded by destroying their disks, which makes it a loss of all disks.
    /// </summary>
    private bool IsUndecidable(Replica founder, Machine[] rivals)
    {
        Machine[] outside = [.. rivals.Where(rival => !founder.List.ContainsKey(rival.Name))];
        bool wasListEmpty = rivals.Except(outside).All(listed => listed.HasLogSince >= founder.StartedAt);
        TimeSpan listened = site.Now - founder.StartedAt;
        return outside.Length > 0 && wasListEmpty && !outside.Any(CouldCall);

        bool CouldCall(Machine machine) =>
            machine.Replica is { } caller && machine.HasLogSince <= founder.StartedAt && site.HaveContact(caller, founder, listened)
            && caller.HasPolled(founder.Address, listened);
    }

    /// <param name="number">Later clusters have higher ones.</param>
    private sealed class History(int number)
    {
        public int Number => number;

        public required LogIndex Applied { get; set; }

        public required Configuration Committed { get; set; }

        /// <summary>Configurations that are in effect on some members, and may yet be committed.</summary>
        public List<(LogIndex Index, Configuration Configuration)> Pending { get; } = [];

        public HashSet<NodeId> Accepted { get; } = [];

        public HashSet<NodeId> Voters { get; } = [];

        public Dictionary<Term, NodeId> Leaders { get; } = [];
    }
}
