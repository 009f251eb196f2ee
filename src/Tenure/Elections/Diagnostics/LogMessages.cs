using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of all elections. Users filter by event id, so an id never changes.</summary>
internal static partial class LogMessages
{
    private static readonly Action<ILogger, string, long, string, Exception?> RefusedWithoutHighest =
        LoggerMessage.Define<string, long, string>(
            LogLevel.Warning,
            new EventId(14, nameof(LateWriteRefused)),
            "Election '{Election}': a write with token {Presented} was refused: {Refusal}");

    [LoggerMessage(1, LogLevel.Information, "Election '{Election}': '{Candidate}' leads with token {Token}")]
    public static partial void Elected(this ILogger logger, string election, string candidate, long token);

    [LoggerMessage(2, LogLevel.Information, "Election '{Election}': resigning the leadership with token {Token}")]
    public static partial void Resigning(this ILogger logger, string election, long token);

    [LoggerMessage(3, LogLevel.Warning, "Election '{Election}': lost the leadership with token {Token}: {Reason}")]
    public static partial void Lost(this ILogger logger, string election, long token, LossReason reason);

    [LoggerMessage(4, LogLevel.Warning, "Election '{Election}': the campaign failed: {Trouble}; trying again")]
    public static partial void CampaignFailed(this ILogger logger, string election, string trouble);

    [LoggerMessage(5, LogLevel.Warning, "Election '{Election}': could not renew the lease: {Trouble}")]
    public static partial void RenewalFailed(this ILogger logger, string election, string trouble);

    [LoggerMessage(6, LogLevel.Warning,
        "Election '{Election}': could not release the lease, so others must wait until it expires: {Trouble}")]
    public static partial void ReleaseFailed(this ILogger logger, string election, string trouble);

    [LoggerMessage(7, LogLevel.Error,
        "Election '{Election}': the work of token {Token} did not finish within {Limit}; others must wait until the lease expires")]
    public static partial void DrainTimedOut(this ILogger logger, string election, long token, TimeSpan limit);

    [LoggerMessage(8, LogLevel.Error, "Election '{Election}': a callback threw an exception after the loss of token {Token}")]
    public static partial void LostCallbackThrew(this ILogger logger, string election, long token, Exception exception);

    [LoggerMessage(12, LogLevel.Warning, "Election '{Election}': cannot read the current leader: {Trouble}")]
    public static partial void ObservationFailed(this ILogger logger, string election, string trouble);

    [LoggerMessage(13, LogLevel.Information, "Election '{Election}': can read the current leader again")]
    public static partial void ObservationGoesOn(this ILogger logger, string election);

    [LoggerMessage(14, LogLevel.Warning,
        "Election '{Election}': the fence refused a write with token {Presented}; its highest is {Highest}: {Refusal}")]
    public static partial void LateWriteRefused(this ILogger logger, string election, long presented, long highest, string refusal);

    /// <summary>A write may be refused without a round trip, and then nobody knows the highest token.</summary>
    public static void WorkRefused(this ILogger logger, string election, long presented, long? highest, string refusal)
    {
        if (highest is { } number) logger.LateWriteRefused(election, presented, number, refusal);
        else RefusedWithoutHighest(logger, election, presented, refusal, null);
    }

    [LoggerMessage(15, LogLevel.Warning,
        "Election '{Election}': another candidate could lead before the work of token {Token} had finished; "
        + "only a fence could refuse late writes")]
    public static partial void Overlapped(this ILogger logger, string election, long token);

    [LoggerMessage(16, LogLevel.Information,
        "Election '{Election}': a preferred candidate waits; handing over the leadership with token {Token}")]
    public static partial void HandingOver(this ILogger logger, string election, long token);

    [LoggerMessage(17, LogLevel.Warning, "Election '{Election}': cannot find out whether a preferred candidate waits: {Trouble}")]
    public static partial void BoardUnseen(this ILogger logger, string election, string trouble);

    [LoggerMessage(18, LogLevel.Error, "Election '{Election}': the campaign failed, and a retry cannot help: {Trouble}")]
    public static partial void CampaignGivenUp(this ILogger logger, string election, string trouble);

    [LoggerMessage(19, LogLevel.Information, "Election '{Election}': '{Candidate}' is campaigning")]
    public static partial void Standing(this ILogger logger, string election, string candidate);

    [LoggerMessage(22, LogLevel.Warning,
        "Election '{Election}': the work of token {Token} is still running {Patience} after its cancellation. "
        + "Pass 'lost' to everything that it awaits: "
        + "this process cannot campaign until the work returns")]
    public static partial void WorkStillRuns(this ILogger logger, string election, long token, TimeSpan patience);

    [LoggerMessage(23, LogLevel.Information, "Election '{Election}': '{Candidate}' waits; '{Leader}' leads with token {Token}")]
    public static partial void Waiting(this ILogger logger, string election, string candidate, string leader, long token);

    [LoggerMessage(24, LogLevel.Information,
        "Election '{Election}': a renewal was confirmed late: only {Left} of the leadership with token {Token} were left")]
    public static partial void RenewalLate(this ILogger logger, string election, long token, TimeSpan left);

    [LoggerMessage(25, LogLevel.Information,
        "Election '{Election}': this process was paused for at least {Pause} while it led with token {Token}")]
    public static partial void StoodStill(this ILogger logger, string election, long token, TimeSpan pause);

    [LoggerMessage(26, LogLevel.Debug,
        "Election '{Election}': a fence ({Fence} of '{Scope}') accepted '{Candidate}' with token {Presented}; "
        + "its highest is {Highest}; writes: {Writes}")]
    public static partial void WriteAccepted(
        this ILogger logger, string election, string fence, string scope, string candidate, long presented, long highest, long writes);

    [LoggerMessage(27, LogLevel.Information,
        "Election '{Election}': a fence ({Fence} of '{Scope}') refused '{Candidate}' with token {Presented}: "
        + "{Problem}; its highest is {Highest} "
        + "of '{Leader}'; writes: {Writes}")]
    public static partial void WriteRefused(
        this ILogger logger,
        string election,
        string fence,
        string scope,
        string candidate,
        long presented,
        FenceProblem problem,
        long? highest,
        string? leader, long writes);

    [LoggerMessage(60, LogLevel.Error, "Election '{Election}': the work of token {Token} reported no progress for {Limit}; stepping down")]
    public static partial void WorkStalled(this ILogger logger, string election, long token, TimeSpan limit);

    [LoggerMessage(85, LogLevel.Warning,
        "Election '{Election}': the thread pool of this process is starved, with {WorkItems} work items waiting. "
        + "The renewal may have waited for the pool and not for the backend. Limit the parallelism of blocking work")]
    public static partial void ThreadPoolStarved(this ILogger logger, string election, long workItems);

    [LoggerMessage(102, LogLevel.Debug, "Election '{Election}': polling, because notifications failed: {Reason}")]
    public static partial void NotificationsFailed(this ILogger logger, string election, string reason);

    [LoggerMessage(115, LogLevel.Warning, "Cannot read {Record}; the wait for its change continues: {Reason}")]
    public static partial void RecordUnreadable(this ILogger logger, string record, string reason);

    [LoggerMessage(116, LogLevel.Debug, "Polling {Record}, because notifications failed: {Reason}")]
    public static partial void RecordWatchFailed(this ILogger logger, string record, string reason);

    [LoggerMessage(613, LogLevel.Information,
        "Election '{Election}': this candidate has failed, so it lets the others lead first; without them, it leads again after {Pause}")]
    public static partial void GoesLast(this ILogger logger, string election, TimeSpan pause);
}
