using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Collects the last lines and the progress of one run, from any thread. Create it within the run's activity.</summary>
internal sealed class OutputBuffer(TimeProvider clock)
{
    /// <summary>A further line drops the oldest.</summary>
    private const int MaxLines = 100;

    /// <summary>In bytes of JSON, as is the size of a line without its texts.</summary>
    private const int MaxLinesSize = 12_000;

    private const int EmptyLineSize = 64;

    private const string NoLines = "No log line has reached this output, because the host's ILoggerFactory may ignore providers. "
        + "With Serilog, pass writeToProviders: true.";

    private readonly Lock _gate = new();
    private readonly Queue<OutputLine> _lines = [];
    private readonly string? _traceId = Activity.Current?.RootId;
    private OutputLoggerProvider? _provider;
    private (long Done, long Total, string? Text)? _progress;
    private long _lineCount;
    private long _version;

    /// <summary>Rises with each change.</summary>
    public long Version => Volatile.Read(ref _version);

    public void ListenTo(ILoggerFactory loggers) => _provider = OutputLoggerProvider.AddTo(loggers);

    public void Add(LogLevel level, string category, string message)
    {
        OutputLine line = NewLine(level, category, message);
        lock (_gate)
        {
            if (_lines.Count == MaxLines) _lines.Dequeue();
            _lines.Enqueue(line);
            _lineCount++;
            _version++;
        }
    }

    public void ReportProgress(long done, long total, string? text)
    {
        (long, long, string?) progress = (done, total, text is null ? null : OutputText.Start(text));
        lock (_gate)
        {
            if (_progress != progress) _version++;
            _progress = progress;
        }
    }

    /// <param name="run">The run, with its result if it has ended.</param>
    /// <param name="thrown">What the work threw.</param>
    public OutputEntry ToEntry(RunState run, Exception? thrown)
    {
        OutputLine[] all;
        long count;
        (long Done, long Total, string? Text)? progress;
        lock (_gate)
        {
            all = [.. _lines];
            count = _lineCount;
            progress = _progress;
        }

        List<OutputLine> lines = Fit(all);
        long omitted = count - lines.Count;
        if (count == 0 && _provider is { IsUsed: false }) lines.Add(NewLine(LogLevel.Warning, nameof(Tenure), NoLines));
        string? trace = thrown is null or RunFailedException ? null : OutputText.StackTrace(thrown);
        OutputEntry entry = new(run, trace, lines, omitted, Progress: null, ProgressText: null, _traceId);
        if (progress is not var (done, total, text)) return entry;

        text ??= total > 0 ? FormattableString.Invariant($"{done} of {total}") : FormattableString.Invariant($"{done}");
        return entry with
        {
            Progress = total > 0 ? Math.Clamp((double)done / total, 0, 1) : null,
            ProgressText = OutputText.Line(text, OutputText.MaxNameSize),
        };
    }

    /// <summary>Returns the last lines that fit.</summary>
    private static List<OutputLine> Fit(IEnumerable<OutputLine> lines)
    {
        List<OutputLine> kept = [];
        int room = MaxLinesSize;
        foreach (OutputLine line in lines.Reverse())
        {
            string category = OutputText.Line(line.Category, OutputText.MaxNameSize);
            string message = OutputText.Line(line.Message, OutputText.MaxLineSize);
            room -= EmptyLineSize + OutputText.SizeOf(category) + OutputText.SizeOf(message);
            if (room < 0) break;
            kept.Insert(0, line with { Category = category, Message = message });
        }

        return kept;
    }

    private OutputLine NewLine(LogLevel level, string category, string message) =>
        new(clock.GetUtcNow().ToUnixTimeMilliseconds(), (int)level, category, OutputText.Start(message));
}
