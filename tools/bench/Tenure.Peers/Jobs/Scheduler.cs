namespace Tenure.Peers.Jobs;

internal enum Library
{
    Tenure,
    Quartz,

    /// <summary>Tenure with elections instead of jobs, which are held all the time.</summary>
    Elections,
    Hangfire,

    /// <summary>Each replica runs its share of a burst by itself.</summary>
    None,
}

/// <summary>One row of a table: a library with its default timeouts, or with short ones.</summary>
internal sealed record Scheduler(Library Library, bool IsTuned)
{
    /// <summary>Whether a burst uses <c>AddTenantJob</c>, and not <c>AddAtomicTenantJob</c>.</summary>
    public bool IsPlain { get; init; }

    public bool IsTenure => Library is Library.Tenure or Library.Elections;

    private string Name => Library switch
    {
        _ when IsPlain => "Tenure with plain jobs",
        Library.Quartz => "Quartz.NET",
        _ => $"{Library}",
    };

    public override string ToString() => Library == Library.None ? "no scheduler" : $"{Name}, {(IsTuned ? "tuned" : "defaults")}";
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

    /// <summary>Whether Tenure runs the jobs, except the probe, as the tenants of one job.</summary>
    public bool HasTenants { get; init; }

    /// <summary>The instants of a burst, whose job is that of <see cref="Shop"/>; null in the other parts.</summary>
    public DateTimeOffset[]? Burst { get; init; }

    public int PoolSize { get; init; } = 100;

    public string[] Names() => [.. Enumerable.Range(0, Count).Select(NameOf)];

    public IEnumerable<(string Name, string Cron)> Jobs()
    {
        for (int number = 0; number < Count; number++) yield return (NameOf(number), Crons[number % Crons.Length]);
        if (HasProbe) yield return (Probe, EachSecond);
    }

    private static string NameOf(int number) => $"job-{number}";
}

/// <summary>What a replica is started with. The previous release reads its JSON too, so keep the names.</summary>
/// <param name="IsFirst">Whether it must store a peer's jobs.</param>
internal sealed record ReplicaSettings(Scheduler Scheduler, string ConnectionString, bool IsMySql, Workload Workload, bool IsFirst)
{
    /// <summary>The replica's position in its group, from 0.</summary>
    public int Number { get; init; }
}
