using System.Text.Json;
using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Raft;
using Tenure.Server.Maintenance;
using Tenure.Store;

namespace Tenure.Server.Metrics;

/// <summary>The metrics of the member: its role, its log and its store. They have etcd's names where they have etcd's meaning.</summary>
internal sealed class NodeMetrics(ClusterNode node, SpaceQuota quota, bool compacts)
{
    public void Write(MetricsText text)
    {
        WriteRole(text);
        WriteProposals(text);
        WriteStore(text);
        WriteIncidents(text);
        WriteCondition(text);
    }

    private void WriteRole(MetricsText text)
    {
        NodeStatus status = node.Status;
        bool isLearner = node.Members.Any(member => member.Id == status.Member && member.IsLearner);
        text.Gauge("etcd_server_has_leader", "Whether this member knows of a leader.", status.Leader == NodeId.None ? 0 : 1);
        text.Gauge("etcd_server_is_leader", "Whether this member leads.", status.Role == Role.Leader ? 1 : 0);
        text.Gauge("etcd_server_is_learner", "Whether this member is a learner.", isLearner ? 1 : 0);
        text.Gauge("tenure_heartbeat_interval_seconds", "The time between two heartbeats.", node.HeartbeatInterval.TotalSeconds);
        text.Gauge(
            "tenure_election_timeout_seconds",
            "The longest time that this member waits for a silent leader.",
            node.ElectionTimeout.TotalSeconds);
        text.Gauge(
            "tenure_election_timeout_ceiling_seconds",
            "The limit of an automatic election timeout; 0 if the timeout is fixed.",
            node.Tuning?.Max.TotalSeconds ?? 0);
        text.Counter(
            "etcd_server_leader_changes_seen_total",
            "How often this member has learned of a new leader.",
            node.Observer.LeaderChanges);
        text.Counter(
            "etcd_server_heartbeat_send_failures_total",
            "How often this member led and was late with its heartbeats.",
            node.Observer.LateHeartbeats);
        text.Family("etcd_server_id", "gauge", "The id of this member, as a label.")
            .Sample("etcd_server_id", $"server_id=\"{status.Member}\"", 1);
        text.Family("etcd_server_version", "gauge", "The version of etcd's API that this server offers.")
            .Sample("etcd_server_version", $"server_version=\"{ApiVersion.Server}\"", 1);
        text.Family("etcd_cluster_version", "gauge", "The version of etcd's API that all members offer.")
            .Sample("etcd_cluster_version", $"cluster_version=\"{ApiVersion.Cluster[..^2]}\"", 1);
        text.Gauge("tenure_raft_term", "The present term.", status.Term.Value);
    }

    private void WriteProposals(MetricsText text)
    {
        NodeStatus status = node.Status;
        text.Gauge("etcd_server_proposals_committed_total", "The last entry of the log that is committed.", status.Commit.Value);
        text.Gauge("etcd_server_proposals_applied_total", "The last entry of the log that is applied here.", status.Applied.Value);
        text.Gauge(
            "etcd_server_proposals_pending",
            "How many proposals of this member's clients wait for a response.",
            node.PendingProposals);
        text.Counter(
            "etcd_server_proposals_failed_total",
            "How many proposals of this member's clients have failed.",
            node.Observer.FailedProposals);
        text.Counter(
            "etcd_server_read_indexes_failed_total",
            "How many linearizable reads of this member's clients have failed.",
            node.Observer.FailedReads);
        text.Counter("etcd_server_slow_apply_total", "How often applying entries took longer than 100 ms.", node.Observer.SlowApplies);
        text.Gauge(
            "tenure_write_delay_seconds",
            "How long the oldest write has waited at this member because of an overload.",
            status.WriteDelay.TotalSeconds);
        text.Gauge("tenure_member_lag_seconds", "How long this member takes to get and apply what is committed.", status.Lag.TotalSeconds);
    }

    private void WriteStore(MetricsText text)
    {
        StoreRoot root = node.Root;
        text.Gauge("etcd_debugging_mvcc_keys_total", "How many keys there are.", root.KeyCount);
        text.Gauge("etcd_debugging_mvcc_current_revision", "The revision of the store.", root.Revision.Value);
        text.Gauge(
            "etcd_debugging_mvcc_compact_revision",
            "The revision up to which the history is compacted.",
            root.CompactRevision.Value);
        text.Gauge(
            "etcd_debugging_mvcc_db_compaction_last",
            "When it was last compacted, in seconds since 1970; 0 after a start.",
            node.Observer.LastCompaction);
        text.Gauge("etcd_mvcc_db_total_size_in_bytes", "How much data this member has, as it counts for the quota.", root.Size);
        text.Gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "The same, because memory that is free is not counted.", root.Size);
        // Without a quota, any number would set off one of etcd's alerts.
        if (quota.Bytes is { } max) text.Gauge("etcd_server_quota_backend_bytes", "The quota for the data.", max);
        text.Gauge("tenure_store_budget_bytes", "How much data this member's memory is sized for.", quota.Budget);
        text.Gauge("tenure_auto_compaction_enabled", "Whether this member compacts the history when it leads.", compacts ? 1 : 0);
        text.Gauge("tenure_log_size_in_bytes", "The length of the log on the disk.", node.Status.LogBytes);
        text.Histogram("etcd_disk_wal_fsync_duration_seconds", "How long the disk took for each sync of the log.", node.Observer.Syncs);
    }

    private void WriteIncidents(MetricsText text)
    {
        const string Name = "tenure_troubles_total";
        text.Family(Name, "counter", "What this member has noticed, dropped or given up.");
        foreach (IncidentKind kind in Enum.GetValues<IncidentKind>())
            text.Sample(Name, $"kind=\"{JsonNamingPolicy.SnakeCaseLower.ConvertName($"{kind}")}\"", node.Observer.CountOf(kind));
    }

    private void WriteCondition(MetricsText text)
    {
        const string Name = "tenure_member_condition";
        MemberCondition condition = node.Status.Condition;
        text.Family(Name, "gauge", "Whether this is wrong with the member.");
        foreach (ConditionText each in ConditionText.All)
            text.Sample(Name, $"condition=\"{each.Name}\"", condition.HasFlag(each.Condition) ? 1 : 0);
    }
}
