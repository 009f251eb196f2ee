using Microsoft.Extensions.Logging;

namespace Tenure.Simulator.Clients;

/// <summary>The library's log on a simulated machine. It only counts the problems.</summary>
internal sealed class CandidateLog : ILogger
{
    public long Failures { get; private set; }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) Failures++;
    }
}
