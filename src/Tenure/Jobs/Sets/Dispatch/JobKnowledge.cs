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

    /// <summary>Null unless the wait for a lost lease has begun, and no run can have started since.</summary>
    public LossWait? LossWait { get; init; }

    /// <summary>Whether a run may have left locks, and nobody has raised the fences since.</summary>
    public bool NeedsRaise { get; init; }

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

        state = state.WithNewestRuns();
        bool needsRaise = (NeedsRaise && state.Token == State!.Token) || MayHaveLeftLocks(state, now);
        return this with { State = state, AsOf = now, Rules = Rules?.After(state, now), NeedsRaise = needsRaise };
    }

    /// <summary>
    /// Whether a run may have left locks: the store has lost it, or it has failed on another replica, which may no longer reach the
    /// database.
    /// </summary>
    private bool MayHaveLeftLocks(ScheduleState next, long now)
    {
        // Another replica may have begun a job that was due, and only the lost record would have shown that.
        if (State is { Token: > 0 } && next.Token == 0 && Rules?.NeedsLease(State, now) == true) return true;
        if (State?.Last is not { Status: RunStatus.Running } run) return false;
        bool hasFailed = next.Token == State.Token && next.Last is { Status: RunStatus.Failed or RunStatus.Interrupted };
        return next.Token == 0 || (hasFailed && run.Runner != Rules?.Runner);
    }
}

/// <summary>
/// When a replica has found a job's lease lost. A leader claims the record before it runs the job, and a store that loses
/// the record has another version of it afterwards. So the wait continues across visits for as long as the claim is the same.
/// </summary>
/// <param name="Claim">The record's token, or its version if nobody has led the job.</param>
/// <param name="Since">A timestamp.</param>
internal sealed record LossWait((long Token, string? Version) Claim, long Since);
