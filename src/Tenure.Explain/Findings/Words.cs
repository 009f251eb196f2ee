using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>Writes times, durations and errors for people.</summary>
internal static class Words
{
    /// <summary>Returns a duration with as many digits as matter: 40 ms, 6.2 s, 14 s, 3 min.</summary>
    public static string Of(TimeSpan duration) => duration.TotalSeconds switch
    {
        < 1 => $"{duration.TotalMilliseconds:0} ms",
        < 10 => $"{duration.TotalSeconds:0.#} s",
        < 120 => $"{duration.TotalSeconds:0} s",
        < 7200 => $"{duration.TotalMinutes:0} min",
        < 259_200 => $"{duration.TotalHours:0.#} h",
        _ => $"{duration.TotalDays:0.#} days",
    };

    /// <summary>Returns the time of day; nothing for a log without times.</summary>
    public static string Clock(TimeSpan sinceEpoch) =>
        TokenClock.Made(sinceEpoch) ? "(no time)" : $"{new TimeSpan(sinceEpoch.Ticks % TimeSpan.TicksPerDay):hh\\:mm\\:ss\\.fff}";

    /// <summary>Returns the end of a sentence about a failed request; nothing if its error is not classified.</summary>
    public static string Because(ErrorKind error) => error switch
    {
        ErrorKind.TimedOut => ", because its requests timed out",
        ErrorKind.Cancelled => ", because its requests were cancelled, as by a shutdown",
        ErrorKind.Conflict => ", because another process had changed it",
        ErrorKind.Unavailable => ", because the connection was closed or the backend was unavailable",
        ErrorKind.RateLimited => ", because its requests were rate-limited",
        ErrorKind.SlowStorage => ", because the backend or its storage was slow",
        ErrorKind.Unreachable => ", because the backend's host was unreachable",
        ErrorKind.Refused => ", because its connections were refused",
        ErrorKind.Forbidden => ", because its requests were forbidden",
        _ => "",
    };

    /// <summary>Returns a job's tick as its log lines have it.</summary>
    public static string Tick(TimeSpan sinceEpoch) => $"{Day(sinceEpoch)}T{Clock(sinceEpoch).Replace(".000", "")}Z";

    /// <summary>Returns <c>a, b and c</c>.</summary>
    public static string List(IReadOnlyList<string> items) =>
        items.Count > 1 ? $"{string.Join(", ", items.SkipLast(1))} and {items[^1]}" : string.Concat(items);

    public static string Day(TimeSpan sinceEpoch) => $"{new DateOnly(1970, 1, 1).AddDays((int)sinceEpoch.TotalDays):yyyy-MM-dd}";
}
