using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// The log for failed requests. An outage can last for hours, and fails the requests of all elections alike. So a failure
/// keeps its level only if its reason is new for its event, and no other source has just logged the same. The others are
/// written at Debug. Each reason counts as new again after <see cref="RepeatInterval"/>.
/// </summary>
/// <param name="source">The name of the election or the record.</param>
/// <param name="logger">Sources with the same logger know of each other's failures.</param>
internal sealed class FailureLog(string source, ILogger logger, TimeProvider time) : ILogger
{
    /// <summary>The limit for one event in one interval. Several servers can fail in turn, each for its own reason.</summary>
    private const int MaxReasons = 8;

    /// <summary>How many failures the sources of one logger know of. The oldest is dropped, and may be logged again.</summary>
    private const int MaxShared = 64;

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(5);

    /// <summary>The sources of a process notice an outage within this time of each other.</summary>
    private static readonly TimeSpan SharingTime = TimeSpan.FromSeconds(30);

    private static readonly ConditionalWeakTable<ILogger, List<Failure>> RecentByLogger = [];

    private readonly List<Failure> _known = [];

    /// <summary>Whether any failure has kept its level.</summary>
    public bool HasReported { get; private set; }

    /// <summary>The requests of this event succeed, so its next failure is new. Null stands for all events.</summary>
    public void Recovered(string? eventName = null)
    {
        lock (_known) _known.RemoveAll(known => eventName is null || known.Event == eventName);
    }

    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    /// <summary>The event has its reason in a field named <c>Trouble</c> or <c>Reason</c>.</summary>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        Failure failure = new(source, eventId.Name, ReasonIn(state) ?? formatter(state, exception), time);
        if (IsNewHere(failure) && IsNewInLog(failure)) HasReported = true;
        else logLevel = LogLevel.Debug;
        if (logger.IsEnabled(logLevel)) logger.Log(logLevel, eventId, state, exception, formatter);
    }

    private static string? ReasonIn(object? state) => state is IEnumerable<KeyValuePair<string, object?>> fields
        ? fields.FirstOrDefault(pair => pair.Key is "Trouble" or "Reason").Value as string
        : null;

    /// <summary>A message that differs only in a duration or a port gives no new reason.</summary>
    private bool IsNewHere(Failure failure)
    {
        lock (_known)
        {
            _known.RemoveAll(known => known.Age >= RepeatInterval);
            List<Failure> ofEvent = _known.FindAll(known => known.Event == failure.Event);
            if (ofEvent.Count >= MaxReasons || ofEvent.Exists(known => known.Letters == failure.Letters)) return false;
            _known.Add(failure);
            return true;
        }
    }

    /// <summary>Here the whole message counts, because another address may be another service.</summary>
    private bool IsNewInLog(Failure failure)
    {
        List<Failure> recent = RecentByLogger.GetOrCreateValue((logger as BackgroundLogger)?.Target ?? logger);
        lock (recent)
        {
            recent.RemoveAll(known => known.Age >= SharingTime);
            Failure? same = recent.Find(known => known.Event == failure.Event && known.Reason == failure.Reason);
            if (same is not null) return same.Source == source;
            if (recent.Count == MaxShared) recent.RemoveAt(0);
            recent.Add(failure);
            return true;
        }
    }

    private sealed record Failure(string Source, string? Event, string Reason, TimeProvider Time)
    {
        private readonly long _at = Time.GetTimestamp();

        public string Letters { get; } = string.Concat(Reason.Where(char.IsLetter));

        public TimeSpan Age => Time.GetElapsedTime(_at);
    }
}
