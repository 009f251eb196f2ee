using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>What was reported to a logger of the user. Candidates without a host have nothing in common but that logger.</summary>
internal sealed class LoggerHistory
{
    /// <summary>A backend of the user's may name each record in its warnings. Beyond this many, they can repeat.</summary>
    private const int MaxSettings = 100;

    /// <summary>The oldest failure is dropped, and may be logged again.</summary>
    private const int MaxFailures = 64;

    /// <summary>The sources of a process notice an outage within this time of each other.</summary>
    private static readonly TimeSpan SharingTime = TimeSpan.FromSeconds(30);

    private static readonly ConditionalWeakTable<ILogger, LoggerHistory> ByLogger = [];

    private readonly ConcurrentDictionary<(int Event, string Setting), bool> _settings = [];
    private readonly List<FailureLog.Failure> _failures = [];

    public static LoggerHistory Of(ILogger logger) => ByLogger.GetOrCreateValue(logger);

    public bool IsNewSetting(EventId eventId, string setting)
    {
        if (_settings.Count >= MaxSettings) _settings.Clear();
        return _settings.TryAdd((eventId.Id, setting), true);
    }

    /// <summary>
    /// Whether no other source has recently sent the failure. Here the whole reason counts, because another address may be another service.
    /// </summary>
    public bool IsNewFailure(FailureLog.Failure failure)
    {
        lock (_failures)
        {
            _failures.RemoveAll(known => known.Age >= SharingTime);
            FailureLog.Failure? same = _failures.Find(known => known.Event == failure.Event && known.Reason == failure.Reason);
            if (same is not null) return same.Source == failure.Source;
            if (_failures.Count == MaxFailures) _failures.RemoveAt(0);
            _failures.Add(failure);
            return true;
        }
    }
}
