using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Stores the new tenants and the saved schedules of a job that is disabled on this replica. Their ticks then count from now, also while
/// no worker runs. It removes nothing, and a worker runs only the ticks of its own schedule, whatever is stored here.
/// </summary>
/// <param name="dispatcher">Has the set and its clock.</param>
/// <param name="template">The declared job.</param>
/// <param name="check">Returns the list.</param>
internal sealed class ScheduleWriter(JobDispatcher dispatcher, JobDefinition template, ScheduleCheck check)
{
    /// <summary>Those of the last read. A read that was given up may still run, so each one fills a new set.</summary>
    private HashSet<NamedSchedule> _stored = [];

    private LeaderElection Set => dispatcher.Set;

    public async Task<IEnumerable<NamedSchedule>> ReadAsync(CancellationToken cancellationToken)
    {
        NamedSchedule[] listed = [.. await check.ReadAsync(cancellationToken)];
        NamedSchedule[] changed = [.. listed.Except(_stored).Where(item => template.Accepts(item.Name))];
        ScheduleState? whole = null;
        if (template.HasTenants && changed is not []) whole = await WholeJob.FindAsync(Set, template.Name, cancellationToken);

        // A job that no worker has had yet owes nothing.
        if (template.HasTenants && whole is null) changed = [];
        foreach (IGrouping<NamedSchedule, NamedSchedule> alike in changed.GroupBy(item => item with { Name = "" }))
        {
            JobDefinition job = template.With(alike.Key.Expression, alike.Key.TimeZone, alike.Key.Rejection, Set);

            // The workers may have other code. Only the record of a whole tenant job shows their declared schedule.
            bool replaces = job is { Rejection: null, Plan: { } plan }
                && (!alike.Key.IsDeclared || (whole is not null && !ScheduleChange.IsNeeded(plan, whole)));
            foreach (NamedSchedule[] batch in alike.Chunk(ScheduleCheck.MaxReads))
                await Task.WhenAll(batch.Select(item => StoreAsync(job.For(item.Name), replaces, cancellationToken)));
        }

        _stored = [.. listed];
        return listed;
    }

    private async Task StoreAsync(JobDefinition job, bool replaces, CancellationToken cancellationToken)
    {
        try
        {
            using JobHandle handle = await JobAlias.OpenAsync(Set, job.Name, job.FormerName, cancellationToken);
            SchedulePlan plan = job.FirstPlanIn(Set.Name, handle.Name)!;
            if (ReferenceEquals(Change(handle.State, plan), handle.State)) return;
            dispatcher.Catalog.SetListed(handle.Name, isListed: true);
            await handle.UpdateAsync(state => Change(state, plan), cancellationToken);
            dispatcher.Catalog.Announce(CatalogChannel.Sources);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // One damaged record must not hold back the others.
            dispatcher.Journal.VisitFailed(job.Name, exception, hasCampaigned: false);
        }

        ScheduleState? Change(ScheduleState? state, SchedulePlan plan)
        {
            if (state is null) return job.HasTenants ? JobScheduler.Initial(plan, remembered: null, dispatcher.Now) : null;
            bool differs = state.IsRemoved ? job.HasTenants : ScheduleChange.IsNeeded(plan, state);
            return replaces && differs && state.Set == Set.Name ? JobScheduler.Adopt(plan, state, dispatcher.Now) : state;
        }
    }
}
