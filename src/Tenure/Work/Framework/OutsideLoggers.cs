using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The host's loggers, whose providers write outside the caller's run.</summary>
internal sealed class OutsideLoggers(ILoggerFactory own) : ILoggerFactory
{
    /// <summary>Like the host's own factory, this one returns the same logger each time.</summary>
    private readonly ConcurrentDictionary<string, Logger> _loggers = [];

    public ILogger CreateLogger(string categoryName) => _loggers.GetOrAdd(categoryName, Create, own);

    public void AddProvider(ILoggerProvider provider) => own.AddProvider(provider);

    public void Dispose() => own.Dispose();

    /// <summary>A provider may start its writing loop with its first logger.</summary>
    private static Logger Create(string category, ILoggerFactory own)
    {
        using (RunFlow.SuppressForFramework()) return new(own.CreateLogger(category));
    }

    private sealed class Logger(ILogger own) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => own.IsEnabled(logLevel);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => own.BeginScope(state);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            using (RunFlow.SuppressForFramework()) own.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
