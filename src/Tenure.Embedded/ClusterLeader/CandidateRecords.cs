using System.Globalization;
using System.Text;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Raft.ClusterLeader;
using Tenure.Store;

namespace Tenure.Embedded;

/// <summary>
/// The records of the members' candidates in the cluster's store. Each member has its own key, and only that member
/// writes the key.
/// </summary>
internal static class CandidateRecords
{
    private const string Prefix = "candidates/";

    public static KeyRange All { get; } = KeyRange.Prefix(ToBytes(Prefix));

    public static CandidateRecord? Of(NodeId member, StoreRoot root) => root.Find(KeyOf(member)) is { } found ? Parse(found.Value) : null;

    /// <summary>The records of all members that have a candidate, from the oldest.</summary>
    public static IEnumerable<(NodeId Member, CandidateRecord Record)> In(StoreRoot root, IClusterNode node) =>
        from member in node.Members
        let stored = root.Find(KeyOf(member.Id))
        let record = stored is null ? null : Parse(stored.Value)
        where record is not null
        orderby stored.ModRevision.Value
        select (member.Id, record);

    /// <summary>Returns the leader of the election, as far as this member and the given root know.</summary>
    public static LeaderInfo? LeaderIn(StoreRoot root, IClusterNode node)
    {
        CandidateRecord? newest = In(root, node).Select(entry => entry.Record).MaxBy(record => record.Leads);
        // If this member knows that the term is over, the term has no leader.
        return newest is not null && newest.Leads > Term.Zero && newest.Leads >= node.Status.Term
            ? new LeaderInfo(newest.Candidate, TermOffsets.TokenOf(newest.Leads, root))
            : null;
    }

    /// <summary>Returns the command that writes a member's record, or deletes the record if it is null.</summary>
    public static Command ToWrite(NodeId member, CandidateRecord? record) => record is null
        ? new DeleteRangeCommand(KeyRange.Single(KeyOf(member)))
        : new PutCommand(KeyOf(member), ToBytes($"{record.Leads}\n{record.Election}\n{record.Candidate}"));

    private static Bytes KeyOf(NodeId member) => ToBytes(Prefix + member);

    private static Bytes ToBytes(string text) => new(Encoding.UTF8.GetBytes(text));

    /// <summary>Names never contain line feeds.</summary>
    private static CandidateRecord? Parse(Bytes value) =>
        Encoding.UTF8.GetString(value.Span).Split('\n') is [var term, var election, var candidate]
        && ulong.TryParse(term, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
            ? new CandidateRecord(election, candidate, new Term(number))
            : null;
}
