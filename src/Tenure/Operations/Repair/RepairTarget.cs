using Tenure.Jobs;

namespace Tenure.Repair;

/// <summary>What an application has registered under one name, with its store and its fences.</summary>
/// <param name="Owner">The candidate with that name.</param>
/// <param name="Fences">The fences of all its elections.</param>
/// <param name="Clock">The clock of the ticks.</param>
internal sealed record RepairTarget(LeaderElection Owner, IReadOnlyList<IFence> Fences, TimeProvider Clock)
{
    /// <summary>How many requests go to the store at a time.</summary>
    public const int MaxRequests = 32;

    public string Name => Owner.Name;

    /// <inheritdoc cref="HostedElection.FurtherFences"/>
    public ILookup<string, IFence>? FurtherFences { get; init; }

    public bool IsGroup { get; init; }

    /// <summary>Whether its elections may have the records of jobs. A login may lack the permission for others.</summary>
    public bool HasJobs { get; init; }

    /// <summary>Whether the login is the application's. If that may not read positions, its jobs use none.</summary>
    public bool IsHosted { get; init; }

    /// <summary>Whether its jobs may have fences in a database that the operator has not named.</summary>
    public bool MayLackFences { get; init; }

    public long Now => Timetable.LatestNow(Clock);

    /// <summary>How long to wait for a leader's lease, or for the transaction of a tick.</summary>
    public static TimeSpan TimeoutOf(LeaderElection owner) =>
        (owner.MaxTakeover + (2 * owner.Options.LeaseDuration)).AtLeast(TimeSpan.FromMinutes(1));

    public static RepairTarget Of(HostedElection hosted) =>
        new(hosted.Election, hosted.Fences, hosted.Clock)
        {
            FurtherFences = hosted.FurtherFences,
            IsGroup = hosted.Registration.HasPartitions,
            HasJobs = hosted.Registration.Workload is JobSetWorkload,
            IsHosted = true,
        };
}
