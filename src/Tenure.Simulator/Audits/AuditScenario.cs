using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>What the seed decides about an audited application before it starts.</summary>
/// <param name="IsSet">False if the application has one job of <c>tenure run</c>.</param>
/// <param name="Tenants">How many it has at first. Without any, it has no source.</param>
/// <param name="HasOldRecords">Whether its jobs begin with records that have only the fields of the first release.</param>
/// <param name="HourlyPermille">The share of the schedules that have one tick in an hour.</param>
/// <param name="LongPermille">The share of the runs that take minutes.</param>
internal sealed record AuditScenario(
    bool IsSet, int Jobs, int Tenants, int Slots, bool HasOldRecords, int HourlyPermille, int FailurePermille, int LongPermille)
{
    public const string Set = "shop";
    public const string Source = "bill";

    /// <summary>All wall clocks show the true time, so the first replicas start in the middle of an hour.</summary>
    public static readonly TimeSpan Start = TimeSpan.FromMinutes(10);

    public static readonly TimeSpan Calm = Start + TimeSpan.FromMinutes(8);

    /// <summary>The longest lease with which a tick is missed after a minute.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan SourceInterval = TimeSpan.FromSeconds(20);

    public static IReadOnlyList<string> JobNames { get; } = ["report", "export"];

    public static IReadOnlyList<string> TenantNames { get; } = ["acme", "globex", "initech", "umbrella"];

    public static string JobOf(string tenant) => $"{Source}:{tenant}";

    /// <summary>Single requests do not fail here, because the simulation of schedules covers that.</summary>
    public static RecordScenario DrawStore(RandomStream random) => new(
        Candidates: random.Pick([1, 1, 2, 2]), Notifies: true, FaultPermille: 0,
        MaxLatency: TimeSpan.FromMilliseconds(random.Pick([1, 20])), DataLoss.None, Lease, Calm);

    public static AuditScenario Draw(RandomStream random)
    {
        bool isSet = random.Chance(850);
        int tenants = isSet ? random.Pick([0, 0, 2, 2, 3]) : 0;
        int jobs = !isSet ? 1 : tenants == 0 ? 1 + random.Below(2) : random.Pick([0, 0, 1]);
        return new(
            isSet, jobs, tenants, Slots: random.Pick([1, 1, 2, 10]), HasOldRecords: isSet && random.Chance(250),
            HourlyPermille: random.Pick([0, 300, 1000]), FailurePermille: random.Pick([0, 100, 400]),
            LongPermille: random.Pick([0, 100, 300]));
    }
}
