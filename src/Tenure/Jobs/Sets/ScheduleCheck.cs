using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Replaces each invalid schedule of a source with the job's last valid one. That comes from the job's record, so that a replica which
/// has just started, or has missed a change, agrees with the others.
/// </summary>
/// <param name="set">The election with the set's name.</param>
/// <param name="template">Has the declared schedule, for a job that has never had another.</param>
/// <param name="source">Returns the list.</param>
internal sealed class ScheduleCheck(
    LeaderElection set, JobDefinition template, Func<CancellationToken, Task<IEnumerable<NamedSchedule>>> source)
{
    private const int MaxReads = 32;

    // The results of the last read. A read that was given up may still run, so each one fills new dictionaries.
    private Dictionary<Schedule, string?> _problems = [];
    private Dictionary<NamedSchedule, NamedSchedule> _replacements = [];

    public async Task<IEnumerable<NamedSchedule>> ReadAsync(CancellationToken cancellationToken)
    {
        NamedSchedule[] listed = [.. await source(cancellationToken)];
        Dictionary<Schedule, string?> problems = listed.Select(ScheduleOf).Distinct().ToDictionary(schedule => schedule, FindProblem);
        IEnumerable<NamedSchedule> rejected = listed.Where(item => problems[ScheduleOf(item)] is not null && template.Accepts(item.Name));
        Dictionary<NamedSchedule, NamedSchedule> replacements = [];
        foreach (NamedSchedule[] batch in rejected.Distinct().Chunk(MaxReads))
        {
            foreach ((NamedSchedule item, NamedSchedule valid) in batch.Zip(await Task.WhenAll(batch.Select(ReplaceAsync))))
                replacements.Add(item, valid);
        }

        (_problems, _replacements) = (problems, replacements);
        return listed.Select(item => replacements.GetValueOrDefault(item, item));

        async Task<NamedSchedule> ReplaceAsync(NamedSchedule item)
        {
            if (_replacements.TryGetValue(item, out NamedSchedule? known)) return known;
            Schedule valid = await ReadStoredAsync(template.For(item.Name), cancellationToken)
                ?? new(template.Options.Expression, template.Options.TimeZone);
            return new(item.Name, valid.Expression, valid.TimeZone) { Rejection = problems[ScheduleOf(item)]!.TrimEnd('.') };
        }
    }

    private static Schedule ScheduleOf(NamedSchedule item) => new(item.Expression, item.TimeZone);

    private string? FindProblem(Schedule schedule)
    {
        if (!_problems.TryGetValue(schedule, out string? problem)) _ = schedule.IsValid(out problem);
        return problem;
    }

    private async Task<Schedule?> ReadStoredAsync(JobDefinition job, CancellationToken cancellationToken)
    {
        try
        {
            using JobHandle handle = await JobAlias.OpenAsync(set, job.Name, job.FormerName, cancellationToken);
            return handle.State is ScheduleState state && Timetable.OfStored(state.Expression, state.TimeZone) is { } stored
                ? new(stored.Expression, stored.TimeZone)
                : null;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // The job cannot run with any schedule then, and reports that itself.
            return null;
        }
    }
}
