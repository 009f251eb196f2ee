using Tenure.Explain.Events;

namespace Tenure.Explain.Logs;

/// <summary>
/// The events of one log. A row of equal ones counts as one event with a first and a last line, because a log can report
/// a million writes or failed connections. So a log of any size needs bounded memory.
/// </summary>
internal sealed class EventRuns
{
    /// <summary>More changes than this in one log are not read by anybody.</summary>
    private const int Limit = 100_000;

    /// <summary>So many events before and after a change stay when the log has too many.</summary>
    private const int Near = 500;

    /// <summary>A row ends after this time, so that whoever looks for events near a moment finds it.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private readonly Dictionary<Key, int> _open = [];

    private List<LogEvent> _events = [];
    private Key _write;

    public IReadOnlyList<LogEvent> All => _events;

    public long Dropped { get; private set; }

    public void Add(LogEvent next)
    {
        // A change of the leader ends all rows: what comes before and after it must not become one.
        if (MayChangeLeader(next.Kind)) _open.Clear();
        Key key = new(next.Kind, next.Speaker, next.Who, next.Other, next.Election, next.Number, next.Error, RunKey(next));
        if (next.Kind == EventKind.WriteAccepted)
        {
            // The order of writes with different tokens matters.
            if (_write != key) _open.Remove(_write);
            _write = key;
        }

        if (next.Kind is not (EventKind.Voted or EventKind.Named) && _open.TryGetValue(key, out int index)
            && next.Time - _events[index].Time < Longest)
        {
            LogEvent first = _events[index];
            _events[index] = first with
            {
                Count = first.Count + 1,
                Last = next.Line,
                Until = next.Time,
                Run = next.Run,
                Partitions = next.Partitions ?? first.Partitions,
                Names = next.Names ?? first.Names,
                Duration = next.Duration > first.Duration ? next.Duration : first.Duration ?? next.Duration,
            };
        }
        else
        {
            if (_events.Count == Limit) MakeRoom();
            _open[key] = _events.Count;
            _events.Add(next);
        }
    }

    /// <summary>Removes what was read from the free words of one writer.</summary>
    public void RemovePlain(string writer)
    {
        _events.RemoveAll(found => found.IsPlain && (found.Speaker ?? "") == writer);
        _open.Clear();
    }

    /// <summary>Corrects the times of all events so far.</summary>
    public void Shift(TimeSpan by) => _events = _events.ConvertAll(found =>
        TokenClock.Made(found.Time) ? found : found with { Time = found.Time + by, Until = found.Until + by });

    /// <summary>Drops what is far from any change. If that is less than half, the oldest events go, too.</summary>
    private void MakeRoom()
    {
        bool[] stays = new bool[Limit];
        for (int i = 0; i < Limit; i++)
        {
            if (MayChangeLeader(_events[i].Kind) || i == Limit - 1)
                stays.AsSpan(Math.Max(0, i - Near)..Math.Min(Limit, i + Near)).Fill(true);
        }

        _events = [.. _events.Where((_, index) => stays[index]).TakeLast(Limit / 2)];
        _open.Clear();
        Dropped += Limit - _events.Count;
    }

    /// <summary>A job may run each second. Its runs form a row while they succeed, and start and end equally late.</summary>
    private static (long?, long?) RunKey(LogEvent found) => found switch
    {
        { Run: null } => default,
        { Kind: EventKind.Leading or EventKind.RunSucceeded, Run: var run } =>
            (run.Attempt, (found.Time - run.Tick)?.Ticks / RunFacts.Tolerance.Ticks),
        { Run: var run } => (run.Attempt, run.Tick?.Ticks),
    };

    /// <summary>Whether an event changes who leads, or may.</summary>
    public static bool MayChangeLeader(EventKind kind) =>
        kind is EventKind.Led or EventKind.Seen or EventKind.Lost or EventKind.Resigned or EventKind.Expired
            or EventKind.Removed or EventKind.Started or EventKind.Stopping or EventKind.PauseBegan or EventKind.PauseEnded
            or EventKind.Followed or EventKind.QuorumLost or EventKind.NoLeader or EventKind.Recovered or EventKind.Joined
            or EventKind.Left or EventKind.MembershipLost or EventKind.MemberExpired or EventKind.FaultFound or EventKind.FaultEnded;

    private readonly record struct Key(
        EventKind Kind, string? Speaker, string? Who, string? Other, string? Election, long? Number, ErrorKind Error, (long?, long?) Run);
}
