using Tenure.Node;
using Tenure.Node.Integrity;
using Tenure.Server.Maintenance;
using Tenure.Store;

namespace Tenure.Server.Metrics;

/// <summary>The metrics of alarms, of hash comparisons, and of logs that went back.</summary>
internal sealed class IntegrityMetrics(ClusterNode node)
{
    private const string Alarms = "etcd_debugging_server_alarms";
    private const string Checks = "tenure_hash_checks_total";

    public void Write(MetricsText text)
    {
        IntegrityMonitor integrity = node.Integrity;
        text.Family(Alarms, "gauge", "The active alarms, with the member that each is about.");
        foreach (Alarm alarm in node.Root.Alarms.All)
            text.Sample(Alarms, $"alarm_type=\"{AlarmNames.Of(alarm.Kind)}\",server_id=\"{alarm.Member:x}\"", 1);

        text.Histogram(
            "etcd_mvcc_hash_duration_seconds",
            "How long this member took to hash its store for a comparison.",
            integrity.Durations);
        text.Family(Checks, "counter", "How this member's data has compared with that of the majority.");
        text.Sample(Checks, "result=\"same\"", integrity.CountOf(HashResult.Same));
        text.Sample(Checks, "result=\"different\"", integrity.CountOf(HashResult.Different));
        text.Sample(Checks, "result=\"inconclusive\"", integrity.CountOf(HashResult.Inconclusive));
        bool differs = node.Status.Condition.HasFlag(MemberCondition.DataDiffers);
        text.Gauge("tenure_data_differs", "Whether this member's data differs from that of the majority.", differs ? 1 : 0);
        text.Counter(
            "tenure_log_regressions_total",
            "How often this member has learned that its log, or a follower's, went back.",
            integrity.LogsWentBack);
    }
}
