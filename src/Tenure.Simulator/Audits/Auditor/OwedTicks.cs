namespace Tenure.Simulator.Audits;

/// <summary>
/// Computes a job's ticks from the application's side alone. An instant is owed if each living replica with the job has it
/// in its schedule. While no replica has the job, the last ones that had it decide, provided that it comes back.
/// </summary>
internal static class OwedTicks
{
    /// <summary>What happens this close to a tick may count as before or after it.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    public static IEnumerable<TimeSpan> UpTo(JobFacts job, TimeSpan end)
    {
        if (job.Holdings.Count == 0) yield break;
        end = end.AtMost(job.Holdings.Max(holding => holding.To) - Margin);
        for (TimeSpan instant = AuditScenario.Start; instant <= end; instant += Minute)
        {
            bool hasBegun = job.Holdings[0].From <= instant - Margin;
            if (hasBegun && Deciders(job, instant).All(holding => holding.Schedule.Has(instant))) yield return instant;
        }
    }

    /// <summary>The holdings whose schedules may apply at this instant.</summary>
    public static IEnumerable<Holding> Deciders(JobFacts job, TimeSpan instant)
    {
        TimeSpan lastHeld = job.Holdings.Where(holding => holding.From <= instant - Margin).Max(holding => holding.To).AtMost(instant);
        return job.Holdings.Where(holding => holding.Overlaps(lastHeld - Margin, instant + Margin));
    }
}
