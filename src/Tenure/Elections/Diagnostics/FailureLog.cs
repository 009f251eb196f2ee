using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// The log for failed requests. An outage can last for hours, and fails the requests of all elections alike. So a failure
/// keeps its level only if its reason is new for its event, and no other source has just logged the same. The others are
/// written at Debug. Each reason counts as new again after <see cref="RepeatInterval"/>.
/// </summary>
/// <param name="source">The name of the election or the record.</param>
/// <param name="logger">Sources that write to the same logger of the user know of each other's failures.</param>
internal sealed class FailureLog(string source, ILogger logger, TimeProvider time)
{
    /// <summary>The limit for one event in one interval. Several servers can fail in turn, each for its own reason.</summary>
    private const int MaxReasons = 8;

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(5);

    private readonly List<Failure> _known = [];

    /// <summary>Whether any failure has kept its level.</summary>
    public bool HasReported { get; private set; }

    /// <summary>The requests of this event succeed, so its next failure is new. Null stands for all events.</summary>
    public void Recovered(string? eventName = null)
    {
        lock (_known) _known.RemoveAll(known => eventName is null || known.Event == eventName);
    }

    /// <summary>Returns the logger for the line about this error.</summary>
    public ILogger For(Exception error) => For((error as LeaderElectionException)?.SharedCause ?? error.Message);

    /// <summary>Returns the logger for the line about a failure with this reason.</summary>
    public ILogger For(string reason) => new RepeatLog(logger, eventId => IsNew(eventId, reason));

    /// <summary>Returns null if the event is written at Debug anyway. Such a line must not hide another source's.</summary>
    private static ILogger? FindUsersLogger(ILogger outer, EventId eventId) => outer switch
    {
        BackgroundLogger background => FindUsersLogger(background.Target, eventId),
        DetailLog details => details.KeepsLevel(eventId) ? FindUsersLogger(details.Target, eventId) : null,
        _ => outer,
    };

    private bool IsNew(EventId eventId, string reason)
    {
        ILogger? target = FindUsersLogger(logger, eventId);
        Failure failure = new(source, eventId.Name, reason, time);
        if (target is null || !IsNewHere(failure) || !LoggerHistory.Of(target).IsNewFailure(failure)) return false;

        HasReported = true;
        return true;
    }

    /// <summary>
    /// Whether this log has not had the failure recently, and notes it if so. A message that differs only in a duration or a port gives
    /// no new reason.
    /// </summary>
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

    internal sealed record Failure(string Source, string? Event, string Reason, TimeProvider Time)
    {
        private readonly long _at = Time.GetTimestamp();

        public string Letters { get; } = string.Concat(Reason.Where(char.IsLetter));

        public TimeSpan Age => Time.GetElapsedTime(_at);
    }
}
