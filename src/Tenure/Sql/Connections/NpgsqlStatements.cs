using System.Diagnostics.Tracing;

namespace Tenure;

/// <summary>
/// Shows the text of Npgsql's next command before it is sent, which its activity does not. Npgsql writes this event on the same
/// thread, just before it starts that activity. Requests pay for the events too, so they are on only during atomic runs,
/// and for a while after a run has failed or has outlasted its leadership.
/// </summary>
internal sealed class NpgsqlStatements : EventListener
{
    private static readonly Lock Gate = new();
    private static NpgsqlStatements? _listener;
    private static Timer? _afterEnd;
    private static int _runs;

    [ThreadStatic]
    private static string? _last;

    /// <summary>Returns null for another driver, a batch or a COPY, and in a process without event sources.</summary>
    public static string? TakeLast()
    {
        (string? text, _last) = (_last, null);
        return text is "" ? null : text;
    }

    /// <summary>Call it with 1 when an atomic run begins, and with -1 when it ends.</summary>
    public static void CountRuns(int change)
    {
        lock (Gate)
        {
            _runs += change;
            if (_runs > 0) _listener ??= new();
            else Interlocked.Exchange(ref _listener, null)?.Dispose();
        }
    }

    /// <summary>Shows the <see cref="Releases"/> of a run that is over, or soon will be.</summary>
    public static void ListenDuringEnd(RunContext run)
    {
        lock (Gate)
        {
            if (_afterEnd is null) CountRuns(1);
            // The timer must not keep the run's flow alive.
            using (ExecutionContext.SuppressFlow()) _afterEnd ??= new(StopListening);
            _afterEnd.Change(run.Services!.Candidate.Options.DrainTimeout + TimeSpan.FromMinutes(1), Timeout.InfiniteTimeSpan);
        }

        static void StopListening(object? timer)
        {
            lock (Gate)
            {
                if (timer != _afterEnd) return;
                Interlocked.Exchange(ref _afterEnd, null)!.Dispose();
                CountRuns(-1);
            }
        }
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "Npgsql.Sql") EnableEvents(eventSource, EventLevel.Informational);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData) => _last = eventData.Payload is [string text] ? text : null;
}
