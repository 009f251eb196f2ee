namespace Tenure.Peers.Jobs;

internal enum Library
{
    Tenure,
    Quartz,

    /// <summary>Tenure with elections instead of jobs, which are held all the time.</summary>
    Elections,
    Hangfire,
}

/// <summary>One row of a table: a library with its default timeouts, or with short ones.</summary>
internal sealed record Scheduler(Library Library, bool IsTuned)
{
    /// <summary>Whether the jobs are the tenants of one job, each with its own schedule.</summary>
    public bool HasSource { get; init; }

    /// <summary>Whether Tenure runs the peers' job, which has a plain transaction.</summary>
    public bool IsUnfenced { get; init; }

    public bool IsTenure => Library is Library.Tenure or Library.Elections;

    private string Name => Library switch
    {
        _ when HasSource => "Tenure with tenants",
        _ when IsUnfenced => "Tenure without a fence",
        Library.Quartz => "Quartz.NET",
        _ => $"{Library}",
    };

    public override string ToString() => $"{Name}, {(IsTuned ? "tuned" : "defaults")}";
}

/// <summary>The jobs of a group of replicas.</summary>
/// <param name="Crons">The jobs get them in turn. Each has six fields, in a spelling that all libraries accept, or is
/// empty for an election without a job.</param>
internal sealed record Workload(int Count, params string[] Crons)
{
    public const string EachSecond = "* * * * * ?";
    public const string Probe = "probe";

    /// <summary>Whether one more job, which is added last, ticks every second until the benchmark pauses it.</summary>
    public bool HasProbe { get; init; }

    /// <summary>Whether the job looks for a planned fault on MySQL, where that takes further statements.</summary>
    public bool HasFaults { get; init; }

    /// <summary>The concurrent runs of one replica; null for the library's default.</summary>
    public int? Workers { get; init; }

    public int PoolSize { get; init; } = 100;

    public IEnumerable<(string Name, string Cron)> Jobs()
    {
        for (int number = 0; number < Count; number++) yield return ($"job-{number}", Crons[number % Crons.Length]);
        if (HasProbe) yield return (Probe, EachSecond);
    }
}

/// <summary>What a replica is started with.</summary>
/// <param name="IsFirst">Whether it must store a peer's jobs.</param>
internal sealed record ReplicaSettings(Scheduler Scheduler, string ConnectionString, bool IsMySql, Workload Workload, bool IsFirst);
