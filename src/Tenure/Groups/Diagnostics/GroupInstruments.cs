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

        // Several hosts in one process can be members of the same group.
        void Gauge(
            string name, string unit, string description, Func<IEnumerable<GroupMonitor>, long> measure) => meter.CreateObservableGauge(
            name,
            () => Instruments.Default.Monitors<GroupMonitor>().GroupBy(each => each.Name)
                .Select(same => new Measurement<long>(
                    measure(same), KeyValuePair.Create(TenureDiagnostics.ElectionTag, (object?)same.Key))),
            unit,
            description);
    }

    public static GroupInstruments Default { get; } = new(Instruments.Default.Meter);

    public Counter<long> Starts { get; }

    public Counter<long> Failures { get; }
}
