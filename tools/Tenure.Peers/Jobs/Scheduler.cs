namespace Tenure.Peers.Jobs;

internal enum Library
{
    Tenure,
    Quartz,
    Hangfire,
}

/// <summary>One row of a table: a library with its default timeouts, or with short ones.</summary>
internal sealed record Scheduler(Library Library, bool IsTuned)
{
    public static IReadOnlyList<Scheduler> All { get; } =
        [.. Enum.GetValues<Library>().SelectMany(library => new Scheduler[] { new(library, false), new(library, true) })];

    public override string ToString() => $"{(Library == Library.Quartz ? "Quartz.NET" : Library)}, {(IsTuned ? "tuned" : "defaults")}";
}

/// <summary>What a replica is started with.</summary>
/// <param name="Cron">Six fields, in a spelling that all libraries accept; empty for elections without a job.</param>
/// <param name="IdleJobs">How many jobs to add that never run; 0 for one job that runs.</param>
internal sealed record ReplicaSettings(Scheduler Scheduler, string ConnectionString, string Cron, int IdleJobs = 0)
{
    public IEnumerable<string> JobNames() => Enumerable.Range(0, Math.Max(1, IdleJobs)).Select(number => $"job-{number}");
}
