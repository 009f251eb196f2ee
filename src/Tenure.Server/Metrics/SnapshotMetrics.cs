using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Raft;

namespace Tenure.Server.Metrics;

/// <summary>The metrics of the snapshots that this member saves, sends and receives.</summary>
internal sealed class SnapshotMetrics(ClusterNode node)
{
    public void Write(MetricsText text)
    {
        SnapshotFileCounts files = node.SnapshotFiles;
        text.Histogram("etcd_debugging_snap_save_total_duration_seconds", "How long this member took to save a snapshot.", files.Saves);
        text.Histogram("etcd_snap_fsync_duration_seconds", "How long the disk took to sync it.", files.SyncsOfSaved);
        text.Histogram("etcd_snap_db_save_total_duration_seconds", "How long it took to store a received snapshot.", files.Receipts);
        text.Histogram("etcd_snap_db_fsync_duration_seconds", "How long the disk took to sync that.", files.SyncsOfReceived);
        text.Gauge(
            "etcd_server_snapshot_apply_in_progress_total",
            "Whether this member is loading a received snapshot.",
            files.IsLoading ? 1 : 0);

        Direction sent = new(text, "To", node.SentSnapshots);
        sent.Write("etcd_network_snapshot_send_success", "counter", "How many snapshots a member has got.", each => each.Durations.Count);
        sent.Write("etcd_network_snapshot_send_failures", "counter", "How many were given up.", each => each.Failures);
        sent.Write("etcd_network_snapshot_send_inflights_total", "gauge", "Whether one is under way.", each => each.IsUnderWay ? 1 : 0);
        sent.WriteDurations("etcd_network_snapshot_send_total_duration_seconds");

        Direction received = new(text, "From", files.Received);
        received.Write("etcd_network_snapshot_receive_success", "counter", "How many snapshots have come.", each => each.Durations.Count);
        received.Write("etcd_network_snapshot_receive_failures", "counter", "How many were damaged or replaced.", each => each.Failures);
        received.WriteDurations("etcd_network_snapshot_receive_total_duration_seconds");
    }

    private sealed class Direction(MetricsText text, string label, Transfers transfers)
    {
        public void Write(string name, string type, string help, Func<TransferCounts, long> value)
        {
            text.Family(name, type, help);
            foreach ((NodeId member, TransferCounts counts) in transfers.All) text.Sample(name, $"{label}=\"{member}\"", value(counts));
        }

        public void WriteDurations(string name)
        {
            text.Family(name, "histogram", "How long each complete transfer of a snapshot took.");
            foreach ((NodeId member, TransferCounts counts) in transfers.All) text.Samples(name, $"{label}=\"{member}\"", counts.Durations);
        }
    }
}
