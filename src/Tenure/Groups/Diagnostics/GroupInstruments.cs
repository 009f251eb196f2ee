using System.Diagnostics.Metrics;

namespace Tenure.Groups;

/// <summary>The metrics of groups. None has a tag for the partition, because there can be thousands.</summary>
internal sealed class GroupInstruments
{
    private GroupInstruments(Meter meter)
    {
        Starts = meter.CreateCounter<long>(TenureDiagnostics.GroupStarts, "{partition}", "Starts of a partition's work.");
        Failures = meter.CreateCounter<long>(TenureDiagnostics.GroupFailures, "{partition}", "Failures of a partition's work or fence.");
        Gauge(TenureDiagnostics.GroupRunning, "{partition}", "Partitions whose work runs here.", same => same.Sum(each => each.Running));
        Gauge(TenureDiagnostics.GroupUnowned, "{partition}", "Partitions without an owner.", same => same.Max(each => each.Unowned));
        Gauge(TenureDiagnostics.GroupMembers, "{member}", "The members of a group.", same => same.Max(each => each.Members));
        Gauge(
            TenureDiagnostics.GroupNamesRunning,
            "{name}",
            "The names that run in this process.",
            same => same.Select(each => each.Names?.Own.Running).Aggregate((sum, next) => sum + next));
        Gauge(
            TenureDiagnostics.GroupNamesExpected,
            "{name}",
            "The names that should run in a group.",
            same => same.Max(each => each.Names?.Expected));
        Gauge(
            TenureDiagnostics.GroupNamesMissing,
            "{name}",
            "The names of a group that have run nowhere for too long.",
            same => same.Max(each => each.Names?.Missing.Count));
        Gauge(
            TenureDiagnostics.GroupNamesSetAside,
            "{name}",
            "The names of a group that are set aside after crashes.",
            same => same.Max(each => each.Names?.SetAside.Count));

        void Gauge(string name, string unit, string description, Func<IEnumerable<GroupMonitor>, long?> measure) =>
            meter.CreateObservableGauge(name, () => Measure(measure), unit, description);
    }

    public static GroupInstruments Default { get; } = new(Instruments.Default.Meter);

    public Counter<long> Starts { get; }

    public Counter<long> Failures { get; }

    /// <summary>Several hosts in one process can be members of the same group. Null gives no measurement.</summary>
    private static IEnumerable<Measurement<long>> Measure(Func<IEnumerable<GroupMonitor>, long?> measure) =>
        from same in Instruments.Default.Monitors<GroupMonitor>().GroupBy(each => each.Name)
        let count = measure(same)
        where count is not null
        let tag = KeyValuePair.Create(TenureDiagnostics.ElectionTag, (object?)same.Key)
        select new Measurement<long>(count.Value, tag);
}
