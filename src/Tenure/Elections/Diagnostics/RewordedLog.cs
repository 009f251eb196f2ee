using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Replaces a part of an event's text in which a missing value would leave a blank. The field stays null for programs.</summary>
internal sealed class RewordedLog(ILogger inner, string blank, string replacement) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        inner.Log(
            logLevel,
            eventId,
            state,
            exception,
            (values, error) => formatter(values, error).Replace(blank, replacement, StringComparison.Ordinal));
}
