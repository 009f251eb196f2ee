using Tenure.Dashboard;
using Tenure.Node;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>
/// The writes that the cluster refused because their writer no longer led. Such a write is a transaction that compares
/// the create revision of a candidate's key, which is the fencing token. Every member applies every transaction, so each
/// one knows all of them.
/// </summary>
internal sealed class RefusedWrites(ClusterNode node, TimeProvider time)
{
    public RefusedWriteList List { get; } = new();

    /// <summary>Inspects a transaction whose comparisons failed. The node's loop calls this, so it must be quick.</summary>
    public void Inspect(TransactionCommand refused)
    {
        foreach (Comparison comparison in refused.Comparisons)
        {
            if (comparison is not { Target: ComparisonTarget.CreateRevision, Operator: ComparisonOperator.Equal, Number: > 0 }) continue;
            Bytes leader = comparison.Range.Start;
            // With the same create revision, the writer still leads, and something else has refused the transaction.
            if (!comparison.Range.IsSingleKey || FirstWritten(refused, leader) is not { } written) continue;
            if (node.Root.Find(leader)?.CreateRevision.Value == comparison.Number) continue;
            if (ElectionNames.ElectionOf(leader) is not { } election) continue;
            List.Add(election, holder: null, comparison.Number, ElectionNames.TextOf(written.Span), time.GetUtcNow());
            return;
        }
    }

    /// <summary>
    /// The first key that the transaction would have changed; null if it only reads, or only changes the candidate's own
    /// key, as a candidate does that resigns.
    /// </summary>
    private static Bytes? FirstWritten(TransactionCommand transaction, Bytes leader)
    {
        foreach (Operation operation in transaction.Success)
        {
            Bytes? key = operation switch
            {
                PutCommand put => put.Key,
                DeleteRangeCommand delete => delete.Range.Start,
                _ => null,
            };
            if (key is { } written && written != leader) return written;
        }

        return null;
    }
}
