using Tenure.Node.Integrity;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// What the driver must do after a batch of events: write to the log, in order, send frames, and work on snapshots.
/// Messages that must wait for a write stay here until it is durable.
/// </summary>
internal sealed class Outbox
{
    /// <summary>
    /// While a term cannot become durable, even the responses to heartbeats wait. Beyond this number they are dropped, which
    /// the protocol tolerates.
    /// </summary>
    private const int MaxWaiting = 4096;

    private readonly List<Send> _waiting = [];
    private WriteId _durable;

    public List<Write> Writes { get; } = [];

    public List<(NodeId To, PeerFrame Frame)> Frames { get; } = [];

    /// <summary>Work on snapshots, to be done one after another outside the loop. The results go back to the core.</summary>
    public List<SnapshotTask> SnapshotTasks { get; } = [];

    /// <summary>An entry to execute outside the loop, or null. Its result goes back to the core.</summary>
    public LongEntry? LongEntry { get; set; }

    /// <summary>The members to connect to, if they have changed. Frames to other members are dropped.</summary>
    public IReadOnlyList<ClusterMember>? Peers { get; set; }

    /// <summary>The end of a snapshot from another member that has replaced the applied state; null if there was none.</summary>
    public LogPosition? Restored { get; set; }

    /// <summary>
    /// The first entry that the log on the disk must keep, because a durable snapshot contains all earlier ones. Null
    /// if this has not changed.
    /// </summary>
    public LogIndex? FirstNeeded { get; set; }

    /// <summary>The applied transactions whose comparisons failed. Nobody needs them but observers.</summary>
    public List<TransactionCommand> RefusedTransactions { get; } = [];

    public List<IntegrityEffect> Integrity { get; } = [];

    public List<CoreIncident> Incidents { get; } = [];

    /// <summary>The counts for metrics. They are never cleared, and every thread may read them.</summary>
    public OperationCounts Operations { get; } = new();

    /// <inheritdoc cref="Operations"/>
    public Transfers SentSnapshots { get; } = new();

    public void Send(NodeId to, PeerFrame frame) => Frames.Add((to, frame));

    public void Send(in Send send)
    {
        if (send.After <= _durable) Send(send.Message.To, new RaftFrame(send.Message));
        else if (_waiting.Count < MaxWaiting) _waiting.Add(send);
    }

    /// <summary>All writes up to this one are durable, so the messages that waited for them may be sent.</summary>
    public void Durable(WriteId through)
    {
        _durable = through;
        int kept = 0;
        for (int i = 0; i < _waiting.Count; i++)
        {
            if (_waiting[i].After <= through) Send(_waiting[i].Message.To, new RaftFrame(_waiting[i].Message));
            else _waiting[kept++] = _waiting[i];
        }

        _waiting.RemoveRange(kept, _waiting.Count - kept);
    }

    /// <summary>Empties the outbox after the driver has done everything.</summary>
    public void Clear()
    {
        Writes.Clear();
        Frames.Clear();
        SnapshotTasks.Clear();
        RefusedTransactions.Clear();
        Integrity.Clear();
        Incidents.Clear();
        LongEntry = null;
        Peers = null;
        Restored = null;
        FirstNeeded = null;
    }
}
