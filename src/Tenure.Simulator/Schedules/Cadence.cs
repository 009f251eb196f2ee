using Tenure.Protocols.Schedules;

namespace Tenure.Simulator.Schedules;

/// <summary>
/// A schedule whose ticks are the multiples of a period. So the checkers can compute the ticks without the library.
/// </summary>
/// <param name="Period">In milliseconds.</param>
internal sealed record Cadence(string Expression, long Period)
{
    /// <summary>Only with a period of more than a minute can a tick be missed while no later one is due.</summary>
    public static IReadOnlyList<Cadence> All { get; } =
    [
        new("@every 2s", 2000), new("*/3 * * * * *", 3000), new("@every 6s", 6000), new("0,20,40 * * * * *", 20_000),
        new("@every 1m35s", 95_000),
    ];

    public static Cadence Of(string expression) => All.Single(cadence => cadence.Expression == expression);

    /// <summary>The ticks that a record has neither started nor skipped, up to and including the instant.</summary>
    public static IEnumerable<long> Waiting(ScheduleState state, long upTo)
    {
        IEnumerable<long> kept = state.Backlog?.Ticks.Where(tick => tick > state.Cursor && tick <= upTo) ?? [];
        return kept.Concat(Of(state.Expression).Between(Math.Max(state.Cursor, state.Backlog?.Until ?? 0), upTo));
    }

    /// <summary>The waiting ticks that fall into no pause.</summary>
    public static IEnumerable<long> Runnable(ScheduleState state, long upTo) => Waiting(state, upTo).Where(tick =>
        !(state.Pauses?.Any(pause => tick > pause.From && !(tick > pause.To)) ?? (state.IsPaused || tick <= state.ResumedAt)));

    public bool Has(long instant) => instant % Period == 0;

    public long After(long instant) => ((instant / Period) + 1) * Period;

    /// <summary>Returns the ticks in the interval (after, upTo].</summary>
    public IEnumerable<long> Between(long after, long upTo)
    {
        for (long tick = After(after); tick <= upTo; tick += Period) yield return tick;
    }

    public override string ToString() => $"'{Expression}'";
}
