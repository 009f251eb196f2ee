namespace Tenure;

/// <summary>How a replica runs the jobs of <c>AddJobs</c>. Their lease is in <see cref="LeaderElectionOptions"/>.</summary>
public sealed class JobSetOptions : IOptionTable
{
    /// <summary>The jobs of one set, including those of its sources.</summary>
    internal const int MaxJobs = 50_000;

    private const int MaxSlots = 1000;

    /// <summary>
    /// How many jobs this replica runs at a time; by default 10. Further jobs run on another replica, or wait. Keep it below
    /// the size of the connection pool that the jobs use.
    /// </summary>
    public int MaxConcurrentRuns { get; set; } = 10;

    /// <summary>How often this replica reads each source of <c>AddForEach</c>; by default every ten seconds.</summary>
    public TimeSpan SourceInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the runs and error messages of a tenant are kept after it has left its source. By default they stay until you
    /// remove its job.
    /// </summary>
    public TimeSpan? TenantRetention { get; set; }

    /// <summary>Whether the health check stays healthy while a job is failing or overdue.</summary>
    internal bool ToleratesFailedJobs { get; set; }

    string IOptionTable.Title => "a job set";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.WholeNumber<int>(MaxConcurrentRuns, value => MaxConcurrentRuns = value)
            .Must(runs => runs is >= 1 and <= MaxSlots, $"be from 1 to {MaxSlots}"),
        Setting.Duration(SourceInterval, value => SourceInterval = value).MustBePositive().MustBeShorterThanADay(),
        Setting.Duration(TenantRetention, value => TenantRetention = value).MustBePositive(),
    ];

    string IOptionTable.Subject(string election) => $"Job set '{election}'";
}
