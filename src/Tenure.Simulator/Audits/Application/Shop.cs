using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>What the replicas of the application share: its table of tenants, and the facts about each job.</summary>
internal sealed class Shop
{
    public Shop(RecordWorld world, AuditScenario scenario, RandomStream random)
    {
        World = world;
        Scenario = scenario;
        SourcePolicy = JobPolicy.Draw(random);
        foreach (string job in AuditScenario.JobNames) Jobs.Add(job, new(job, JobPolicy.Draw(random), IsTenant: false));
        foreach (string job in AuditScenario.TenantNames.Select(AuditScenario.JobOf))
            Jobs.Add(job, new(job, SourcePolicy, IsTenant: true));
    }

    public RecordWorld World { get; }

    public AuditScenario Scenario { get; }

    public JobPolicy SourcePolicy { get; }

    /// <summary>Each job that the application can have, by its first name.</summary>
    public OrderedDictionary<string, JobFacts> Jobs { get; } = [];

    public OrderedDictionary<string, MinuteSchedule> Tenants { get; } = [];

    /// <summary>Until then, the source returns an empty list.</summary>
    public TimeSpan EmptyUntil { get; set; }

    /// <summary>When the store could not be reached.</summary>
    public List<Interval> Outages { get; } = [];

    /// <summary>The warnings and errors of all replicas.</summary>
    public List<LogLine> Log { get; } = [];

    /// <summary>Is called when the work of a tick begins, with its duration.</summary>
    public Action<JobFacts, TimeSpan>? WorkBegan { get; set; }

    /// <summary>Is called when a work has ended its process.</summary>
    public Action<Replica>? Crashed { get; set; }

    public bool HasPoisonedJob => Jobs.Values.Any(job => job.PoisonedFrom != Interval.Open);

    public TimeSpan Now => World.Scheduler.Now;

    /// <summary>The longest time without an outage between two instants.</summary>
    public TimeSpan ReachableTime(TimeSpan from, TimeSpan to)
    {
        TimeSpan longest = TimeSpan.Zero;
        foreach (Interval outage in Outages.Where(outage => outage.Overlaps(from, to)))
        {
            longest = longest.AtLeast(outage.From - from);
            from = outage.To;
        }

        return longest.AtLeast(to - from);
    }
}
