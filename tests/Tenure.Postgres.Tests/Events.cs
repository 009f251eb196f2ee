using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Tenure.Postgres.Tests;

/// <summary>Collects the ids of logged events.</summary>
public sealed class Events : ILoggerFactory, ILogger
{
    public ConcurrentBag<int> Ids { get; } = [];

    /// <summary>The names of the events at Information and above.</summary>
    public ConcurrentBag<string?> Visible { get; } = [];

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Information) Visible.Add(eventId.Name);
        Ids.Add(eventId.Id);
    }

    public void Dispose()
    {
    }
}
