using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Turns events into lines of the ledger.</summary>
internal sealed class LedgerLogger(LedgerSource source, Action<byte[]> write) : ILogger
{
    public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Debug and < LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel)) return;
        IReadOnlyList<KeyValuePair<string, object?>> values = state as IReadOnlyList<KeyValuePair<string, object?>> ?? [];
        write(LedgerLine.Write(
            BackgroundLogger.Happened ?? DateTimeOffset.UtcNow,
            logLevel,
            eventId,
            source.Of(eventId, values),
            values,
            formatter(state, exception),
            exception));
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;
}
