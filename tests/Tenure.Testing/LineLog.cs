using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Testing;

/// <summary>Keeps every line that is logged, also after its disposal.</summary>
/// <param name="minLevel">Lower levels are disabled.</param>
/// <param name="category">The only category to keep; null for all.</param>
public sealed class LineLog(LogLevel minLevel = LogLevel.Trace, string? category = null) : ILoggerFactory, ILoggerProvider, ILogger
{
    private readonly ConcurrentQueue<Line> _lines = [];

    public IEnumerable<Line> Lines => _lines;

    public IEnumerable<int> Ids => _lines.Select(line => line.Event.Id);

    public IEnumerable<string> Texts => _lines.Select(line => line.Text);

    public string[] TextsOf(string eventName) => [.. _lines.Where(line => line.Event.Name == eventName).Select(line => line.Text)];

    /// <summary>Returns the text of the event's first line that contains the words.</summary>
    public Task<string> WaitForAsync(string eventName, string words = "") => Eventually.HasAsync(
        $"the log has {eventName} {words}".TrimEnd(),
        _ => Task.FromResult(TextsOf(eventName).FirstOrDefault(text => text.Contains(words, StringComparison.Ordinal))));

    /// <summary>Works while the thread pool is starved. Returns false at the deadline.</summary>
    public bool BlockUntil(int eventId) => SpinWait.SpinUntil(() => Ids.Contains(eventId), Eventually.Deadline);

    public ILogger CreateLogger(string categoryName) => category is null || category == categoryName ? this : NullLogger.Instance;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public bool IsEnabled(LogLevel logLevel) => logLevel >= minLevel;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) _lines.Enqueue(new Line(logLevel, formatter(state, exception), exception) { Event = eventId });
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Dispose() { }

    public readonly record struct Line(LogLevel Level, string Text, Exception? Trace)
    {
        public EventId Event { get; init; }

        public string TextWithCause => $"{Text} {Trace?.Message}";
    }
}
