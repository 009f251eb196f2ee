using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tenure.Groups;
using Tenure.InMemory;
using Tenure.Records;
using Tenure.Takeover;

namespace Tenure;

/// <summary>
/// One candidate of an election, for programs without a service container. With a container, use
/// <c>services.AddLeaderElection</c>.
/// </summary>
/// <remarks>
/// Resign from all leaderships before you dispose of the candidate. Without a connection it cannot release the lease,
/// and others must wait until the lease expires.
/// </remarks>
public sealed class LeaderElection : ILeaderElection, IDisposable
{
    private readonly LeaderElectionOptions _options;
    private readonly IElectionBackend _backend;
    private readonly ElapsedClock _clock;
    private readonly ElectionRuntime _runtime;
    private readonly ElectionJournal _journal;
    private readonly PreferenceElection? _preference;
    private readonly FastTakeover? _takeover;
    private readonly ILogger _logger;
    private readonly BackendFactory? _connect;
    private readonly CancellationTokenSource _disposed = new();
    private LeaderElection? _claimant;
    private int _isDisposed;

    /// <param name="preferenceBackend">The backend of the preference election; null if the candidate has no preference.</param>
    /// <param name="connect">Connects this candidate to another election at the same service. A member of a group needs it.</param>
    internal LeaderElection(
        string name,
        LeaderElectionOptions options,
        IElectionBackend backend,
        ElectionRuntime runtime,
        ILogger logger,
        IElectionBackend? preferenceBackend = null,
        Instruments? instruments = null,
        BackendFactory? connect = null)
    {
        Name = name;
        _options = options;
        _backend = backend;
        _clock = runtime.Clock;
        _runtime = runtime;
        _logger = logger;
        _connect = connect;
        _journal = new ElectionJournal(name, options, logger, instruments ?? Instruments.Default, runtime);
        Monitor = new LeaderMonitor(backend, options, _journal.Health, runtime);
        _preference = preferenceBackend is null || options.Preference == Preference.None
            ? null
            : new PreferenceElection(name, options, preferenceBackend, runtime, logger, RunCampaignAsync);
        _takeover = options.FastTakeover && backend.NeedsBeacon ? new FastTakeover(this, _disposed.Token) : null;
    }

    /// <inheritdoc/>
    public string Name { get; }

    internal LeaderElectionOptions Options => _options;

    /// <summary>A clock of the caller's own rules out a warm-up, because only the caller advances that clock.</summary>
    internal bool WarmsUp =>
        _options.WarmUp && (_backend is IWarmUpBackend || _options.FastTakeover) && _runtime.Time == MachineTime.Instance;

    internal IElectionBackend Backend => _backend;

    internal ElectionRuntime Runtime => _runtime;

    internal ElectionJournal Journal => _journal;

    internal ILogger Logger => _logger;

    /// <summary>What this candidate does now, and which problems it has.</summary>
    internal ElectionHealth Health => _journal.Health;

    /// <summary>Knows who leads, after somebody has started it.</summary>
    internal LeaderMonitor Monitor { get; }

    /// <summary>Whether a victory for a seat of this group waits for a <see cref="DepositionNotice"/>.</summary>
    internal bool SeatsAwaitDeposed { get; set; }

    /// <summary>A member's candidate for its <see cref="NameClaim"/>. It lasts as long as this one, and may share its client.</summary>
    internal LeaderElection Claimant => _claimant ??= OpenClaimant(_options.ForNameClaim());

    /// <summary>Creates a candidate of an election on etcd, or on a server that speaks etcd's API.</summary>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection CreateEtcd(
        string name,
        EtcdOptions etcd,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        Create(name, etcd, options, timeProvider, loggerFactory);

    /// <summary>
    /// Creates a candidate of an election on etcd that shares its connections and its lease with other candidates of
    /// this process.
    /// </summary>
    /// <param name="name">The election's name.</param>
    /// <param name="etcd">The shared connections and lease, with their clock and log. Disposing of the candidate does
    /// not dispose of them.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection CreateEtcd(string name, EtcdCluster etcd, LeaderElectionOptions? options = null)
    {
        options ??= new LeaderElectionOptions();
        ThrowIfBroken(name, options.Problems());
        return etcd.CreateElection(name, options);
    }

