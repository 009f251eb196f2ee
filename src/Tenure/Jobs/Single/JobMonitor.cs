using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Keeps a copy of a job's record for the health check and the gauges, which must not wait for a request. A query starts
/// a read in the background, at most once in a lease. So it costs nothing if nobody monitors.
/// </summary>
/// <param name="election">The job's candidate.</param>
/// <param name="clock">The clock of the ticks.</param>
internal sealed class JobMonitor(LeaderElection election, TimeProvider clock) : IWorkloadMonitor
{
    private readonly Lock _gate = new();
    private volatile Reading? _last;
    private (long Timestamp, long Instant)? _requested;
    private bool _isReading;

    public IEnumerable<string> ProblemKinds => JobReport.ProblemKinds;

    /// <inheritdoc cref="JobReport.Plan"/>
    public SchedulePlan? Plan { get; init; }

    private TimeSpan Lease => election.Options.LeaseDuration;

    private long Now => Timetable.Now(clock);

    /// <summary>The leader has read or written the record.</summary>
    public void Observed(ScheduleState? state) => _last = new Reading(state, Now, Error: null);

    public WorkloadStatus GetStatus()
    {
        JobReport report = Report();
        return new([.. report.Problems()]) { Details = report.Describe(), Data = report.Data() };
    }

    public JobReport Report()
    {
        Refresh();
        Reading? last = _last;
        long now = Now;
        // Only the leader starts ticks. On another replica, a tick may have started since the record was read.
        bool isCurrent = last is { Error: null, State: { } state } && state.Token == election.Health.Leadership?.Token.Number;
        long grace = (long)ScheduleRunner.GraceOf(election.Options).TotalMilliseconds;
        return new JobReport(election.Name, last?.State, isCurrent ? now : last?.At, last?.Error, now, grace)
        {
            Plan = Plan,
            Leader = last?.Leader,
        };
    }

    private void Refresh()
    {
        lock (_gate)
        {
            // Both clocks count, because a test can let a week of ticks pass within one lease.
            bool isRecent = _requested is var (timestamp, instant)
                && election.Runtime.Time.GetElapsedTime(timestamp) < Lease && Math.Abs(Now - instant) < Lease.TotalMilliseconds;
            if (_isReading || isRecent) return;
            _isReading = true;
            _requested = (election.Runtime.Time.GetTimestamp(), Now);
        }

        _ = election.Runtime.Run(ReadAsync);
    }

    private async Task ReadAsync()
    {
        using Activity untraced = Untraced.Start();
        Reading? before = _last;
        Reading reading;
        try
        {
            long sent = Now;
            JobSnapshot job = await election.Runtime.WithTimeoutAsync(Lease, ReadSnapshotAsync, CancellationToken.None);
            reading = new Reading(job.State, sent, Error: null, job.Leader);
        }
        catch (Exception exception)
        {
            reading = new Reading(before?.State, before?.At, exception.Message);
        }

        lock (_gate)
        {
            // What the leader has written since the request was sent may be newer than the response.
            Interlocked.CompareExchange(ref _last, reading, before);
            _isReading = false;
        }
    }

    private async Task<JobSnapshot> ReadSnapshotAsync(CancellationToken cancellationToken)
    {
        using JobHandle job = await JobAlias.OpenAsync(election, election.Name, formerName: null, cancellationToken);

        // The leader knows that its own run is in progress.
        KnownLeader? leader = election.Health.Leadership is null ? await job.ReadLeaderOfRunAsync(cancellationToken) : null;
        return new(job.State, leader);
    }

    /// <param name="State">Null if the record does not exist, or was never read.</param>
    /// <param name="At">When the record was last read; null if it never was.</param>
    /// <param name="Error">Why the last read has failed.</param>
    /// <param name="Leader">See <see cref="JobVerdict.Leader"/>.</param>
    private sealed record Reading(ScheduleState? State, long? At, string? Error, KnownLeader? Leader = null);
}
