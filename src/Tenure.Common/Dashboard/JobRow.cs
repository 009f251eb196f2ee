using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>A <see cref="JobSnapshot"/> as JSON. Without a record, it has only its name and its problem.</summary>
internal sealed record JobRow(string Name, string Id, JobProblem? Problem)
{
    private const int MaxFailedTicks = 100;

    /// <inheritdoc cref="JobSnapshot.Label"/>
    public string Label { get; init; } = Name;

    /// <inheritdoc cref="JobSnapshot.Source"/>
    public string? TenantOf { get; init; }

    /// <inheritdoc cref="JobSnapshot.Tenant"/>
    public string? Tenant { get; init; }

    /// <summary>An action that names it applies only to this state.</summary>
    public string? Version { get; init; }

    /// <inheritdoc cref="JobSnapshot.Note"/>
    public string? Note { get; init; }

    public string? Set { get; init; }

    public string? Expression { get; init; }

    public string? TimeZone { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>Whether a tenant is paused only because its whole job is.</summary>
    public bool IsPausedWithJob { get; init; }

    public bool IsRequested { get; init; }

    public bool IsRetrying { get; init; }

    /// <summary>Whether the run that the record shows as running has lost its leader, so that its result is unknown.</summary>
    public bool IsRunAbandoned { get; init; }

    /// <summary>Whether its next start is late. Unlike the problem, this also holds for a job that nobody declares.</summary>
    public bool IsUnattended { get; init; }

    /// <summary>False if no replica that reports has the job's code.</summary>
    public bool IsRegistered { get; init; } = true;

    /// <summary>False if the configuration of each replica with its code switches the job off.</summary>
    public bool IsEnabled { get; init; } = true;

    /// <summary>The next attempt or tick; null while the job is paused.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>The newest of the ticks that wait for an operator, the newest first.</summary>
    public IReadOnlyList<DateTimeOffset> FailedTicks { get; init; } = [];

    public long FailedTickCount { get; init; }

    public RunRow? Last { get; init; }

    /// <summary>The runs of the record, the newest first.</summary>
    public IReadOnlyList<TimelineBar> Timeline { get; init; } = [];

    /// <summary>Null unless the row represents all tenants of a job.</summary>
    public TenantSummary? Tenants { get; init; }

    public static JobRow Of(JobSnapshot job, ScheduleParser parse)
    {
        JobRow row = new(job.Name, job.Id, job.Problem)
        {
            Label = job.Label,
            TenantOf = job.Source,
            Tenant = job.Tenant,
            Note = job.Note,
            Set = job.Set,
        };
        if (job.State is not { } state) return row;
        RunRow[] runs = [.. state.Runs.Select(run => RunRow.Of(run, message: null))];
        long? next = state.IsPaused ? null : state.NextStart;
        return row with
        {
            Version = job.Version,
            Expression = state.Expression,
            TimeZone = state.TimeZone,
            IsPaused = state.IsPaused,
            IsPausedWithJob = state is { IsPaused: true, SharedPause.IsHeld: true },
            IsRequested = state.IsRequested || state.OpenReruns.Any() || state.HasOpenRange,
            IsRetrying = state.RetryAt is not null,
            IsRunAbandoned = job.Verdict.IsRunAbandoned,
            IsUnattended = job.Verdict.IsUnattended,
            Next = next is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(next.Value),
            FailedTicks = [.. job.ListFailedTicks(parse).Take(MaxFailedTicks)],
            FailedTickCount = job.FailedTickCount,
            Last = runs.FirstOrDefault(),
            Timeline = [.. runs.Select(run => new TimelineBar(run.Started, run.Milliseconds, run.Result, run.IsCancelled))],
        };
    }
}

internal sealed record TimelineBar(DateTimeOffset Started, long? Milliseconds, RunStatus Result, bool IsCancelled);

internal sealed record RunRow(
    DateTimeOffset Started,
    long? Milliseconds,
    RunStatus Result,
    string? Error,
    int Attempt,
    string Runner,
    DateTimeOffset Tick,
    bool IsManual,
    bool IsRerun,
    bool IsCancelled,
    string? Message)
{
    /// <summary>Only the page of an application has it.</summary>
    public OutputRow? Output { get; init; }

    public static RunRow Of(RunState run, string? message) => new(
        DateTimeOffset.FromUnixTimeMilliseconds(run.Started),
        run.Ended - run.Started,
        run.Status,
        run.Error,
        run.Attempt,
        run.Runner,
        DateTimeOffset.FromUnixTimeMilliseconds(run.Tick),
        run.IsManual,
        run.IsRerun,
        run.IsCancelled,
        message);
}
