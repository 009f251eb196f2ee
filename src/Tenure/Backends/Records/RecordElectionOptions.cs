namespace Tenure;

/// <summary>How a candidate uses the backend of an election on a versioned record.</summary>
public class RecordElectionOptions : IServiceOptions
{
    /// <summary>
    /// The longest time between two reads of the record; one second by default. If the backend sends no notifications, a
    /// takeover is late by up to this time.
    /// </summary>
    public TimeSpan PollInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The timeout of each request, including the retries of the backend's client.
    /// By default it follows the lease: it starts at five seconds, and grows while the backend is slow.
    /// </summary>
    public TimeSpan AttemptTimeout
    {
        get => GivenAttemptTimeout ?? TimeSpan.FromSeconds(5);
        set => GivenAttemptTimeout = value;
    }

    /// <summary>
    /// Whether a new candidate waits for one lease duration if the record does not exist. Set it for a backend that can
    /// lose its data while a leader runs. The very first leader of an election then starts that much later. A candidate
    /// that has seen the record always waits if the record disappears.
    /// </summary>
    public bool WaitIfMissing { get; set; }

    /// <summary>Null unless the user has set <see cref="AttemptTimeout"/>.</summary>
    internal TimeSpan? GivenAttemptTimeout { get; set; }

    string IServiceOptions.Service => "records";

    IReadOnlyList<Setting> IOptionTable.Settings => CommonSettings;

    private protected IReadOnlyList<Setting> CommonSettings =>
    [
        Setting.Duration(PollInterval, value => PollInterval = value).MustBePollInterval(),
        Setting.Duration(GivenAttemptTimeout, value => AttemptTimeout = value, nameof(AttemptTimeout))
            .MustBeBetween(TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(5), "a millisecond and five minutes"),
        Setting.Switch(WaitIfMissing, value => WaitIfMissing = value),
    ];

    /// <summary>Returns a copy of the options that all stores have. The caller may then change its own for another election.</summary>
    internal RecordElectionOptions CopyCommon() => new()
    {
        PollInterval = PollInterval,
        GivenAttemptTimeout = GivenAttemptTimeout,
        WaitIfMissing = WaitIfMissing,
    };

    /// <summary>Returns the timeouts that a candidate shares with its siblings and their records.</summary>
    internal AttemptTimeouts TimeoutsOf(ElectionContext context) => context.Family
        .Share(() => new AttemptTimeouts(AttemptTimeout, isFixed: GivenAttemptTimeout is not null, () => 1, context.Runtime.Time))
        .Follow(context.Options.LeaseDuration);

    IEnumerable<string> IServiceOptions.ProblemsOf(string election, LeaderElectionOptions options)
    {
        if (!OptionRules.IsUnicode(election))
            yield return "The election's name must be valid Unicode.";
    }
}
