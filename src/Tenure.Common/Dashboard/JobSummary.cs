using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>The little of a job's record that is needed to search, filter and sort thousands of jobs.</summary>
/// <remarks>The id is a name of the job that an operator's rename does not change, so links use it.</remarks>
internal sealed record JobSummary(string Name, string Id, JobVerdict Verdict, int FailedTicks, long? LastStart)
{
    /// <summary>The job of a tenant is named SOURCE:TENANT. For other names, it is null.</summary>
    public string? Source { get; } = Id.LastIndexOf(':') is > 0 and var colon ? Id[..colon] : null;

    /// <summary>The error of the last run, or else that of the newest failed tick.</summary>
    public string? Error { get; private init; }

    public static JobSummary Of(string id, ScheduleState? state, JobVerdict verdict) =>
        new(state?.Name ?? id, id, verdict, state?.FailedTicks?.Count ?? 0, state?.Last?.Started)
        {
            Error = state?.Last?.Error ?? state?.Runs.FirstOrDefault(run => state.FailedTicks?.Contains(run.Tick) == true)?.Error,
        };

    public bool HasName(string name) => Name == name || Id == name;
}

/// <summary>A job in a list. Each source adds what it needs to read the whole record.</summary>
internal abstract record JobListItem(JobSummary Summary, JobProblem? Problem)
{
    public bool Passes(JobFilter filter) => filter switch
    {
        JobFilter.Problems => Problem is not null || Summary.FailedTicks > 0,
        JobFilter.Running => Summary.Verdict.IsRunning,
        JobFilter.Paused => Summary.Verdict.IsPaused,
        _ => true,
    };
}
