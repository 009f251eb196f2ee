using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Writes an event at Debug unless it is new.</summary>
internal sealed class RepeatLog(ILogger logger, Predicate<EventId> isNew) : ILogger
{
    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        LogLevel level = isNew(eventId) ? logLevel : LogLevel.Debug;
        if (logger.IsEnabled(level)) logger.Log(level, eventId, state, exception, formatter);
    }
}
