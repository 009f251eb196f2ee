using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// One job of a set on one replica. Only the dispatcher replaces it. A set has many thousands of these, so an idle one has no
/// candidate, task or timer.
/// </summary>
/// <param name="Definition">The newest that the application has given.</param>
/// <param name="Given">When that was, by the clock of the ticks.</param>
internal sealed record TrackedJob(JobDefinition Definition, Moment Given)
{
    public string Name => Definition.Name;

    /// <summary>Null until it is known whether the job was renamed.</summary>
    public string? Election { get; init; } = Definition.FormerName is null ? Definition.Name : null;

    public JobVisit? Visit { get; init; }

    /// <summary>What the present visit has learnt so far, or else what the last one has left.</summary>
    public JobKnowledge Known
    {
        get => Visit?.Known ?? field;
        init;
    } = JobKnowledge.None;

    public ScheduleState? State => Known.State;

    public long? AsOf => Known.AsOf;

    /// <summary>Null until a visit has used the present definition.</summary>
    public OnDemandRules? Rules => Known is var known && ReferenceEquals(known.RulesFor, Definition) ? known.Rules : null;
}
