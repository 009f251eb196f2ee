using Microsoft.Extensions.Logging;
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
public sealed partial class LeaderElection : ILeaderElection, IDisposable
{
    private readonly PreferenceElection? _preference;
    private readonly BackendFactory? _connect;
    private readonly CancellationTokenSource _disposed = new();
    private int _isDisposed;

    /// <param name="preferenceBackend">The backend of the preference election; null if the candidate has no preference.</param>
    /// <param name="connect">Connects this candidate to another election at the same service.</param>
    internal LeaderElection(
        ElectionContext context, IElectionBackend backend, IElectionBackend? preferenceBackend = null, BackendFactory? connect = null,
        PeerList? peers = null)
    {
        Context = context;
        Backend = backend;
        _connect = connect;
        if (Options.IsDebugged && Runtime.Time == MachineTime.Instance) Runtime.LimitTime = RunningTime.Instance;
        Journal = new ElectionJournal(context);
        Health.FindFault = backend.Capabilities.FindFault;
        if (backend.Capabilities.Monitor is { } monitor) Health.SetMonitor(monitor);
        Clock = context.Family.Share(() => new ClockCheck(context, backend.Capabilities.Server, _disposed.Token));
        Journal.Monitor = Monitor = new LeaderMonitor(context, backend, Health);
        if (preferenceBackend is not null && Options.Preference != Preference.None)
            _preference = new PreferenceElection(context, preferenceBackend, RunCampaignAsync);
        if (Options.FastTakeover && !backend.Capabilities.DetectsCrashes) Peers = peers ?? new PeerList(this);
    }

    /// <inheritdoc/>
    public string Name => Context.Name;

    internal ElectionContext Context { get; }

    internal LeaderElectionOptions Options => Context.Options;

    internal ElectionRuntime Runtime => Context.Runtime;

    internal ILogger Logger => Context.Logger;

    internal IElectionBackend Backend { get; }

    internal ElectionJournal Journal { get; }

    /// <summary>The longest time from a leader's crash until the next candidate can lead, without the time of its requests.</summary>
    internal TimeSpan MaxTakeover => Options.LeaseDuration + Backend.Capabilities.TakeoverDelay;

    /// <summary>Null without a fast takeover. Siblings share it.</summary>
    internal PeerList? Peers { get; }

    /// <summary>Whether <see cref="OpenSibling"/> works.</summary>
    internal bool HasSiblings => _connect is not null;

    /// <summary>The warm-up for a fast takeover. It includes that of the backend.</summary>
    internal Func<LeaderElection, Task>? WarmUpTakeover { get; init; }

    /// <summary>A clock of the caller's own rules out a warm-up, because only the caller advances that clock.</summary>
    internal bool WarmsUp => Options.WarmUp && Runtime.Time == MachineTime.Instance && ChosenWarmUp is not null;

    private Func<Task>? ChosenWarmUp =>
        Peers is not null && WarmUpTakeover is { } warmUp ? () => warmUp(this) : Backend.Capabilities.WarmUpAsync;

    /// <summary>What this candidate does now, and which problems it has.</summary>
    internal ElectionHealth Health => Journal.Health;

    /// <summary>Whether this machine's date may be used. Short-lived siblings share their owner's.</summary>
    internal ClockCheck Clock { get; }

    /// <summary>Knows who leads, after somebody has started it.</summary>
    internal LeaderMonitor Monitor { get; }

    /// <summary>Cancelled when this candidate is disposed of, before its connections are closed.</summary>
    internal CancellationToken Disposed => _disposed.Token;

    /// <summary>The candidate's side of the handover from hosts without work.</summary>
    internal ReserveRecord Reserves => LazyInitializer.EnsureInitialized(ref field, () => new ReserveRecord(this));

    /// <summary>Keeps the candidate behind the others after it has given up.</summary>
    internal Succession Succession => LazyInitializer.EnsureInitialized(ref field, () => new Succession(this));

    /// <summary>False for an election in which no host takes part by itself, such as a group's seat.</summary>
    internal bool MayHaveReserves { get; set; } = true;

