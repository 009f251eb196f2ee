using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Replaces each invalid schedule of a source with the job's last valid one. That comes from the job's record, so that a replica which
/// has just started, or has missed a change, agrees with the others. A job without one that this machine can run waits.
/// </summary>
/// <param name="dispatcher">Has the jobs, as far as this replica knows them.</param>
/// <param name="template">The declared job.</param>
/// <param name="source">Returns the list.</param>
internal sealed class ScheduleCheck(
    JobDispatcher dispatcher, JobDefinition template, Func<CancellationToken, Task<IEnumerable<NamedSchedule>>> source)
{
    public const int MaxReads = 32;

    /// <summary>Those of the last read. A read that was given up may still run, so each one fills a new dictionary.</summary>
    private Dictionary<Schedule, string?> _problems = [];

    /// <summary>Returns the schedule that another replica has stored in place of this one's, or null.</summary>
    public static Schedule? FindReplacement(TrackedJob? job) => job is { Rules.IsReplaced: true } ? StoredIn(job.State) : null;

    public async Task<IEnumerable<NamedSchedule>> ReadAsync(CancellationToken cancellationToken)
    {
        NamedSchedule[] listed = [.. await source(cancellationToken)];
        Dictionary<Schedule, string?> problems = listed.Select(ScheduleOf).Distinct().ToDictionary(schedule => schedule, FindProblem);
        _problems = problems;
        ILookup<bool, NamedSchedule> byRejection =
            listed.ToLookup(item => problems[ScheduleOf(item)] is not null && template.Accepts(item.Name));
        List<NamedSchedule> inUse = [.. byRejection[false]];
        foreach (NamedSchedule[] batch in byRejection[true].Chunk(MaxReads)) inUse.AddRange(await Task.WhenAll(batch.Select(ReplaceAsync)));
        return inUse;

        async Task<NamedSchedule> ReplaceAsync(NamedSchedule item)
        {
            Schedule valid = await FindLastValidAsync(template.For(item.Name), cancellationToken) ?? new(ScheduleChange.NoSchedule);
            return new(item.Name, valid.Expression, valid.TimeZone) { Rejection = problems[ScheduleOf(item)]!.TrimEnd('.') };
        }
    }

    private static Schedule ScheduleOf(NamedSchedule item) => new(item.Expression, item.TimeZone);

    /// <summary>Returns null if this machine cannot run it.</summary>
    private static Schedule? StoredIn(ScheduleState? state) =>
        state is not null && TimeZones.Find(state.TimeZone, out _) is { } zone && Timetable.Parse(state.Expression, zone, out _) is not null
            ? new(state.Expression, state.TimeZone)
            : null;

    private string? FindProblem(Schedule schedule)
    {
        if (!_problems.TryGetValue(schedule, out string? problem)) _ = schedule.IsValid(out problem);
        return problem;
    }

    private async Task<Schedule?> FindLastValidAsync(JobDefinition job, CancellationToken cancellationToken)
    {
        TrackedJob? known = dispatcher.Find(job.Name);
        if (FindReplacement(known) is { } replacement) return replacement;
        if (known is { Definition.Waits: true }) return StoredIn(known.State);

        // The record was read when the schedule was first rejected, or does not have this replica's newest one yet.
        if (known is { Definition: { Plan: not null } own } && (own.Rejection is not null || known.Rules is null or { IsNew: true }))
            return new(own.Options.Expression, own.Options.TimeZone);
        try
        {
            using JobHandle handle = await JobAlias.OpenAsync(dispatcher.Set, job.Name, job.FormerName, cancellationToken);
            return StoredIn(handle.State);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // The job cannot run with any schedule then, and reports that itself.
            return null;
        }
    }
}
