using System.Globalization;
using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>The log of one replica. It passes the lines about skipped ticks to their checker.</summary>
internal sealed class JobLog(RecordWorld world, SkipChecker skips) : ILogger
{
    private const int TicksSkipped = 176;
    private const int TicksOmitted = 320;
    private const int TicksDropped = 321;
    private const int JobUnavailable = 341;
    private const int LateWriteRefused = 14;
    private const int WorkThrew = 9;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // The library catches every exception of a visit or a turn, and logs those that are not the store's.
        if (eventId.Id is JobUnavailable or WorkThrew && exception is not null) world.Report("invariant", exception.ToString());
        if (eventId.Id == LateWriteRefused) world.Reach("fence refuses a token");
        if (!IsEnabled(logLevel) || eventId.Id is not (TicksSkipped or TicksOmitted or TicksDropped)) return;

        Dictionary<string, object> fields = new((IEnumerable<KeyValuePair<string, object>>)state!);
        if (fields["Election"] is not RecordScenario.Election) return;
        world.Narrate($"log: {formatter(state, exception)}");
        string reason = eventId.Id == TicksSkipped ? "missed" : (string)fields["Reason"];
        skips.Logged(new SkipLine(
            Enum.Parse<SkipReason>(reason.Replace(" ", "", StringComparison.Ordinal), ignoreCase: true),
            DateTimeOffset.Parse((string)fields["Tick"], CultureInfo.InvariantCulture).ToUnixTimeMilliseconds(),
            (long)fields["Count"]));
    }
}

/// <summary>What a line of the log says about skipped ticks.</summary>
internal sealed record SkipLine(SkipReason Reason, long First, long Count)
{
    public override string ToString() => $"the skip of {Count} ticks from {ScheduleScenario.Format(First)} ({Reason})";
}