    /// <summary>Creates a candidate of an election on Consul.</summary>
    /// <param name="consul">How to reach the Consul agents.</param>
    /// <inheritdoc cref="Create"/>
    public static LeaderElection CreateConsul(
        string name,
        ConsulOptions consul,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        Create(name, consul, options, timeProvider, loggerFactory);

    /// <summary>Creates a candidate of an election in the memory of this process.</summary>
    /// <param name="elections">Candidates compete if they share this object.</param>
    /// <inheritdoc cref="Create"/>
    public static LeaderElection CreateInMemory(
        string name,
        InMemoryElections elections,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        options ??= new LeaderElectionOptions();
        ThrowIfBroken(name, options.Problems());
        return Connect(
            name,
            options,
            (election, candidate) => new InMemoryElectionBackend(elections.Of(election), candidate),
            ElectionRuntime.Of(timeProvider),
            LoggerOf(loggerFactory));
    }

    /// <summary>Creates a candidate of an election in a directory, among the processes of this machine.</summary>
    /// <param name="local">Which directory to use; by default the user's own.</param>
    /// <inheritdoc cref="Create"/>
    public static LeaderElection CreateLocal(
        string name,
        LocalOptions? local = null,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        Create(name, local ?? new LocalOptions(), options, timeProvider, loggerFactory);

    /// <summary>Creates a candidate of an election on ZooKeeper.</summary>
    /// <param name="zooKeeper">How to reach the ZooKeeper ensemble.</param>
    /// <inheritdoc cref="Create"/>
    public static LeaderElection CreateZooKeeper(
        string name,
        ZooKeeperOptions zooKeeper,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        Create(name, zooKeeper, options, timeProvider, loggerFactory);

    /// <summary>Creates a candidate of an election on the given backend.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="backend">The backend for this candidate alone. It is disposed of with the candidate.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <param name="board">Needed only if the candidate has a preference (see
    /// <see cref="LeaderElectionOptions.Preference"/>): a backend for a second election, for this candidate alone. The
    /// second election has this election's name with <c>.preferred</c> at the end.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        IElectionBackend backend,
        LeaderElectionOptions options,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null,
        IElectionBackend? board = null)
    {
        ThrowIfBroken(name, options.Problems());
        if (board is null && options.Preference != Preference.None)
            ThrowIfBroken(
                name, [$"{nameof(options.Preference)}: also pass a backend for the second election '{PreferenceElection.NameOf(name)}'."]);
        ElectionRuntime runtime = ElectionRuntime.Of(timeProvider);
        CustomBackend? customPreference = board is null ? null : new(board, runtime);
        return new LeaderElection(name, options, new CustomBackend(backend, runtime), runtime, LoggerOf(loggerFactory), customPreference);
    }

    /// <summary>
    /// Creates a candidate for the service that the options describe. It checks all options before it connects.
    /// </summary>
    internal static LeaderElection Create<TOptions>(
        string name, TOptions service, LeaderElectionOptions? options, TimeProvider? timeProvider, ILoggerFactory? loggerFactory)
        where TOptions : class, IServiceOptions
    {
        options ??= new LeaderElectionOptions();
        ThrowIfBroken(
            name,
            [.. options.Problems(), .. service.Problems(), .. service.ProblemsOf(PreferenceElection.LongestName(name, options), options)]);

        ElectionRuntime runtime = ElectionRuntime.Of(timeProvider);
        ILogger logger = LoggerOf(loggerFactory);
        return Connect(name, options, (election, candidate) => service.Connect(election, candidate, runtime, logger), runtime, logger);
    }

    /// <summary>Connects to the election, and to its preference election if the candidate has a preference.</summary>
    internal static LeaderElection Connect(
        string name, LeaderElectionOptions options, BackendFactory connect, ElectionRuntime runtime, ILogger logger) =>
        new(
            name,
            options,
            connect(name, options),
            runtime,
            logger,
            options.Preference == Preference.None ? null : connect(PreferenceElection.NameOf(name), options),
            connect: connect);

    /// <inheritdoc/>
    public async ValueTask<Leadership> CampaignAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (WarmsUp) WarmUp.Schedule(_backend as IWarmUpBackend);
        if (_journal.IsHosted) Monitor.StartPolling();
        return await (_preference?.CampaignAsync(cancellationToken) ?? RunCampaignAsync(cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<Leadership?> TryCampaignAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        UnopposedCampaign campaign = new(this, _options, _runtime.Time, retryFor: TimeSpan.Zero);
        if (await campaign.FindLeaderAsync(cancellationToken) is not null) return null;
        return (await campaign.RunAsync(cancellationToken)).Leadership;
    }

    /// <inheritdoc/>
    public async ValueTask<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return await _backend.GetLeaderAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken = default) =>
        ChangesAsync(_backend.ObserveAsync(cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public IVersionedObject OpenRecord(string key)
    {
        ServiceRecord.ThrowIfNotKey(key);
        return OpenServiceRecord(key);
    }

    internal ServiceRecord OpenServiceRecord(string key) =>
        new(_backend.OpenRecord(key), _options.LeaseDuration, _runtime, _logger, _disposed.Token);

    /// <inheritdoc cref="IElectionBackend.GetLivingLeaderAsync"/>
    internal Task<LeaderInfo?> GetLivingLeaderAsync(CancellationToken cancellationToken) =>
        _backend.GetLivingLeaderAsync(cancellationToken);

    /// <inheritdoc cref="IDeposingBackend.DeposeAsync"/>
    internal Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken) =>
        ((IDeposingBackend)_backend).DeposeAsync(cancellationToken);

    /// <summary>Creates a candidate for a seat of the group with this election's name. Dispose of it before this one.</summary>
    /// <param name="number">The seat's number.</param>
    /// <param name="isOwn">False for another member's seat, whose campaigns users do not see in logs and metrics.</param>
    internal LeaderElection OpenSeat(int number, bool isOwn)
    {
        string name = Seat.NameOf(Name, number);
        Instruments instruments = isOwn ? _journal.Instruments : Instruments.Disabled;
        DetailLog logger = new(_logger, keepsProblems: isOwn);
        return new(name, _options.WithoutTokensAbove(), _connect!(name, _options), _runtime, logger, instruments: instruments)
        {
            SeatsAwaitDeposed = SeatsAwaitDeposed,
        };
    }

    /// <summary>Makes this candidate part of a host, which reports its health and outlasts credentials that stop working.</summary>
    internal LeaderElection JoinHost()
    {
        _journal.JoinHost();
        return this;
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1) return;
        _disposed.Cancel();
        _journal.LeaveHost();
        Monitor.Dispose();
        _claimant?.Dispose();
        _backend.Dispose();
        _preference?.Dispose();
    }

    private LeaderElection OpenClaimant(LeaderElectionOptions options) =>
        new(Name, options, _connect!(Name, options), _runtime, NullLogger.Instance, instruments: Instruments.Disabled);

    private ValueTask<Leadership> RunCampaignAsync(CancellationToken cancellationToken) =>
        _takeover is null ? RunCandidacyAsync(cancellationToken) : _takeover.CampaignAsync(RunCandidacyAsync, cancellationToken);

    private ValueTask<Leadership> RunCandidacyAsync(CancellationToken cancellationToken) =>
        new Candidacy(Name, _options, _backend, _clock, _runtime, _journal).RunAsync(cancellationToken);

    /// <summary>Returns the backend's first report, and after that only changes.</summary>
    private static async IAsyncEnumerable<LeaderInfo?> ChangesAsync(
        IAsyncEnumerable<LeaderInfo?> reports, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        bool isFirst = true;
        LeaderInfo? last = null;
        await foreach (LeaderInfo? leader in reports.WithCancellation(cancellationToken))
        {
            try
            {
                if (isFirst || leader != last) yield return leader;
            }
            finally
            {
                CallerContext.Leave(); // The caller has requested the next item, or disposes of the enumerator.
            }

            (isFirst, last) = (false, leader);
        }
    }

    private static ILogger LoggerOf(ILoggerFactory? factory) => (factory ?? NullLoggerFactory.Instance).CreateLogger<LeaderElection>();

    private static void ThrowIfBroken(string name, IEnumerable<string> problems)
    {
        FencingToken.ThrowIfNotName(name, nameof(name));
        string[] broken = [.. problems];
        if (broken.Length > 0) throw new OptionsValidationException(name, typeof(LeaderElectionOptions), broken);
    }
}
