using System.Text;
using Tenure.Raft;
using Tenure.Raft.ClusterLeader;
using Tenure.Store;

namespace Tenure.Embedded;

/// <summary>
/// Keeps one leader and rising tokens while a deployment changes <see cref="EmbeddedOptions.Elections"/> (ADR 109). A
/// candidate of either kind first writes its key, and then reads the other kind's. So of two that win together, at least one
/// sees the other. Candidates on the store have precedence, and each kind lifts its tokens above the other's counter.
/// </summary>
internal static class KindSwitch
{
    /// <summary>Revisions rise faster than terms. With this margin, few leaderships need a lift.</summary>
    private const long Margin = 10_000;

    /// <summary>Whether the election has a candidate on the store. The cluster's leader then begins no leadership.</summary>
    public static bool HasStoreCandidate(string election, StoreRoot root) =>
        KeysOf(election, root).Any(key => key.Lease != LeaseId.None);

    /// <summary>Whether a candidate on the store must wait for this record of the other kind.</summary>
    /// <param name="confirmed">A term in which the cluster has had a leader. Leaderships of earlier terms are over.</param>
    /// <param name="mayNotYield">Whether its member runs an earlier version, which knows nothing of these rules.</param>
    public static bool Blocks(CandidateRecord record, string election, Term confirmed, bool mayNotYield) =>
        record.Election == election && (mayNotYield || (record.Leads > Term.Zero && record.Leads >= confirmed));

    /// <summary>Returns null if the token of this term is above all that the election can have had on the store.</summary>
    public static Command? LiftFor(Term term, string election, StoreRoot root)
    {
        long highest = root.Revision.Value + (KeysOf(election, root).Max(key => TokenOffset.Parse(NameOf(election, key))) ?? 0);
        return TermOffsets.TokenOf(term, root) > highest ? null : TermOffsets.ToReplace(term, highest + Margin, root);
    }

    private static IEnumerable<KeyValue> KeysOf(string election, StoreRoot root) =>
        ((RangeResult)root.Range(new RangeQuery(KeyRange.Prefix(Bytes.Utf8($"{election}/"))))).KeyValues
            .Where(key => !NameOf(election, key).Contains('/', StringComparison.Ordinal));

    private static string NameOf(string election, KeyValue key) =>
        Encoding.UTF8.GetString(key.Key.Span)[(election.Length + 1)..];
}
