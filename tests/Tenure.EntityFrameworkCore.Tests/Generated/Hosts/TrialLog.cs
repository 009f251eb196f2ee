using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Passes Tenure's log to a trial: the category, the event and its text.</summary>
internal sealed class TrialLog(LogLevel minLevel, Action<string, EventId, string> write, string category = "")
    : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Tenure", StringComparison.Ordinal)
            ? new TrialLog(minLevel, write, categoryName)
            : NullLogger.Instance;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= minLevel;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) write(category, eventId, $"{formatter(state, exception)} {exception?.Message}");
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Dispose()
    {
    }
}
