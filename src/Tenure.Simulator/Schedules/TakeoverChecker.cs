using Tenure.Protocols.Schedules;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>
/// Checks the promise of a takeover: one lease and five seconds after a failed runner's last renewal, a standby has raised the fence
/// and stored the run as interrupted, whether or not it has a slot.
/// </summary>
internal sealed class TakeoverChecker(RecordWorld world, ScheduleChecker checker, Func<IEnumerable<ScheduleCandidate>> replicas)
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    /// <summary>A replica recovers from a fault within this time.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, TimeSpan> _renewals = [];
    private readonly List<(TimeSpan At, ScheduleCandidate Victim)> _faults = [];

    /// <summary>The promise needs replicas that agree on the schedule and the time, and a store that keeps its data.</summary>
    public static bool AppliesTo(ScheduleScenario job, ulong seed) =>
        job is { Cadence: not null, MaxSkew.Ticks: 0, HasMoved: false } && ScheduleScenario.LossOf(seed) == DataLoss.None;

    /// <summary>By chance, few runs would meet these conditions with full slots. None of these seeds loses data.</summary>
    public static bool IsFocusOf(ulong seed) => seed % 21 == 12;

    /// <summary>Makes runners fail often in an overloaded set, on a store that works.</summary>
    public static (RecordScenario Store, ScheduleScenario Job) Focus(RecordScenario store, ScheduleScenario job) => (
        store with { FaultPermille = 0, Unrest = TimeSpan.FromSeconds(110) },
        job with
        {
            Cadence = job.Cadence ?? Cadence.All[0],
            MaxSkew = TimeSpan.Zero,
            HasMoved = false,
            IsDeploying = false,
            OnDemandPermille = 1000,
            OtherJobs = 3,
            Slots = 1,
            AmbushPermille = 400,
        });

    public void OnFault(ScheduleCandidate victim) => _faults.Add((world.Scheduler.Now, victim));

    public void OnLeaseChanged()
    {
        if (world.Store.Record is not { Holder: { } holder } lease) return;
        TimeSpan renewed = _renewals[holder] = world.Scheduler.Now;

        // The margin is meant for a store nearby. A takeover needs about five round trips.
        world.Scheduler.After(lease.Lease + Margin + (10 * world.Scenario.MaxLatency), () => Check(holder, lease.Token, renewed));
    }

    private void Check(string holder, long token, TimeSpan renewed)
    {
        TimeSpan since = renewed - RecoveryTime;
        ScheduleCandidate[] others = [.. replicas().Where(replica => replica.Name != holder)];
        bool hasStandby = others.Any(replica => ScheduleScenario.TimeOf(replica.Began) < renewed - TimeSpan.FromSeconds(2));
        bool isCalm = world.Store.DownUntil <= since.AtLeast(TimeSpan.Zero) && others.All(replica => replica.IsUndisturbedSince(since))
            && !_faults.Exists(fault => fault.At >= since && fault.Victim.Name != holder);
        if (_renewals[holder] != renewed || !hasStandby || !isCalm) return;

        if (checker.State is { Last.Status: RunStatus.Running } state && state.Token == token)
            world.Report("takeover", $"the run of {holder} is still open, although its last renewal was at {renewed.TotalSeconds:0.000} s");
    }
}
