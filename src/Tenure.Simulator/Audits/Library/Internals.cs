using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Simulator.Audits;

/// <summary>What the auditor and the stand-in for 8227fb2 need from the inside of the library. It has no rule about ticks.</summary>
internal static class Internals
{
    public static string RecordOf(string job) => StoreRecord.NameOf(job, ScheduleFormat.Key);

    /// <summary>What <see cref="ScheduledJob.GetStatusAsync"/> makes of a record. It hides a job that is not listed.</summary>
    public static (JobStatus Status, bool IsListed) StatusOf(string job, ReadOnlyMemory<byte> stored)
    {
        ScheduleState state = ScheduleFormat.ReadStored(stored.Span)
            ?? throw new InvalidOperationException($"The record of {job} cannot be read.");
        return (new JobStatus(job, state), !state.IsRemoved);
    }

    /// <summary>Returns a candidate in the election of a job, which may have been renamed.</summary>
    public static async Task<LeaderElection> OpenJobAsync(
        LeaderElection set, string name, string? formerName, CancellationToken cancellationToken) =>
        set.OpenJob(await JobAlias.ResolveAsync(set, name, formerName, cancellationToken));

    public static Task AnnounceAsync(LeaderElection set, string job, CancellationToken cancellationToken) =>
        new JobCatalog(set).AnnounceAsync([job], cancellationToken);

    public static Task SetListedAsync(LeaderElection set, string job, bool isListed, CancellationToken cancellationToken) =>
        isListed ? new JobCatalog(set).AddAsync([job], cancellationToken) : new JobCatalog(set).RemoveAsync([job], cancellationToken);

    /// <summary>Waits for an announcement after this version of the catalog, and returns the next version.</summary>
    public static async Task<string?> WaitForAnnouncementAsync(LeaderElection set, string? version, CancellationToken cancellationToken) =>
        (await new JobCatalog(set).ReadNextAsync(version, () => { }, cancellationToken)).Version;
}
