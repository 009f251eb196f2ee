using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What a replica has learnt about one job of its set. Each visit passes it on to the next.</summary>
internal sealed record JobKnowledge
{
    public static readonly JobKnowledge None = new();

    /// <summary>The rules for <see cref="RulesFor"/>; null if this replica does not run the job.</summary>
    public OnDemandRules? Rules { get; init; }

    public JobDefinition? RulesFor { get; init; }

    /// <summary>The record with only the runs that its verdict depends on; null if it was never found.</summary>
    public ScheduleState? State { get; private init; }

    /// <summary>When the record had this state, by the clock of the ticks.</summary>
    public long? AsOf { get; private init; }

    /// <summary>Since which timestamp a record that nobody has led has had this version.</summary>
    public (string? Version, long Since) Unclaimed { get; init; }

    /// <summary>A run whose result may not be stored yet.</summary>
    public RunState? LastEnded { get; init; }

    /// <summary>The state that a write without a response was to replace. The next read reports what that write has skipped.</summary>
    public ScheduleState? Unconfirmed { get; init; }

    /// <summary>Why the last visit has failed.</summary>
    public ElectionProblem? Failure { get; init; }

    public bool HasLoggedConflict { get; init; }

    /// <summary>When to read a job whose schedule another replica of a set has replaced; null for any other job.</summary>
    public long? ObserveAt(long now) => Rules is { IsReplaced: true } && State?.Set is not null ? Rules.WakeAt(State, now) : null;

    public JobKnowledge With(ScheduleState state, long now)
    {
        // Thousands of records have the same texts, so they share those of the plan.
        if (Rules?.Plan is { } plan && (state.Expression, state.TimeZone, state.Set) == (plan.Expression, plan.TimeZone, plan.Set))
            state = state with { Expression = plan.Expression, TimeZone = plan.TimeZone, Set = plan.Set };

        int needed = state.Runs.TakeWhile(run => run.IsRerun || run.Status != RunStatus.Succeeded).Count() + 1;
        if (needed < state.Runs.Count) state = state with { Runs = [.. state.Runs.Take(needed)] };
        return this with { State = state, AsOf = now, Rules = Rules?.After(state, now) };
    }
}
