using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Writes log lines in the background, in their order. A log may block (for example, a console that nobody reads) or
/// throw. Neither may delay or end an election.
/// </summary>
internal sealed class BackgroundLogger(ILogger logger, ElectionRuntime runtime) : ILogger
{
    /// <summary>How many lines may wait while the log blocks. Later lines are dropped.</summary>
    private const int Capacity = 1000;

    /// <summary>How many lines of this process wait to be written.</summary>
    private static int _waiting;

    [ThreadStatic]
    private static DateTimeOffset? _happened;

    private readonly Lock _gate = new();
    private readonly Queue<Line> _lines = [];
    private bool _isWriting;

    /// <summary>
    /// When the event happened that this thread logs now. Null if it is being logged at once, without a wait in this
    /// class.
    /// </summary>
    public static DateTimeOffset? Happened => _happened;

    public ILogger Target => logger;

    /// <summary>Waits until all lines so far are written, because the process is about to end.</summary>
    public static void WaitForAll(TimeSpan maxWait) => SpinWait.SpinUntil(() => Volatile.Read(ref _waiting) == 0, maxWait);

    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return logger.IsEnabled(logLevel);
        }
        catch (Exception)
        {
            // One provider has failed, and the others may still want the line.
            return true;
        }
    }

    /// <summary>A scope does not reach the thread that writes.</summary>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    /// <summary>The state is formatted later, so it must be immutable, as that of a generated log method is.</summary>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        Line line = new(() => logger.Log(logLevel, eventId, state, exception, formatter), runtime.Time.GetUtcNow());
        lock (_gate)
        {
            if (_lines.Count == Capacity) return;
            _lines.Enqueue(line);
            Interlocked.Increment(ref _waiting);
            if (_isWriting) return;
            _isWriting = true;
        }

        runtime.RunLog(WriteAll);
    }

    private void WriteAll()
    {
        while (Next() is { } next)
        {
            try
            {
                _happened = next.Time;
                next.Write();
            }
            catch (Exception)
            {
                // The library has no other place to report that the log fails.
            }
            finally
            {
                _happened = null;
                Interlocked.Decrement(ref _waiting);
            }
        }
    }

    private Line? Next()
    {
        lock (_gate)
        {
            _isWriting = _lines.TryDequeue(out Line? next);
            return next;
        }
    }

    private sealed record Line(Action Write, DateTimeOffset Time);
}
