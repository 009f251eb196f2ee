namespace Tenure.Peers.Jobs;

internal enum Library
{
    /// <summary>A job set.</summary>
    Tenure,
    Quartz,

    /// <summary>Tenure with an election for each job, which is held all the time.</summary>
    RunOnSchedule,
    Hangfire,
}

/// <summary>One row of a table: a library with its default timeouts, or with short ones.</summary>
internal sealed record Scheduler(Library Library, bool IsTuned)
{
    /// <summary>Whether a set gets its jobs from <c>AddForEach</c>, and not from <c>Add</c>.</summary>
    public bool HasSource { get; init; }

    /// <summary>Whether a set runs the peers' job, which has a plain transaction.</summary>
    public bool IsUnfenced { get; init; }

    public bool IsTenure => Library is Library.Tenure or Library.RunOnSchedule;

    private string Name => Library switch
    {
        _ when HasSource => "Tenure's `AddForEach`",
        _ when IsUnfenced => "Tenure without a fence",
        Library.Quartz => "Quartz.NET",
        Library.RunOnSchedule => "Tenure's `RunOnSchedule`",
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
/// <param name="IsFirst">Whether it must create the fence, or store a peer's jobs.</param>
internal sealed record ReplicaSettings(Scheduler Scheduler, string ConnectionString, bool IsMySql, Workload Workload, bool IsFirst);
