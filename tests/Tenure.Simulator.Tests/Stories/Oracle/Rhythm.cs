namespace Tenure.Simulator.Tests.Stories;

internal enum Unit
{
    Never,
    FiveMinutes,
    Hour,
    Day,
    Week,
    Month,
}

/// <summary>A schedule with one tick in each unit of the calendar, in UTC. It computes its ticks without the library.</summary>
/// <param name="Offset">From the start of a unit to its tick, in whole minutes.</param>
internal sealed record Rhythm(Unit Unit, TimeSpan Offset)
{
    public static readonly Rhythm Never = new(Unit.Never, TimeSpan.Zero);

    /// <summary>That of a month is its shortest.</summary>
    public TimeSpan Length => Unit switch
    {
        Unit.FiveMinutes => TimeSpan.FromMinutes(5),
        Unit.Hour => TimeSpan.FromHours(1),
        Unit.Week => TimeSpan.FromDays(7),
        Unit.Month => TimeSpan.FromDays(28),
        _ => TimeSpan.FromDays(1),
    };

    public string Expression => Unit switch
    {
        Unit.FiveMinutes => $"{Offset.Minutes}-59/5 * * * *",
        Unit.Hour => $"{Offset.Minutes} * * * *",
        Unit.Day => $"{Offset.Minutes} {Offset.Hours} * * *",
        Unit.Week => $"{Offset.Minutes} {Offset.Hours} * * {(Offset.Days + 1) % 7}",
        Unit.Month => $"{Offset.Minutes} {Offset.Hours} {Offset.Days + 1} * *",
        _ => "@never",
    };

    /// <summary>The start of the unit that has the instant. The year 1 began on a Monday, as weeks do.</summary>
    public DateTime StartOf(DateTime instant) =>
        Unit == Unit.Month ? new(instant.Year, instant.Month, 1) : new(instant.Ticks - (instant.Ticks % Length.Ticks));

    /// <summary>The tick of the unit that has the instant.</summary>
    public DateTime TickAround(DateTime instant) => StartOf(instant) + Offset;

    public bool Has(DateTime instant) => Unit != Unit.Never && TickAround(instant) == instant;

    public DateTime After(DateTime instant) => Unit == Unit.Never ? DateTime.MaxValue
        : TickAround(instant) > instant ? TickAround(instant)
        : Unit == Unit.Month ? TickAround(instant).AddMonths(1)
        : TickAround(instant) + Length;

    public DateTime AtOrBefore(DateTime instant) => TickAround(TickAround(instant) <= instant ? instant : StartOf(instant).AddTicks(-1));

    public IEnumerable<DateTime> Between(DateTime after, DateTime upTo)
    {
        for (DateTime tick = After(after); tick <= upTo; tick = After(tick)) yield return tick;
    }

    public override string ToString() => Expression;
}
