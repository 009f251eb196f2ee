using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>One planned run of a scheduled job. It is identified by the job and its planned instant.</summary>
public sealed record Tick
{
    /// <summary>Creates a tick, for example to call a job in a unit test.</summary>
    /// <param name="job">The job's name, which is the name of its election.</param>
    /// <param name="time">The planned instant. Parts of a millisecond are dropped.</param>
    /// <param name="attempt">The number of the attempt, from 1.</param>
    public Tick(string job, DateTimeOffset time, int attempt = 1)
    {
        FencingToken.ThrowIfNotName(job, nameof(job));
        ArgumentOutOfRangeException.ThrowIfLessThan(attempt, 1);
        (Job, Time, Attempt) = (job, DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds()), attempt);
    }

    /// <summary>The job's name, which is the name of its election.</summary>
    public string Job { get; }

    /// <summary>
    /// The planned instant, in UTC. Use it instead of the current time to decide what the run covers, because a run can
    /// start late. A job's ticks start in the order of their instants.
    /// </summary>
    public DateTimeOffset Time { get; }

    /// <summary>
    /// Counts the starts, from 1. After planned stops it can exceed <see cref="ScheduleOptions.Attempts"/>.
    /// </summary>
    public int Attempt { get; }

    /// <summary>Whether an operator has requested this run. It is false for a planned one.</summary>
    public bool IsManual { get; init; }

    /// <summary>Whether this is a past tick that an operator runs again. Later ticks may have run already.</summary>
    public bool IsRerun { get; init; }

    /// <summary>The tenant, in a job with tenants. Otherwise null.</summary>
    public string? ScheduleName { get; init; }

    /// <summary>
    /// The job and the planned instant, such as <c>report/2027-01-31T02:30:00Z</c>. It is the same in every attempt and
    /// on every replica, so it can serve as an idempotency key.
    /// </summary>
    public string Id => $"{Job}/{Format(Time)}";

    /// <inheritdoc cref="OwedTicks.UndoneBefore"/>
    internal long? UndoneBefore { get; init; }

    /// <summary>The attempt that has passed this object to its job.</summary>
    internal TickAttempt? Running { get; set; }

    /// <summary>
    /// Shows on the dashboard how far this run is, if the job has <see cref="ScheduleOptions.KeepOutput"/>. It only changes
    /// memory, so you can call it for each item and on any thread.
    /// </summary>
    /// <param name="done">How many items are done.</param>
    /// <param name="total">How many there are; 0 if that is unknown.</param>
    /// <param name="text">Is shown instead of the two numbers.</param>
    public void ReportProgress(long done, long total, string? text = null) =>
        TickAttempt.Of(this)?.Run.Output?.ReportProgress(done, total, text);

    /// <summary>Ticks are equal if they have the same job, instant and attempt.</summary>
    public bool Equals(Tick? other) =>
        other is not null && Job == other.Job && Time == other.Time && Attempt == other.Attempt;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Job, Time, Attempt);

    /// <summary>Returns <see cref="Id"/>.</summary>
    public override string ToString() => Id;

    internal static Tick Of(string job, RunState run) =>
        new(job, DateTimeOffset.FromUnixTimeMilliseconds(run.Tick), run.Attempt)
        {
            IsManual = run.IsManual,
            IsRerun = run.IsRerun,
        };

    /// <summary>Whether a database must skip this tick. Old ticks start again after the job's store has lost data.</summary>
    /// <param name="lastCommitted">The last tick that has committed there, in milliseconds of Unix time.</param>
    internal bool IsCoveredBy(long lastCommitted) => lastCommitted >= Time.ToUnixTimeMilliseconds();

    /// <summary>Formats an instant in ISO 8601, with milliseconds only if it has any.</summary>
    internal static string Format(DateTimeOffset time) => RunText.Instant(time);
}
