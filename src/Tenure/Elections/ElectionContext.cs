using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure;

/// <summary>What all parts of one candidate share: its backend, its campaigns and its work.</summary>
internal sealed class ElectionContext(string name, LeaderElectionOptions options, ElectionRuntime runtime, ILogger logger)
{
    /// <summary>The election's name.</summary>
    public string Name => name;

    public LeaderElectionOptions Options => options;

    public ElectionRuntime Runtime => runtime;

    /// <summary>The user's logger, which may block or throw.</summary>
    public ILogger Logger => logger;

    /// <summary>Writes to <see cref="Logger"/> in the background, so that it can neither delay nor end an election.</summary>
    public ILogger Log { get; private init; } = new BackgroundLogger(logger, runtime);

    /// <summary>The <see cref="Log"/> for failed requests.</summary>
    public FailureLog Failures => LazyInitializer.EnsureInitialized(ref field, () => new FailureLog(name, Log, runtime.Time));

    public Instruments Instruments { get; init; } = Instruments.Default;

    public CandidateFamily Family { get; init; } = new(name);

    /// <summary>
    /// Whether the candidate serves one read or one leadership, in another candidate's <see cref="Family"/>. Its backend then
    /// borrows the family's connections and checks, whatever kind of work it is for.
    /// </summary>
    public bool IsShortLived { get; init; }

    /// <summary>Whether many siblings make the same requests at about the same time, so that a short wait fills a batch.</summary>
    public bool IsInBurst { get; init; }

    /// <summary>Most short-lived candidates end within this time, so they begin to watch the service only then.</summary>
    public TimeSpan UsualShortLife => TimeSpan.FromMilliseconds(IsInBurst ? 1250 : 250);

    /// <summary>Creates the context of a candidate without a host.</summary>
    public static ElectionContext Create(
        string name, LeaderElectionOptions options, TimeProvider? timeProvider, ILoggerFactory? loggerFactory)
    {
        // Unlike the generic overload, this returns the same logger each time, so candidates share their failures.
        ILogger logger = (loggerFactory ?? NullLoggerFactory.Instance).CreateLogger(typeof(LeaderElection).FullName!);
        return new ElectionContext(name, options, ElectionRuntime.Of(timeProvider), logger);
    }

    /// <summary>Returns the context of this candidate in another election at the same service.</summary>
    public ElectionContext For(string election, LeaderElectionOptions? otherOptions = null) =>
        new(election, otherOptions ?? options, runtime, logger) { Log = Log };

    /// <summary>Returns the context for a sibling's backend, which writes to this candidate's log.</summary>
    public ElectionContext ForBackendOf(ElectionContext sibling) => new(sibling.Name, sibling.Options, runtime, logger)
    {
        Log = Log,
        Family = sibling.Family,
        IsShortLived = sibling.IsShortLived,
        IsInBurst = sibling.IsInBurst,
    };

    /// <summary>
    /// Returns the log for a lasting condition of one election. Each short-lived candidate finds it again,
    /// so all but the first of a family write it at Debug.
    /// </summary>
    public ILogger OncePerFamily(ILogger log) =>
        IsShortLived ? new RepeatLog(log, eventId => Family.IsFirstReport(eventId.Id)) : log;

    /// <summary>
    /// Returns the log for a setting of the service. Each election, seat and claim finds it again, so all but the first that
    /// share a logger, as those of a host do, write it at Debug.
    /// </summary>
    public ILogger OncePerHost(ILogger log, string setting = "") =>
        new RepeatLog(log, eventId => LoggerHistory.Of(logger).IsNewSetting(eventId, setting));
}
