using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>What a run has thrown, logged and reported: see <see cref="ScheduleOptions.KeepOutput"/>.</summary>
public sealed class RunOutput
{
    private readonly OutputEntry _stored;

    internal RunOutput(OutputEntry stored)
    {
        _stored = stored;
        Lines = [.. stored.Lines.Select(line => new RunLogLine(line))];
    }

    /// <summary>The exception that has ended the run, with its message, inner exceptions and stack frames; otherwise null.</summary>
    public string? StackTrace => _stored.StackTrace;

    /// <summary>The last lines that the run has written to any <see cref="ILogger"/>, the oldest first.</summary>
    public IReadOnlyList<RunLogLine> Lines { get; }

    /// <summary>How many earlier lines were not kept.</summary>
    public long OmittedLines => _stored.OmittedLines;

    /// <summary>The last value of <see cref="Tick.ReportProgress"/>, from 0 to 1; null if there is none.</summary>
    public double? Progress => _stored.Progress;

    /// <summary>The text of the last <see cref="Tick.ReportProgress"/>, or its counts.</summary>
    public string? ProgressText => _stored.ProgressText;

    /// <summary>The id of the run's trace; null if the application has OpenTelemetry, which does not trace Tenure.</summary>
    public string? TraceId => _stored.TraceId;
}

/// <summary>One line of a run's log.</summary>
public sealed class RunLogLine
{
    private readonly OutputLine _stored;

    internal RunLogLine(OutputLine stored) => _stored = stored;

    /// <summary>When the line was logged, by the clock of the run's replica.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(_stored.Time);

    /// <summary>The line's level.</summary>
    public LogLevel Level => (LogLevel)_stored.Level;

    /// <summary>The name of the logger.</summary>
    public string Category => _stored.Category;

    /// <summary>The formatted message in one line, followed by the type and the message of a logged exception.</summary>
    public string Message => _stored.Message;
}
