using Tenure.Explain.Events;
using Tenure.Explain.Lines;

namespace Tenure.Explain.Findings.Faults;

/// <summary>What a cause that the library reports can lead to. A cause needs no entry here to become a finding.</summary>
/// <param name="Advice">What to do about it.</param>
/// <param name="StopsWork">Whether it can stop the work of the elections that report it.</param>
/// <param name="Symptoms">How it ends leaderships, in any election and on any replica.</param>
internal sealed record FaultKind(string Advice, bool StopsWork, params Cause[] Symptoms)
{
    public const string ClockWrong = "clock_wrong", ClockSkew = "clock_skew";
    public const string EffectsLost = "effects_lost", StoreWentBack = "store_went_back", TickAhead = "tick_ahead";

    /// <summary>Whether it is an event and not a state, so that the library logs no end.</summary>
    public bool IsMomentary { get; private init; }

    public static FaultKind Of(LogEvent report) => report.Reason switch
    {
        ClockWrong => new(
            $"Correct the clock of {report.Speaker}, or that of the server if it is the wrong one. "
                + "Then let `tenure repair` check for ticks in the future.",
            StopsWork: true),
        ClockSkew => new("Synchronize the clocks of the replicas and the server, such as with chrony.", StopsWork: false),
        "clock_unchecked" => new("Permit the query of the database's time, or turn the clock check off.", StopsWork: false)
        { IsMomentary = true },
        "servers_differ" => new(Advisor.UseOneServer, StopsWork: true, Cause.Refused, Cause.TwoLeaders, Cause.OldToken),
        "database_copied" => new(
            "Check that this service is meant to run on a copy of a database. If so, the copied addresses need no action.",
            StopsWork: false),
        StoreWentBack => new(
            "Find out whether the backend was restored, replaced or failed over. Then let `tenure repair` show what differs.",
            StopsWork: true, Cause.Removed, Cause.Refused, Cause.TwoLeaders, Cause.OldToken)
        { IsMomentary = true },
        "fence_ahead" => new(Advisor.LiftTokens, StopsWork: true, Cause.Refused, Cause.OldToken),
        TickAhead => new(
            "Correct the clock that was ahead, and run `tenure repair`. Then check what the ticks of the future have done.",
            StopsWork: true),
        EffectsLost => new("Let `tenure repair` list the ticks whose effects are lost, and decide which to rerun.", StopsWork: false),
        _ => new($"Follow what the library has logged about {report.Reason}.", StopsWork: Levels.Of(report.Line.Text) > Severity.Warning),
    };
}
