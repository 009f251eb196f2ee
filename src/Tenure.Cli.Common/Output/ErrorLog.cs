using Microsoft.Extensions.Logging;
using Tenure.Groups;
using Tenure.Jobs;
using Tenure.Takeover;

namespace Tenure.Cli.Output;

/// <summary>
/// Writes the library's warnings to standard error, so that a user who waits for a cluster knows the reason. A problem
/// that continues is reported once, even if others occur in between.
/// </summary>
internal sealed class ErrorLog(TextWriter output) : ILoggerFactory, ILoggerProvider, ILogger
{
    private readonly Lock _gate = new();

    // The last message of each kind of problem.
    private readonly Dictionary<int, string> _lastLogged = [];

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        // A group logs the readiness for a takeover as a detail.
        if (!(IsEnabled(logLevel) || IsConfirmation(eventId)) || IsReportedByCommand(eventId)) return;

        lock (_gate)
        {
            // Good news is not written, but it resets the list. If the same problem comes back later, it is reported
            // again.
            if (logLevel < LogLevel.Warning) _lastLogged.Clear();

            if (logLevel >= LogLevel.Warning || IsConfirmation(eventId))
                Notify(eventId.Id, formatter(state, exception) + (exception is RunFailedException ? $": {exception.Message}" : ""));
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException("It writes to standard error alone.");

    void IDisposable.Dispose()
    {
    }

    private static bool IsReportedByCommand(EventId eventId) => eventId.Name
        is nameof(Tenure.LogMessages.Lost) or nameof(Tenure.LogMessages.CampaignGivenUp) or nameof(GroupLogMessages.PartitionOverdue);

    /// <summary>A job or a standby may wait for hours, and a member may own nothing. Users need to see that all is well.</summary>
    private static bool IsConfirmation(EventId eventId) => eventId.Name
        is nameof(ScheduleLogMessages.JobClaimed) or nameof(TakeoverLogMessages.BeaconReached)
        or nameof(ScheduleLogMessages.TicksOmitted)
        or nameof(OperationLogMessages.JobDisabled) or nameof(OperationLogMessages.JobRenamed)
        or nameof(GroupLogMessages.GroupJoined) or nameof(GroupLogMessages.OwnershipChanged) or nameof(GroupLogMessages.PartitionReturned);

    private void Notify(int kind, string failure)
    {
        if (_lastLogged.GetValueOrDefault(kind) == failure) return;
        _lastLogged[kind] = failure;
        output.WriteLine($"tenure: {OneLine.Of(failure)}");
    }
}
