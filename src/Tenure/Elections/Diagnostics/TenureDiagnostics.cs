namespace Tenure;

/// <summary>
/// The names of the library's metrics, activities and tags. Dashboards are built on these names, so they never change.
/// </summary>
/// <remarks>
/// The counters and gauges of a host's elections have the tag <see cref="ElectionTag"/>. Elections without a host do not,
/// because their number is unlimited. Activities have the tags <c>tenure.election</c>, <c>tenure.candidate</c> and <c>tenure.token</c>.
/// </remarks>
public static partial class TenureDiagnostics
{
    /// <summary>The name of the meter that all metrics belong to.</summary>
    public const string MeterName = "Tenure";

    /// <summary>The name of the source of the activities <c>tenure.campaign</c>, <c>tenure.release</c> and <c>tenure.job.run</c>.</summary>
    public const string ActivitySourceName = "Tenure";

    /// <summary>
    /// Histogram, seconds: the time from the start of a campaign until the candidate leads, including the time in the
    /// queue.
    /// </summary>
    public const string TimeToLead = "tenure.campaign.time_to_lead";

    /// <summary>Counter, campaigns: how many failed, whether they were retried or given up.</summary>
    public const string CampaignFailures = "tenure.campaign.failures";

    /// <summary>Up-down counter, leaderships: how many this process has now.</summary>
    public const string Leaderships = "tenure.leadership.active";

    /// <summary>Counter, leaderships: how many ended, including resignations, by the tag <see cref="ReasonTag"/>.</summary>
    public const string Losses = "tenure.leadership.losses";

    /// <summary>
    /// Counter, leaderships: how many overlapped with another candidate's. This happens when the lease is taken away
    /// before the leader knows, or when the callbacks on the loss return after the lease has ended. Only a fence can
    /// refuse what the old leader writes in this time.
    /// </summary>
    public const string Overlaps = "tenure.leadership.overlaps";

    /// <summary>
    /// Histogram, seconds: the time from sending a renewal until it succeeds or fails, by the tag
    /// <see cref="OutcomeTag"/>.
    /// </summary>
    public const string RenewalDuration = "tenure.lease.renewal.duration";

    /// <summary>
    /// Histogram, seconds: how much time a leadership had left when a renewal was confirmed. Values near zero mean that
    /// the lease is too short for the network and the machine.
    /// </summary>
    public const string RemainingAtRenewal = "tenure.lease.remaining_at_renewal";

    /// <summary>
    /// Why a leadership ended: <c>resigned</c>, <c>deadline_passed</c>, <c>paused</c>, <c>lease_gone</c>, <c>removed</c>,
    /// <c>refused</c>, <c>handed_over</c> or <c>stalled</c>; see <see cref="LossReason"/>. A host that resigns because of its
    /// work reports <c>work_failed</c> or <c>token_refused</c>.
    /// </summary>
    public const string ReasonTag = "tenure.reason";

    /// <summary>The result of a renewal: <c>renewed</c>, <c>gone</c> or <c>failed</c>.</summary>
    public const string OutcomeTag = "tenure.outcome";

    /// <summary>Gauge: 1 while an election of a host has the problem in the tag <see cref="ProblemTag"/>, and otherwise 0.</summary>
    public const string Problems = "tenure.election.problems";

    /// <summary>
    /// A problem: <c>service_unreachable</c>, <c>no_leader</c>, <c>work_failing</c>, <c>token_refused</c> or <c>other_kind</c>.
    /// An election with a job also has <c>job_overdue</c>, <c>job_failing</c>, <c>job_in_future</c>,
    /// <c>job_conflict</c> and <c>job_unreadable</c>. One on an embedded member also has <c>member_overloaded</c>,
    /// <c>not_a_member</c>, <c>no_majority</c>, <c>other_cluster</c> and <c>unauthenticated</c>.
    /// </summary>
    public const string ProblemTag = "tenure.problem";

    /// <summary>The election's name.</summary>
    public const string ElectionTag = "tenure.election";

    /// <summary>Counter, runs: how many runs of a job ended, by the tag <see cref="ResultTag"/>. Each attempt is a run.</summary>
    public const string JobRuns = "tenure.job.runs";

    /// <summary>Histogram, seconds: the duration of a job's run, by the tag <see cref="ResultTag"/>.</summary>
    public const string JobRunDuration = "tenure.job.run.duration";

    /// <summary>Histogram, seconds: the time from a tick's planned instant to the start of its first attempt.</summary>
    public const string JobStartDelay = "tenure.job.start_delay";

    /// <summary>Counter, ticks: how many were missed and not run.</summary>
    public const string JobSkippedTicks = "tenure.job.skipped_ticks";

    /// <summary>Gauge, seconds of Unix time: when a job's last run started, on any replica.</summary>
    public const string JobLastRun = "tenure.job.last_run.timestamp";

    /// <summary>
    /// Gauge, seconds of Unix time: when a job's last successful run ended, on any replica. It is zero if runs have ended
    /// and none has succeeded.
    /// </summary>
    public const string JobLastSuccess = "tenure.job.last_success.timestamp";

    /// <summary>Gauge, seconds of Unix time: a job's next planned tick. It has no value while the job is paused.</summary>
    public const string JobNextTick = "tenure.job.next_tick.timestamp";

    /// <summary>A gauge of a job's failed ticks that were neither run again with success nor dismissed.</summary>
    public const string JobFailedTicks = "tenure.job.failed_ticks";

    /// <summary>A gauge of the members of a group.</summary>
    public const string GroupMembers = "tenure.group.members";

    /// <summary>A gauge of the partitions or names whose work runs in this process.</summary>
    public const string GroupRunning = "tenure.group.partitions.running";

    /// <summary>A gauge of a group's partitions that have no owner.</summary>
    public const string GroupUnowned = "tenure.group.partitions.unowned";

    /// <summary>A gauge of the names that run in this process.</summary>
    public const string GroupNamesRunning = "tenure.group.names.running";

    /// <summary>A gauge of the names that should run in a group.</summary>
    public const string GroupNamesExpected = "tenure.group.names.expected";

    /// <summary>A gauge of the names of a group that have run nowhere for too long.</summary>
    public const string GroupNamesMissing = "tenure.group.names.missing";

    /// <summary>A gauge of the names of a group that are set aside after crashes.</summary>
    public const string GroupNamesSetAside = "tenure.group.names.set_aside";

    /// <summary>A counter of the starts of a partition's work.</summary>
    public const string GroupStarts = "tenure.group.partitions.starts";

    /// <summary>A counter of the failures of a partition's work or fence.</summary>
    public const string GroupFailures = "tenure.group.partitions.failures";

    /// <summary>The result of a job's run: <c>succeeded</c>, <c>failed</c> or <c>interrupted</c>.</summary>
    public const string ResultTag = "tenure.result";

    internal const string TickTag = "tenure.tick";
    internal const string AttemptTag = "tenure.attempt";
    internal const string CandidateTag = "tenure.candidate";
    internal const string TokenTag = "tenure.token";
}
