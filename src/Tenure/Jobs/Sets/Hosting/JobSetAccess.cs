using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The first requests of a job set: see <see cref="AccessCheck"/>. They parse no record, so damage is not a refusal.</summary>
internal static class JobSetAccess
{
    /// <summary>How many jobs must confirm a refusal of the catalog.</summary>
    private const int MaxConfirmations = 3;

    /// <exception cref="LeaderElectionException">A request has failed, for a reason that concerns the whole set.</exception>
    public static async Task RequestAsync(LeaderElection set, JobSetWorkload workload, CancellationToken cancellationToken)
    {
        try
        {
            await set.OpenRecord(CatalogFormat.ChangesKey).ReadAsync(cancellationToken);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // A store may refuse a single record, as Redis does for a key of another type. The jobs can run without the catalog.
            foreach (string job in workload.Jobs.Keys.Take(MaxConfirmations))
            {
                using LeaderElection candidate = set.OpenJob(job);
                if (await AccessCheck.CanReadAsync(candidate.OpenRecord(ScheduleFormat.Key), cancellationToken)) return;
            }

            throw;
        }

        // A replica that only shows the jobs needs no permission to write.
        if (!workload.Jobs.Values.Any(job => workload.OptionsOf(job).Enabled)) return;
        try
        {
            await new JobCatalog(set).TryCreateAsync(cancellationToken);
            if (set.Backend.Capabilities.CheckLeasesAsync is { } checkLeases) await checkLeases(cancellationToken);
        }
        catch (LeaderElectionException exception) when (exception.IsTransient)
        {
            // An idle set writes nothing else, so nothing else shows a store that only serves reads.
            new JobSetJournal(set).CatalogFailed(exception);
            throw;
        }
    }
}
