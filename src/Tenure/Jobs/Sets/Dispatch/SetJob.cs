using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// What a replica knows about one job of its set. Only one <see cref="JobVisit"/> at a time changes it. A set has many
/// thousands of these, so an idle one has no candidate, task or timer.
/// </summary>
internal sealed class SetJob(JobDefinition definition)
{
    /// <summary>The dispatcher replaces it when a source changes.</summary>
    public JobDefinition Definition { get; set; } = definition;

    public string Name => Definition.Name;

    /// <summary>Null until it is known whether the job was renamed.</summary>
    public string? Election { get; set; } = definition.FormerName is null ? definition.Name : null;

    /// <summary>The rules for <see cref="RulesFor"/>; null if this replica does not run the job.</summary>
    public OnDemandRules? Rules { get; set; }

    public JobDefinition? RulesFor { get; set; }

    /// <summary>The record with only the runs that its condition depends on; null if it was never found.</summary>
    public ScheduleState? State { get; private set; }

    /// <summary>When the record had this state, by the clock of the ticks.</summary>
    public long? AsOf { get; private set; }

    /// <summary>Since which timestamp a record that nobody has led has had this version.</summary>
    public (string? Version, long Since) Unclaimed { get; set; }

    /// <summary>A run whose result may not be stored yet.</summary>
    public RunState? LastEnded { get; set; }

    /// <summary>The job's place in the agenda. It keeps it while it waits for a slot, however often it is read.</summary>
    public long? WakeAt { get; set; }

    /// <summary>When the job should start, by its place in the agenda.</summary>
    public long? DueAt => WakeAt + OnDemandRules.LeadTime;

    /// <summary>Why the last visit has failed.</summary>
    public ElectionProblem? Failure { get; set; }

    public bool HasLoggedConflict { get; set; }

    /// <summary>Whether its source no longer lists it.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Whether its record must be read again, after the present visit if there is one.</summary>
    public bool NeedsRead { get; set; }

    public JobVisit? Visit { get; set; }

    public void Remember(ScheduleState state, long now)
    {
        // Thousands of records have the same texts, so they share those of the plan.
        if (Rules?.Plan is { } plan && (state.Expression, state.TimeZone, state.Set) == (plan.Expression, plan.TimeZone, plan.Set))
            state = state with { Expression = plan.Expression, TimeZone = plan.TimeZone, Set = plan.Set };

        int needed = state.Runs.TakeWhile(run => run.IsRerun || run.Status != RunStatus.Succeeded).Count() + 1;
        AsOf ??= now;
        State = needed < state.Runs.Count ? state with { Runs = [.. state.Runs.Take(needed)] } : state;
        AsOf = now;
    }
}
