using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>Reports the start and the failed requests of a job set to the log and the health check.</summary>
internal sealed class JobSetJournal(LeaderElection set)
{
    private FailureLog Failures => set.Context.Failures;

    public void Started(IEnumerable<JobDefinition> declared, IReadOnlyList<ScheduleList> sources, int slots)
    {
        JobDefinition[] jobs = [.. declared];
        set.Context.Log.JobSetStarted(set.Name, set.Options.CandidateId, jobs.Length, sources.Count(source => source.IsEnabled), slots);
        IEnumerable<string> disabledSources = sources.Where(source => !source.IsEnabled).Select(source => source.Name);
        foreach (string job in jobs.Where(job => !job.Options.Enabled).Select(job => job.Name).Union(disabledSources))
            set.Context.Log.SetJobDisabled(set.Name, job);
    }

    public void StoreResponded() => set.Health.PollSucceeded(leader: null);

    /// <summary>Returns the job's problem.</summary>
    public ElectionProblem VisitFailed(string job, Exception exception, bool hasCampaigned)
    {
        string reason = OneLine.Of(exception.Message);

        // An outage fails all jobs alike, and is logged for one of them.
        bool isTransient = exception is LeaderElectionException { IsTransient: true };
        string cause = isTransient ? reason.Replace(job, "", StringComparison.Ordinal) : reason;
        Failures.For(cause).JobUnavailable(set.Name, job, reason, exception is LeaderElectionException ? null : exception);
        if (isTransient) set.Health.PollFailed(reason);
        if (isTransient) set.Context.Family.Outage.OnFailure();
        return hasCampaigned
            ? new(ElectionProblem.ServiceUnreachable, reason)
            : new(JobFinding.Unreadable, $"the job's record cannot be used: {reason}");
    }

    /// <summary>
    /// Reports that a job's record was lost. A store usually loses all records at once, so that is logged for one job of each outlook.
    /// </summary>
    public void RecordLost(string job, ScheduleState remembered)
    {
        string outlook = ScheduleJournal.OutlookAfterLoss(remembered);
        Failures.For(outlook).JobRecordLost(job, outlook);
        StoreLosses.Report(set.Context, $"the record of the job '{job}'");
    }

    public void CatalogFailed(LeaderElectionException exception)
    {
        Failures.For(exception).CatalogUnavailable(set.Name, exception.Message);
        set.Health.Problems.Raise(
            new(JobSetMonitor.CatalogFailing, $"the catalog of jobs cannot be used: {exception.Message}"), 2 * set.Options.RetryDelay);
    }
}

/// <summary>The log events of job sets. Their ids, names and fields never change.</summary>
internal static partial class JobSetLogMessages
{
    [LoggerMessage(340, LogLevel.Information,
        "Job set '{Election}': '{Candidate}' has {Count} jobs and {Sources} sources, and runs up to {Limit} jobs at a time")]
    public static partial void JobSetStarted(this ILogger logger, string election, string candidate, int count, int sources, int limit);

    [LoggerMessage(341, LogLevel.Warning, "Job set '{Election}': a request for job '{Job}' failed, and will be retried: {Reason}")]
    public static partial void JobUnavailable(this ILogger logger, string election, string job, string reason, Exception? exception);

    [LoggerMessage(342, LogLevel.Warning, "Job set '{Election}': a request for its catalog failed, and will be retried: {Reason}")]
    public static partial void CatalogUnavailable(this ILogger logger, string election, string reason);

    [LoggerMessage(343, LogLevel.Information,
        "Job set '{Election}': the source of '{Job}' has {Count} schedules; {Changed} are new or changed, and {Removed} were removed")]
    public static partial void SourceChanged(this ILogger logger, string election, string job, int count, int changed, int removed);

    [LoggerMessage(344, LogLevel.Error, "Job set '{Election}': the source of '{Job}' failed, so its last list stays in use")]
    public static partial void SourceFailed(this ILogger logger, string election, string job, Exception exception);

    [LoggerMessage(345, LogLevel.Warning, "Job set '{Election}': the source of '{Job}' {Problem}")]
    public static partial void SourceSuspect(this ILogger logger, string election, string job, string problem);

    [LoggerMessage(346, LogLevel.Error, "Job set '{Election}': job '{Job}' {Reason}")]
    public static partial void ScheduleInvalid(this ILogger logger, string election, string job, string reason);

    [LoggerMessage(347, LogLevel.Information, "Job set '{Election}': job '{Job}' is not enabled on this replica")]
    public static partial void SetJobDisabled(this ILogger logger, string election, string job);

    [LoggerMessage(348, LogLevel.Warning,
        "Job set '{Election}': job '{Job}' has left its source, so {Count} failed or waiting ticks stay undone; the oldest is {Tick}")]
    public static partial void TicksAbandoned(this ILogger logger, string election, string job, long count, string tick);

    [LoggerMessage(349, LogLevel.Warning,
        "Job set '{Election}': job '{Job}' has left its source during a run, so its tick {Tick} gets no further attempt")]
    public static partial void LeftDuringRun(this ILogger logger, string election, string job, string tick);

    [LoggerMessage(350, LogLevel.Error, "Job set '{Election}' needs attention: {Details}")]
    public static partial void JobsNeedAttention(this ILogger logger, string election, string details);

    [LoggerMessage(351, LogLevel.Information, "Job set '{Election}': job '{Job}' has the schedule '{Expression}' in {TimeZone}")]
    public static partial void ScheduleRead(this ILogger logger, string election, string job, string expression, string timeZone);
}
