using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Server.Watches;

namespace Tenure.Server.Metrics;

/// <summary>The metrics of what clients do with keys, leases and watches.</summary>
internal sealed class OperationMetrics(ClusterNode node, WatchCounts watches)
{
    public void Write(MetricsText text)
    {
        WriteKeys(text, node.Operations);
        WriteLeases(text, node.Operations);
        WriteWatches(text);
    }

    private static void WriteKeys(MetricsText text, OperationCounts counts)
    {
        text.Counter("etcd_mvcc_put_total", "How many puts this member has applied.", counts.Puts);
        text.Gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "The length of their keys and values.", counts.PutBytes);
        text.Counter("etcd_mvcc_delete_total", "How many deletions this member has applied.", counts.Deletes);
        text.Counter("etcd_mvcc_range_total", "How many reads and comparisons this member has executed.", counts.Ranges);
        text.Counter("etcd_debugging_mvcc_range_total", "The same, under its older name.", counts.Ranges);
        text.Counter("etcd_mvcc_txn_total", "How often this member has executed several operations together.", counts.Transactions);
    }

    private static void WriteLeases(MetricsText text, OperationCounts counts)
    {
        text.Counter("etcd_debugging_lease_granted_total", "How many leases were granted.", counts.Grants.Count);
        text.Histogram("etcd_debugging_lease_ttl_total", "Their times to live, in seconds.", counts.Grants);
        text.Counter("etcd_debugging_lease_revoked_total", "How many leases were revoked or have expired.", counts.Revocations);
        text.Counter("etcd_debugging_lease_renewed_total", "How many renewals this member has confirmed as the leader.", counts.Renewals);
        text.Counter("etcd_debugging_server_lease_expired_total", "How many leases have expired while this member led.", counts.Expiries);
    }

    private void WriteWatches(MetricsText text)
    {
        text.Gauge("etcd_debugging_mvcc_watch_stream_total", "How many Watch calls are open at this member.", watches.Streams);
        text.Gauge("etcd_debugging_mvcc_watcher_total", "How many watches this member serves.", node.Watchers.Count);
        text.Gauge("etcd_debugging_mvcc_slow_watcher_total", "How many of them are far behind the store.", node.Watchers.CountSlow());
        text.Counter("etcd_debugging_mvcc_events_total", "How many events this member has sent in Watch calls.", watches.Events);
    }
}
