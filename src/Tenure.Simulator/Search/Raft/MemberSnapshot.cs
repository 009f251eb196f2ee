using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Simulator.Search.Raft;

/// <summary>
/// The state of one member between two events: the real node, its disk, what waits for the disk, and what an observer
/// must remember of its history. It never changes once it is in the <see cref="MemberTable"/>.
/// </summary>
internal sealed class MemberSnapshot
{
    private MemberSnapshot(RaftNode node, HardState saved, IReadOnlyList<Entry> durableLog)
    {
        (Node, Saved) = (node, saved);
        DurableLog = [.. durableLog];
        Log = [.. durableLog];
    }

    private MemberSnapshot(MemberSnapshot other)
    {
        (Node, Saved, Durable) = (other.Node.Copy(), other.Saved, other.Durable);
        (DurableLog, Log, Writing, Held) = ([.. other.DurableLog], [.. other.Log], [.. other.Writing], [.. other.Held]);
        (Committed, TermsLed, Heartbeats, Broken) = ([.. other.Committed], other.TermsLed, other.Heartbeats, other.Broken);
    }

    /// <summary>The number of the member, from 0 to 2.</summary>
    public int Place => (int)Node.Id.Value - 1;

    public RaftNode Node { get; set; }

    /// <summary>The hard state on the disk.</summary>
    public HardState Saved { get; set; }

    public List<Entry> DurableLog { get; }

    /// <summary>The log as the node sees it, including entries that are not durable yet.</summary>
    public List<Entry> Log { get; }

    /// <summary>Unfinished writes, oldest first.</summary>
    public List<Write> Writing { get; } = [];

    /// <summary>The numbers of messages that wait for a write.</summary>
    public List<(WriteId After, int Message)> Held { get; } = [];

    /// <summary>The first configuration of the cluster.</summary>
    public static LogBase First { get; } = LogBase.Bootstrap([new NodeId(1), new NodeId(2), new NodeId(3)]);

    /// <summary>The last durable write.</summary>
    public WriteId Durable { get; set; }

    /// <summary>All entries that the member has ever returned as committed, with the lowest term in which it did so.</summary>
    public List<(Entry Entry, Term Term)> Committed { get; } = [];

    /// <summary>All terms in which the member has ever led, with one bit for each.</summary>
    public uint TermsLed { get; set; }

    /// <summary>How many heartbeat rounds the member has started in its present term as the leader.</summary>
    public int Heartbeats { get; set; }

    /// <summary>The checker and the text, if the member itself has broken a property.</summary>
    public (string Checker, string Text)? Broken { get; set; }

    public static MemberSnapshot Start(RaftOptions options, HardState saved, IReadOnlyList<Entry> log) =>
        new(new RaftNode(options, saved, First, log, seed: 0, MonotonicTime.Zero), saved, log);

    public MemberSnapshot Copy() => new(this);

    /// <summary>Whether the other member is the same except for the names, as far as this is visible from outside.</summary>
    public bool IsLike(MemberSnapshot other) =>
        Node.Role == other.Node.Role
        && Node.Term == other.Node.Term
        && Node.CommitIndex == other.Node.CommitIndex
        && (Writing.Count, Held.Count, TermsLed, Heartbeats) == (other.Writing.Count, other.Held.Count, other.TermsLed, other.Heartbeats)
        && AreSame(Log, other.Log)
        && AreSame(DurableLog, other.DurableLog);

    /// <summary>
    /// Returns a digest of 128 bits from two different calculations, so that two different states never count as the
    /// same. Writes are counted from the last durable one, because their absolute number has no effect.
    /// </summary>
    public UInt128 Digest() => new(Digest(salt: 1), Digest(salt: 2));

    private ulong Digest(ulong salt)
    {
        var hash = StateHash.WithoutTimes();
        hash.Add(salt);
        hash.Add(Node.Id.Value);
        Node.Describe(ref hash);
        Saved.Describe(ref hash);
        Describe(DurableLog, ref hash);
        hash.Add((ulong)Writing.Count);
        foreach (Write write in Writing) Describe(write, ref hash);
        hash.Add((ulong)Held.Count);
        foreach ((WriteId after, int message) in Held.Order())
        {
            hash.Add(after.Value - Durable.Value);
            hash.Add((ulong)message);
        }

        hash.Add((ulong)Committed.Count);
        foreach ((Entry entry, Term term) in Committed)
        {
            entry.Describe(ref hash);
            hash.Add(term.Value);
        }

        hash.Add(TermsLed);
        hash.Add((ulong)Heartbeats);
        hash.Add(Broken is not null);
        return hash.Value;
    }

    private static bool AreSame(List<Entry> left, List<Entry> right) =>
        left.Count == right.Count && left.Zip(right).All(pair => pair.First.IsSameAs(pair.Second));

    private static void Describe(List<Entry> log, ref StateHash hash)
    {
        hash.Add((ulong)log.Count);
        foreach (Entry entry in log) entry.Describe(ref hash);
    }

    private static void Describe(Write write, ref StateHash hash)
    {
        write.State.Describe(ref hash);
        hash.Add(write.TruncateFrom is { } first ? first.Value : 0);
        hash.Add((ulong)write.Entries.Length);
        foreach (Entry entry in write.Entries) entry.Describe(ref hash);
    }
}
