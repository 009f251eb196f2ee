namespace Tenure;

/// <summary>How a replica runs an application's jobs. Their lease is in <see cref="LeaderElectionOptions"/>.</summary>
public sealed class JobSetOptions : IOptionTable
{
    /// <summary>The jobs of one set, including those of its sources.</summary>
    internal const int MaxJobs = 50_000;

    private const int MaxSlots = 1000;

    /// <summary>
    /// How many jobs this replica runs at a time. Further jobs run on another replica, or wait. Unless you set it, it is 10 or half of
    /// a smaller connection pool, and atomic jobs also leave room in a pooler such as PgBouncer.
    /// </summary>
    public int? MaxConcurrentRuns { get; set; }

    /// <summary>How often this replica reads the tenants and the schedules of its jobs; by default every ten seconds.</summary>
    public TimeSpan SourceInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the runs and error messages of a tenant are kept after it has left its source. By default they stay until you
    /// remove its job.
    /// </summary>
    public TimeSpan? TenantRetention { get; set; }

    internal int Slots => MaxConcurrentRuns ?? 10;

    string IOptionTable.Title => "a job set";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.WholeNumber<int>(MaxConcurrentRuns, value => MaxConcurrentRuns = value)
            .Must(runs => runs is null or >= 1 and <= MaxSlots, $"be from 1 to {MaxSlots}"),
        Setting.Duration(SourceInterval, value => SourceInterval = value).MustBePositive().MustBeShorterThanADay(),
        Setting.Duration(TenantRetention, value => TenantRetention = value).MustBePositive(),
    ];

    string IOptionTable.Subject(string election) => $"Job set '{election}'";
}
