using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard;

/// <summary>A job as a list shows it. Without a record, it has only its name and its problem.</summary>
internal sealed record JobRow(string Name, string Id, JobProblem? Problem)
{
    /// <summary>More about the problem, or about a conflict or a change of the schedule that is none, for people.</summary>
    public string? Note { get; init; }

    public string? Set { get; init; }

    public string? Expression { get; init; }

    public string? TimeZone { get; init; }

    public bool IsPaused { get; init; }

    public bool IsRequested { get; init; }

    public bool IsRetrying { get; init; }

    /// <summary>Whether the run that the record shows as running has lost its leader, so that its result is unknown.</summary>
    public bool IsRunAbandoned { get; init; }

    /// <summary>Whether its next start is late. Unlike the problem, this also holds for a job that nobody declares.</summary>
    public bool IsUnattended { get; init; }

    /// <summary>False if the replica that responds lacks the job's code.</summary>
    public bool IsRegistered { get; init; } = true;

    /// <summary>False if the configuration of the replica that responds switches the job off.</summary>
    public bool IsEnabled { get; init; } = true;

    /// <summary>The next attempt or tick; null while the job is paused.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>The ticks that wait for an operator, the newest first.</summary>
    public IReadOnlyList<DateTimeOffset> FailedTicks { get; init; } = [];

    public RunRow? Last { get; init; }

    /// <summary>The runs of the record, the newest first.</summary>
    public IReadOnlyList<TimelineBar> Timeline { get; init; } = [];

    /// <summary>Null unless the row represents all tenants of a job.</summary>
    public TenantSummary? Tenants { get; init; }

    public static JobRow Of(JobListItem job, ScheduleState? state)
    {
        JobRow row = new(job.Summary.Name, job.Summary.Id, job.Problem);
        if (state is null) return row;
        RunRow[] runs = [.. state.Runs.Select(run => RunRow.Of(run, message: null))];
        JobVerdict verdict = job.Summary.Verdict;
        long? next = state.IsPaused ? null : state.NextStart;
        return row with
        {
            Note = NoteOf(job, state),
            Set = state.Set,
            Expression = state.Expression,
            TimeZone = state.TimeZone,
            IsPaused = state.IsPaused,
            IsRequested = state.IsRequested || state.Reruns is { Count: > 0 },
            IsRetrying = state.RetryAt is not null,
            IsRunAbandoned = verdict.IsRunAbandoned,
            IsUnattended = verdict.IsUnattended,
            Next = next is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(next.Value),
            FailedTicks = [.. (state.FailedTicks ?? []).Select(DateTimeOffset.FromUnixTimeMilliseconds)],
            Last = runs.FirstOrDefault(),
            Timeline = [.. runs.Select(run => new TimelineBar(run.Started, run.Milliseconds, run.Result))],
        };
    }

    private static string? NoteOf(JobListItem job, ScheduleState state) => (job.Problem, job.Summary.Verdict) switch
    {
        (JobProblem.Overdue, { Lateness.Explanation: { } cause }) => $"the job is overdue, because {cause}",
        (null or JobProblem.Conflict, { HasRival: true }) when state.Rival is { } rival =>
            $"'{rival.Runner}' has the schedule '{rival.Expression}' ({rival.TimeZone})",
        (null, _) when state.DroppedTick is not null => "the new schedule has left a period without a tick; run the skipped one to make up",
        (null, _) when state.RepeatedTick is not null => "the new schedule's next tick repeats a period; an atomic job skips it",
        _ => null,
    };
}

internal sealed record TimelineBar(DateTimeOffset Started, long? Milliseconds, RunStatus Result);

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
