using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>One job in a list, from what this replica already knows.</summary>
/// <param name="Name">The job's name in the code or the catalog. Its record may have a newer one.</param>
/// <param name="State">The record with only its newest runs; null if it was never found.</param>
/// <param name="IsRegistered">False if only the catalog has the job, and this replica lacks its code.</param>
/// <param name="IsEnabled">False if this replica's configuration has turned it off.</param>
/// <param name="Finding">The most serious problem that the health check reports for it.</param>
internal sealed record JobOverview(string Name, ScheduleState? State, bool IsRegistered, bool IsEnabled, JobFinding? Finding)
{
    /// <inheritdoc cref="JobVerdict.Leader"/>
    public KnownLeader? Leader { get; init; }

    /// <summary>Whether the state was read for this list, and not only remembered.</summary>
    public bool IsFresh { get; private init; }

    public JobOverview With(JobSnapshot read) => this with { State = read.State, Leader = read.Leader, IsFresh = true };
}
