using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>
/// One run of an application with scheduled jobs. An auditor computes the ticks that were owed from what the application
/// gave its replicas, and compares them with the account that a user can read. It shares no rule with the scheduler.
/// </summary>
internal sealed class AuditSimulation
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(30);

    /// <summary>The ticks up to this instant are audited. It follows the last event.</summary>
    private static readonly TimeSpan LastTick = AuditScenario.Calm + TimeSpan.FromMinutes(1);

    /// <summary>Long enough for two probes after health must have recovered.</summary>
    private static readonly TimeSpan Recovered = AuditScenario.Calm + TimeSpan.FromMinutes(4);

    /// <summary>Longer than the longest delay of a retry.</summary>
    private static readonly TimeSpan MaxEnd = AuditScenario.Calm + TimeSpan.FromMinutes(20);

    private readonly RecordWorld _world;
    private readonly Shop _shop;
    private readonly ShopEvents _events;
    private readonly Dictionary<string, JobAccount> _accounts;
    private readonly HealthAudit _health;

    private AuditSimulation(ulong seed, Action<string>? story)
    {
        RandomStream random = RandomStream.Of(seed, "audit");
        _world = new RecordWorld(seed, AuditScenario.DrawStore(random), story);
        _shop = new Shop(_world, AuditScenario.Draw(random), random);
        _world.Narrate(_shop.Scenario.ToString());
        foreach (string job in AuditScenario.JobNames) _world.Narrate($"{job}: {_shop.Jobs[job].Policy}");
        _world.Narrate($"{AuditScenario.Source}: {_shop.SourcePolicy}");
        _accounts = _shop.Jobs.Keys.ToDictionary(job => job, job => new JobAccount(_shop, job));
        _health = new HealthAudit(_shop, _accounts);
        _events = new ShopEvents(_shop, random);
        if (!_shop.Scenario.HasOldRecords) return;
        foreach ((string job, MinuteSchedule schedule) in _events.Platform.Release.Jobs)
            _world.Store.Open(Internals.RecordOf(job)).TryWrite(Internals.OldRecordOf(schedule), expected: null);
    }

    private bool HasOpenTicks => _shop.Jobs.Values.Any(job => new TickAudit(_shop, job, _accounts[job.Name]).Open(LastTick).Any());

    /// <param name="seed">It decides everything.</param>
    /// <param name="story">Receives a line for each event, status, run and warning.</param>
    public static SimulationResult Run(ulong seed, Action<string>? story = null) => new AuditSimulation(seed, story).Run();

    private SimulationResult Run()
    {
        _events.Plan();

        // No probe coincides with a tick.
        for (TimeSpan probe = AuditScenario.Start + (ProbeInterval / 2); _world.Observations.Violation is null; probe += ProbeInterval)
        {
            while (_world.Scheduler.RunNext(probe))
            {
            }

            bool isHealthJudged = probe > Recovered || _events.Platform.Serving.All(_health.IsRightlyHealthy);
            if (probe > MaxEnd || (probe > LastTick && isHealthJudged && !HasOpenTicks)) break;
            foreach (Replica replica in _events.Platform.Serving) _health.Probe(replica);
        }

        foreach (JobFacts job in _shop.Jobs.Values)
        {
            new AttemptAudit(_shop, job, _accounts[job.Name]).Check();
            new TickAudit(_shop, job, _accounts[job.Name]).Check(LastTick);
            new PeriodAudit(_shop, job, _accounts[job.Name]).Check();
        }

        return _world.Result();
    }
}
