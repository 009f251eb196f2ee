using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Writes log lines in the background, in their order. A log may block (for example, a console that nobody reads) or
/// throw. Neither may delay or end an election.
/// </summary>
internal sealed class BackgroundLog(ILogger logger, ElectionRuntime runtime)
{
    /// <summary>How many lines may wait while the log blocks. Later lines are dropped.</summary>
    private const int Capacity = 1000;

    /// <summary>How many lines of this process wait to be written.</summary>
    private static int _waiting;

    [ThreadStatic]
    private static DateTimeOffset? _happened;

    private readonly Lock _gate = new();
    private readonly Queue<(Action<ILogger> Line, DateTimeOffset Time)> _lines = [];
    private bool _isWriting;

    /// <summary>
    /// When the event happened that this thread logs now. Null if it is being logged at once, without a wait in this
    /// class.
    /// </summary>
    public static DateTimeOffset? Happened => _happened;

    /// <summary>Waits until all lines so far are written, because the process is about to end.</summary>
    public static void WaitForAll(TimeSpan maxWait) => SpinWait.SpinUntil(() => Volatile.Read(ref _waiting) == 0, maxWait);

    public bool IsEnabled(LogLevel level) => logger.IsEnabled(level);

    public void Write(Action<ILogger> line)
    {
        if (!logger.IsEnabled(LogLevel.Critical)) return; // No log is listening.
        lock (_gate)
        {
            if (_lines.Count == Capacity) return;
            _lines.Enqueue((line, runtime.Time.GetUtcNow()));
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
                next.Line(logger);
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

    private (Action<ILogger> Line, DateTimeOffset Time)? Next()
    {
        lock (_gate)
        {
            _isWriting = _lines.TryDequeue(out (Action<ILogger> Line, DateTimeOffset Time) next);
            return _isWriting ? next : null;
        }
    }
}
