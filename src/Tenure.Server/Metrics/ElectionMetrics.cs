using Tenure.Server.Dashboard;

namespace Tenure.Server.Metrics;

/// <summary>The metrics of the elections in the store. No label has an election's name, because there can be any number.</summary>
internal sealed class ElectionMetrics(StoreWatch store)
{
    public void Write(MetricsText text)
    {
        text.Gauge("tenure_elections", "How many elections this member knows.", store.Elections.Count);
        text.Counter(
            "tenure_election_changes_total",
            "How often an election has got another leader, or lost its leader.",
            store.Elections.Changes);
        text.Counter(
            "tenure_refused_writes_total",
            "How many writes the cluster has refused, because their writer no longer led.",
            store.RefusedWrites.List.Count);
    }
}
