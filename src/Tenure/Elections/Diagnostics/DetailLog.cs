using Microsoft.Extensions.Logging;
using Tenure.Takeover;

namespace Tenure;

/// <summary>
/// The log of campaigns that users do not know of: those of a <see cref="PreferenceElection"/>, and those for the seats of a
/// group. Their leaderships are logged only as details, and their failures as for any election.
/// </summary>
/// <param name="logger">The election's log.</param>
/// <param name="keepsProblems">Whether only the routine events are details, as for a member's own seat.</param>
internal sealed class DetailLog(ILogger logger, bool keepsProblems = false) : ILogger
{
    public ILogger Target => logger;

    public bool KeepsLevel(EventId eventId) => keepsProblems ? !IsRoutine(eventId) : ConcernsUsers(eventId);

    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        logger.Log(KeepsLevel(eventId) ? logLevel : LogLevel.Debug, eventId, state, exception, formatter);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    private static bool IsRoutine(EventId eventId) => eventId.Name
        is nameof(LogMessages.Standing) or nameof(LogMessages.Elected) or nameof(LogMessages.Resigning)
        or nameof(TakeoverLogMessages.BeaconReached);

    private static bool ConcernsUsers(EventId eventId) => eventId.Name
        is nameof(LogMessages.CampaignFailed) or nameof(LogMessages.CampaignGivenUp)
        or nameof(TakeoverLogMessages.LeaderEvicted) or nameof(TakeoverLogMessages.BeaconUnreachable)
        or nameof(DepositionNotice.DeposedLeaderAwaited);
}