    /// <inheritdoc/>
    public async ValueTask<Leadership> CampaignAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        // A job has its own rules for a failed tick.
        bool takesTurns = !Context.IsShortLived;
        if (takesTurns) Succession.NoteLastLeadership();
        try
        {
            using IDisposable? request = MayHaveReserves ? Reserves.KeepClosed() : null;
            if (takesTurns) await Succession.WaitForTurnAsync(cancellationToken);
            return await CampaignWithoutRequestAsync(cancellationToken);
        }
        finally
        {
            // A host that stops closes its connections next.
            Task left = MayHaveReserves ? Reserves.LeaveAsync() : Task.CompletedTask;
            if (cancellationToken.IsCancellationRequested)
                await left.WaitAsync(TimeSpan.FromSeconds(1), Runtime.Time, CancellationToken.None).SuppressThrowing();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<Leadership?> TryCampaignAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        UnopposedCampaign campaign = new(this, retryFor: TimeSpan.Zero);
        if (await campaign.FindLeaderAsync(cancellationToken) is not null) return null;
        return (await campaign.RunAsync(cancellationToken)).Leadership;
    }

    /// <inheritdoc/>
    public async ValueTask<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return await Backend.GetLeaderAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken = default)
    {
        if (Journal.IsHosted) Monitor.WatchForSilence();
        return LeaderObservation.ChangesAsync(Backend, Monitor, cancellationToken);
    }

    /// <inheritdoc/>
    public IVersionedObject OpenRecord(string key)
    {
        ServiceRecord.ThrowIfNotKey(key);
        return new ServiceRecord(Context, Backend.OpenRecord(key), _disposed.Token) { Owner = this };
    }

    /// <summary>Campaigns without asking any reserve to hand over.</summary>
    internal ValueTask<Leadership> CampaignWithoutRequestAsync(CancellationToken cancellationToken)
    {
        if (Peers is null) ScheduleWarmUp();
        if (Journal.IsHosted) Monitor.StartPolling();
        return _preference?.CampaignAsync(cancellationToken) ?? RunCampaignAsync(cancellationToken);
    }

    /// <inheritdoc cref="IElectionBackend.GetLivingLeaderAsync"/>
    internal Task<LeaderInfo?> GetLivingLeaderAsync(CancellationToken cancellationToken) =>
        Backend.GetLivingLeaderAsync(cancellationToken);

    /// <inheritdoc cref="BackendCapabilities.DeposeAsync"/>
    internal Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken) =>
        Backend.Capabilities.DeposeAsync!(cancellationToken);

    /// <summary>
    /// Creates another candidate at the same service, without a preference. Its backend writes to this candidate's log. Dispose
    /// of it before this one.
    /// </summary>
    /// <exception cref="NotSupportedException">The candidate was created with a backend for one election.</exception>
    internal LeaderElection OpenSibling(ElectionContext sibling)
    {
        BackendFactory connect = _connect ?? throw new NotSupportedException(
            $"Election '{Name}' also needs a backend for '{sibling.Name}'. Add it to a host with UseBackend.");
        return new(sibling, connect(Context.ForBackendOf(sibling)), connect: connect, peers: Peers)
        {
            Journal = { RefusedWrites = Journal.RefusedWrites },
        };
    }

    /// <summary>Makes this candidate part of a host, which reports its health and outlasts credentials that stop working.</summary>
    internal LeaderElection JoinHost()
    {
        Journal.JoinHost();
        if (Options.IsDebugged) Context.Log.DebuggingActive(Name);
        return this;
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1) return;
        _disposed.Cancel();
        Journal.LeaveHost();
        Monitor.Dispose();
        Backend.Dispose();
        _preference?.Dispose();
    }

    /// <summary>With a fast takeover, the <see cref="PeerList"/> calls it for its owner, which outlives the siblings.</summary>
    internal void ScheduleWarmUp()
    {
        if (WarmsUp) WarmUp.Schedule(ChosenWarmUp!);
    }

    private ValueTask<Leadership> RunCampaignAsync(CancellationToken cancellationToken) => Peers is null
        ? RunCandidacyAsync(cancellationToken)
        : new FastTakeover(this, Peers).CampaignAsync(RunCandidacyAsync, cancellationToken);

    private ValueTask<Leadership> RunCandidacyAsync(CancellationToken cancellationToken) =>
        new Candidacy(Context, Backend, Journal).RunAsync(cancellationToken);
}
