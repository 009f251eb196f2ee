using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Repair;

/// <summary>Something in an election's lease, record, fence and position that does not fit the others.</summary>
/// <param name="Election">The election or the group.</param>
/// <param name="Kind">The name of the problem in the health check and the log.</param>
internal abstract record Difference(string Election, string Kind)
{
    public const string FenceAheadKind = "fence_ahead";
    public const string TickAheadKind = "tick_ahead";

    public abstract string Text { get; }

    /// <summary>The fence would refuse the store's next token.</summary>
    public sealed record FenceAhead(string Election, long Fence, long Store) : Difference(Election, FenceAheadKind)
    {
        public override string Text => $"its fence has the token {Fence}, but the backend is only at {Store}, so its writes are refused";
    }

    /// <summary>The record or a position is in the future.</summary>
    /// <param name="Election">The job's election.</param>
    /// <param name="Tick">The latest of them.</param>
    /// <param name="Databases">Those whose position is in the future.</param>
    public sealed record TickAhead(string Election, long Tick, DatabaseFence[] Databases) : Difference(Election, TickAheadKind)
    {
        public override string Text => $"its last tick, {RunText.Instant(Math.Min(Tick, ScheduleFormat.MaxInstant))}, lies in the future";
    }

    /// <summary>A database lacks commits of the job.</summary>
    /// <param name="Election">The job's election.</param>
    /// <param name="Lost">All lost ticks.</param>
    /// <param name="Unlisted">The losses that the record does not list yet.</param>
    public sealed record EffectsLost(string Election, LostTicks Lost, Loss[] Unlisted) : Difference(Election, JobFinding.EffectsLost)
    {
        public override string Text => RunText.Lost(Lost);
    }
}

/// <summary>A position that is behind the record's mark for its database.</summary>
internal sealed record Loss(CommitMark Mark, long Position, DatabaseFence Database)
{
    public static ScheduleState List(ScheduleState state, IEnumerable<Loss> losses) => losses.Aggregate(
        state, (next, loss) => LostEffects.List(next, loss.Mark, loss.Position, TicksOf(state)));

    private static TickSequence? TicksOf(ScheduleState state) =>
        Timetable.OfStored(state.Expression, state.TimeZone) is { } ticks ? new TickSequence(ticks.NextAfter) : null;
}
