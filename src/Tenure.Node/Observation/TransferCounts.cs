using System.Collections.Concurrent;
using Tenure.Raft;

namespace Tenure.Node.Observation;

/// <summary>Counts the snapshots that went to, or came from, one other member. One thread counts, and any thread may read.</summary>
internal sealed class TransferCounts
{
    /// <summary>How long each complete transfer took.</summary>
    public Histogram Durations { get; } = new(Histogram.Doubling(0.1, 10));

    public long Failures { get; private set; }

    public bool IsUnderWay { get; private set; }

    public void Began() => IsUnderWay = true;

    public void Completed(TimeSpan duration)
    {
        IsUnderWay = false;
        Durations.Add(duration);
    }

    /// <summary>The transfer is over. It has failed unless it was completed before.</summary>
    public void Ended()
    {
        if (IsUnderWay) Failures++;
        IsUnderWay = false;
    }
}

/// <summary>The transfers in one direction. A member appears with its first one.</summary>
internal sealed class Transfers
{
    private readonly ConcurrentDictionary<NodeId, TransferCounts> _members = [];

    public IEnumerable<KeyValuePair<NodeId, TransferCounts>> All => _members;

    public TransferCounts With(NodeId member) => _members.GetOrAdd(member, _ => new());
}
