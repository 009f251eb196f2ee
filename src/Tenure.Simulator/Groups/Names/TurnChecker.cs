using Tenure.Simulator.Records;

namespace Tenure.Simulator.Groups;

/// <summary>
/// Checks that a sound name starts, and that a removed one stops, within the bounds of the manual. It sees only the true list,
/// the calls of the work and the members' health.
/// </summary>
internal sealed class TurnChecker(RecordWorld world, GroupWorld group, int startsPerSecond, int members)
{
    /// <summary>A read, and two doubts of three reads. In each, a name that flaps can add two reads. Clocks may be slow.</summary>
    private static readonly TimeSpan MaxRemoval = 10 * NameScenario.NamesInterval;

    private readonly Dictionary<string, Tenant> _tenants = [];
    private int _seenStarts = group.Owners.Started.Count;
    private TimeSpan _lastCheck;
    private TimeSpan _lastReturn;

    private TimeSpan Now => world.Scheduler.Now;

    /// <summary>A member starts nothing while it writes, or reads again after a conflict.</summary>
    private TimeSpan Turn => TimeSpan.FromSeconds(1.0 / startsPerSecond) + (4 * world.Scenario.MaxLatency);

    /// <summary>Until a name waits for its turn: a read of the list or a pause, and a move or a new token.</summary>
    /// <remarks>A member that is alone has no write of another to notice.</remarks>
    private TimeSpan MaxLead => NameScenario.NamesInterval + group.MaxHandover - (members == 1 ? 2 * group.Notice : TimeSpan.Zero);

    /// <summary>A lost name is listed again, which prolongs the doubt about the others.</summary>
    public void Returned() => _lastReturn = Now;

    /// <summary>Call it regularly.</summary>
    public void Check()
    {
        foreach (string name in group.Names.List)
        {
            if (!_tenants.TryGetValue(name, out Tenant? tenant)) _tenants.Add(name, tenant = new(name, Now));
            if (tenant.LastListed < _lastCheck) tenant.IdleSince = Now;
            tenant.LastListed = Now;
        }

        foreach (WorkRun run in group.Owners.Started.Skip(_seenStarts).Concat(group.Owners.Runs.Where(run => run.IsRunning)))
        {
            if (_tenants.TryGetValue(run.Partition.Name, out Tenant? tenant)) Ran(tenant);
        }

        _seenStarts = group.Owners.Started.Count;
        _lastCheck = Now;
        foreach (Tenant tenant in _tenants.Values.Where(tenant => tenant.LastListed == Now && IsSound(tenant))) CheckWait(tenant);
    }

    private bool IsSound(Tenant tenant) => group.Names.Defects.GetValueOrDefault(tenant.Name) is Defect.None or Defect.ThrowsOnce;

    private void Ran(Tenant tenant)
    {
        if (tenant.FirstStart > Now) tenant.FirstStart = Now;
        tenant.IdleSince = Now;
        if (Now - tenant.LastListed > MaxRemoval && Now - _lastReturn > MaxRemoval)
            world.Report("removal", $"{tenant.Name} still runs {MaxRemoval.TotalSeconds} s after its removal");
    }

    private void CheckWait(Tenant tenant)
    {
        TimeSpan wait = Now - tenant.IdleSince;
        if (wait <= MaxLead) return;
        world.Reach(tenant.FirstStart > Now ? "new name waits for its turn" : "restart waits for its turn");
        TimeSpan bound = MaxLead + (2 * CountRivals(tenant) * Turn);
        if (wait > bound) world.Report("turn", $"{tenant.Name} is sound, but has not started for {bound.TotalSeconds:0.0} s");

        // A move would begin the time until the report again.
        bool mustBeReported = members == 1 && wait > MaxLead + GroupScenario.MaxLease + TimeSpan.FromSeconds(1);
        if (mustBeReported && !group.Processes.Any(process => process.IsMember && process.Count("missing") > 0))
            world.Report("name-reported", $"{tenant.Name} has waited for its turn for {wait.TotalSeconds:0.0} s without a report");
    }

    /// <summary>Counts the names that can have been in the queue when this one entered it, including itself.</summary>
    private int CountRivals(Tenant tenant)
    {
        TimeSpan since = tenant.IdleSince;
        // After a rebalance, a failing name is new to its member.
        bool passesRestarts = members == 1 && tenant.FirstStart > Now;
        return _tenants.Values.Count(other => other.FirstListed <= since + MaxLead
            && (other.LastListed + MaxRemoval >= since || _lastReturn + MaxRemoval >= since)
            && (!passesRestarts || other.FirstStart >= since));
    }

    private sealed class Tenant(string name, TimeSpan listed)
    {
        public string Name => name;

        public TimeSpan FirstListed { get; } = listed;

        public TimeSpan LastListed { get; set; } = listed;

        public TimeSpan FirstStart { get; set; } = TimeSpan.MaxValue;

        public TimeSpan IdleSince { get; set; } = listed;
    }
}
