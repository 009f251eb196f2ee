using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class JobChecks
{
    /// <summary>A quota that lasts for less is reported.</summary>
    private const int MinDaysLeft = 365;

    /// <summary>A store with less history than this is compacted regularly, perhaps by a client or a nightly script.</summary>
    private const int MaxKeptDays = 2;

    private const int Named = 5;

    /// <summary>The history of the jobs' records does not fill the store.</summary>
    public static IEnumerable<Finding> History(ClusterSnapshot seen) =>
        [seen.Jobs.Value is { } found ? History(seen, found) : Finding.Unknown(seen.Jobs.Problem!)];

    private static Finding History(ClusterSnapshot seen, JobLoad found)
    {
        if (found.Jobs.Count == 0) return Finding.Ok("none");
        double growth = found.Jobs.Sum(job => job.BytesPerDay);
        string writes = $"the history of {Figures.Count(found.Jobs.Count, "job")}{(found.IsPartial ? " or more" : "")} "
            + $"grows by about {Figures.Size(growth)} a day";
        if (growth == 0) return Finding.Ok(writes);
        if (seen.Responding.All(member => member.Compacts) || found.KeptDays < MaxKeptDays)
            return Finding.Ok($"{writes}, and is compacted");
        if (seen.Responding.Min(SpaceChecks.FreeBytes) is not { } free)
            return Finding.Unknown($"{writes}, and no member reports its quota");

        long days = (long)(Math.Max(0, free) / growth);
        if (days >= MinDaysLeft) return Finding.Ok($"{writes}, and has space for {days} days");
        string bySize = seen.Responding.Any(member => member.IsEtcd) ? "" : " --auto-compaction-by-size";
        return new Finding(
            Severity.Danger,
            $"{writes}, and no regular compaction was found: the database is full in about {Figures.Count(days, "day")}")
        {
            Subject = found.Jobs[0].Name,
            Details = [.. found.Jobs.Where(job => job.WritesPerDay > 0).Take(Named)
                .Select(job => $"'{job.Name}': {job.WritesPerDay} writes and {Figures.Size(job.BytesPerDay)} a day")],
            Rule = $"the history is compacted, or has space for {MinDaysLeft} days. Each tick writes its job's record twice, "
                + "and every version stays until a compaction. A full database stops all jobs and elections",
            Advice = $"let the cluster compact: restart the members one after the other with `--auto-compaction-retention 1h{bySize}`",
        };
    }
}
