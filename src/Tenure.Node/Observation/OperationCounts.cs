using Tenure.Node.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Observation;

/// <summary>
/// Counts what a member does with keys and leases, by the rules of etcd's metrics. Every member counts the writes, and only
/// the one that responds counts a read. Only the loop may call <see cref="Applied"/> and <see cref="Renewed"/>.
/// </summary>
internal sealed class OperationCounts
{
    private long _ranges;
    private long _transactions;

    public long Puts { get; private set; }

    /// <summary>The length of the keys and values in the puts.</summary>
    public long PutBytes { get; private set; }

    /// <summary>A deletion counts once, however many keys it finds. The end of a lease counts once for each key.</summary>
    public long Deletes { get; private set; }

    /// <summary>The reads. A comparison is one too, and so is a write that needs the previous version.</summary>
    public long Ranges => Volatile.Read(ref _ranges);

    /// <summary>How often several operations ran together. etcd does not count the Txn requests.</summary>
    public long Transactions => Volatile.Read(ref _transactions);

    /// <summary>The time to live of each granted lease.</summary>
    public Histogram Grants { get; } = new(Histogram.Doubling(1, 24));

    /// <summary>The leases that have ended, for any reason.</summary>
    public long Revocations { get; private set; }

    /// <summary>The leases that this member has ended as the leader, because their time was over.</summary>
    public long Expiries { get; private set; }

    /// <summary>The renewals that this member has confirmed as the leader.</summary>
    public long Renewals { get; private set; }

    /// <summary>Called on the loop after each compaction.</summary>
    public Action? Compacted { private get; set; }

    public void Renewed() => Renewals++;

    /// <summary>This member has served a range.</summary>
    public void Read() => Interlocked.Increment(ref _ranges);

    /// <summary>This member has served a transaction that only reads, which does not go through the log.</summary>
    public void Read(TransactionCommand transaction, TransactionResult result)
    {
        Tally tally = new(responds: true);
        tally.Add(transaction, result);
        AddGroup(tally.Checks + tally.Reads, writes: 0);
    }

    public void Applied(in AppliedCommand applied, NodeId self)
    {
        bool isOwn = applied.Origin == self;
        switch (applied)
        {
            case { Command: Operation operation, Result: { } result and not CommandFailure }:
                Add(operation, result, isOwn);
                break;
            case { Result: LeaseGrantResult granted }:
                Grants.Add(TimeSpan.FromSeconds(granted.TtlSeconds));
                break;
            case { Result: LeaseRevokeResult revoked }:
                Revocations++;
                if (isOwn && applied.Number == Envelope.NoResponse) Expiries++;
                Deletes += revoked.Deleted;
                AddGroup(reads: 0, revoked.Deleted);
                break;
            case { Result: CompactResult }:
                Compacted?.Invoke();
                break;
        }
    }

    private void Add(Operation operation, CommandResult result, bool responds)
    {
        Tally tally = new(responds);
        tally.Add(operation, result);
        Puts += tally.Puts;
        PutBytes += tally.PutBytes;
        Deletes += tally.Deletes;

        // etcd checks a transaction in one group of operations, and executes it in another.
        if (operation is TransactionCommand) AddGroup(tally.Checks, writes: 0);
        AddGroup(tally.Reads, tally.Puts + tally.Deletes);
    }

    private void AddGroup(long reads, long writes)
    {
        if (reads > 0) Interlocked.Add(ref _ranges, reads);
        if (reads + writes > 1) Interlocked.Increment(ref _transactions);
    }

    /// <summary>The operations of one command, in the branches that have run.</summary>
    private struct Tally(bool responds)
    {
        /// <summary>The reads that come before a transaction's first write.</summary>
        public int Checks { get; private set; }

        public int Reads { get; private set; }

        public int Puts { get; private set; }

        public long PutBytes { get; private set; }

        public int Deletes { get; private set; }

        public void Add(Operation operation, CommandResult result)
        {
            switch (operation, result)
            {
                case (PutCommand put, _):
                    bool keeps = put.IgnoreValue || put.IgnoreLease;
                    Puts++;
                    PutBytes += put.Key.Length + put.Value.Length;
                    if (keeps) Checks++;
                    if (keeps || put.PrevKv) Reads++;
                    break;
                case (DeleteRangeCommand delete, _):
                    Deletes++;
                    if (delete.PrevKv) Reads++;
                    break;
                case (RangeQuery, _) when responds:
                    Reads++;
                    break;
                case (TransactionCommand transaction, TransactionResult executed):
                    Checks += transaction.Comparisons.Count;
                    IReadOnlyList<Operation> branch = executed.Succeeded ? transaction.Success : transaction.Failure;
                    for (int i = 0; i < branch.Count; i++) Add(branch[i], executed.Results[i]);
                    break;
            }
        }
    }
}
