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
    /// <summary>How many former leaders are kept. A new one replaces the one whose last write is the longest ago.</summary>
    private const int Capacity = 100;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, RefusedWriter> _writers = [];

    /// <summary>How many writes were refused.</summary>
    public long Count { get; private set; }

    /// <summary>The former leaders that tried to write, the last one first.</summary>
    public RefusedWriter[] All()
    {
        lock (_gate) return [.. _writers.Values.OrderByDescending(writer => writer.Last)];
    }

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
            Note(election, comparison.Number, written);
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

    private void Note(string election, long token, Bytes key)
    {
        DateTimeOffset now = time.GetUtcNow();
        lock (_gate)
        {
            Count++;
            if (_writers.TryGetValue(token, out RefusedWriter? known))
            {
                _writers[token] = known with { Last = now, Writes = known.Writes + 1 };
                return;
            }

            if (_writers.Count == Capacity) _writers.Remove(_writers.MinBy(writer => writer.Value.Last).Key);
            _writers[token] = new RefusedWriter(election, token, ElectionNames.TextOf(key.Span), now, now, 1);
        }
    }
}

/// <summary>A former leader whose writes were refused.</summary>
/// <param name="Key">The key that its first refused write would have changed.</param>
internal sealed record RefusedWriter(string Election, long Token, string Key, DateTimeOffset First, DateTimeOffset Last, long Writes);
