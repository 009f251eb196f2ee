using System.Buffers;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Members;

/// <summary>
/// The members of the cluster, as far as this member has applied them. The protocol's configuration contains the
/// members and their peer URLs. Each member publishes its name and its client URLs through the log. Removed members are
/// remembered, so that they can be notified. A table never changes, and every thread may read it. Each change creates a new
/// one.
/// </summary>
internal sealed class MemberTable
{
    /// <summary>Counts as removed in a cluster that began with the data of another one. Every version replicates it.</summary>
    public static readonly NodeId RecoveredMark = new(ulong.MaxValue);

    private readonly IReadOnlyDictionary<NodeId, MemberAttributes> _attributes;

    private MemberTable(Configuration configuration, IReadOnlyDictionary<NodeId, MemberAttributes> attributes, IReadOnlySet<NodeId> removed)
    {
        (Configuration, _attributes, Removed) = (configuration, attributes, removed);
        Members = [.. Listed()];
    }

    public Configuration Configuration { get; }

    /// <summary>The members in the order of their ids.</summary>
    public IReadOnlyList<Member> Members { get; }

    /// <summary>The former members. An id is never used again.</summary>
    public IReadOnlySet<NodeId> Removed { get; }

    /// <summary>Whether the cluster began with a restore or with <c>--force-new-cluster</c>.</summary>
    public bool IsRecovered => Removed.Contains(RecoveredMark);

    /// <summary>Whether this cluster has taken the place of another one, by <c>--force-new-cluster</c>.</summary>
    public bool Replaces(ulong cluster) => Removed.Contains(new NodeId(cluster));

    /// <summary>
    /// Creates the table of a new cluster. All members are voters, with the names from the flags until they publish
    /// their own.
    /// </summary>
    /// <param name="removed">Ids that were never given, but belong to the cluster's identity.</param>
    public static MemberTable OfFirst(IReadOnlyList<Member> members, params IEnumerable<NodeId> removed) => new(
        new Configuration(members.Select(member => new ClusterMember(member.Id, Suffrage.Voter, MemberContext.Write(member.PeerUrls)))),
        members.ToDictionary(member => member.Id, member => new MemberAttributes(member.Name, member.ClientUrls)),
        removed.ToHashSet());

    /// <summary>Returns null if the bytes are not in the format of <see cref="ToBytes"/>.</summary>
    public static MemberTable? TryRead(ReadOnlyMemory<byte> bytes)
    {
        var from = new ByteReader(bytes);
        Configuration? configuration = ConfigurationCodec.TryRead(from.Bytes());
        var attributes = new Dictionary<NodeId, MemberAttributes>();
        for (int left = from.Count(MemberAttributes.MinSize); left > 0; left--)
            if (MemberAttributes.TryRead(ref from, out NodeId id) is { } read) attributes[id] = read;
        var removed = new HashSet<NodeId>();
        for (int left = from.Count(minItemSize: 8); left > 0; left--) removed.Add(new NodeId(from.UInt64()));
        return from.Complete && configuration is not null ? new MemberTable(configuration, attributes, removed) : null;
    }

    public byte[] ToBytes()
    {
        var into = new ArrayBufferWriter<byte>(512);
        into.Bytes(ConfigurationCodec.Write(Configuration));
        into.Int32(_attributes.Count);
        foreach ((NodeId id, MemberAttributes attributes) in _attributes.OrderBy(pair => pair.Key)) attributes.Write(into, id);
        into.Int32(Removed.Count);
        foreach (NodeId id in Removed.Order()) into.UInt64(id.Value);
        return into.WrittenSpan.ToArray();
    }

    /// <summary>Returns the table after a new configuration was committed.</summary>
    public MemberTable With(Configuration configuration)
    {
        NodeId[] gone = [.. Configuration.Members.ToArray().Select(member => member.Id).Where(id => !configuration.Contains(id))];
        return new MemberTable(
            configuration,
            _attributes.Where(pair => configuration.Contains(pair.Key)).ToDictionary(),
            gone.Length == 0 ? Removed : Removed.Concat(gone).ToHashSet());
    }

    /// <summary>
    /// Returns the table after a member has published its name and client URLs. It may have been removed in the
    /// meantime. The first configuration of a cluster is not in its log, so a member that joins has none while it
    /// applies what the first members have published. It keeps all of that until it has one.
    /// </summary>
    public MemberTable With(NodeId member, MemberAttributes attributes) =>
        Configuration.Contains(member) || Configuration.Members.Length == 0
            ? new MemberTable(Configuration, new Dictionary<NodeId, MemberAttributes>(_attributes) { [member] = attributes }, Removed)
            : this;

    /// <summary>
    /// The members for the list. A member that is being removed is missing, because nothing can stop the removal. A
    /// member that becomes a voter when it has caught up is listed as a voter.
    /// </summary>
    private IEnumerable<Member> Listed() =>
        from member in Configuration.Members.ToArray()
        where member.Suffrage != Suffrage.Outgoing
        let attributes = _attributes.GetValueOrDefault(member.Id, MemberAttributes.None)
        select new Member(
            member.Id,
            attributes.Name,
            MemberContext.Read(member.Context),
            attributes.ClientUrls,
            member.Suffrage == Suffrage.Learner);
}
