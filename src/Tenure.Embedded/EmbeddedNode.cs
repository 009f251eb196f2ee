using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tenure.Embedded;
using Tenure.Etcd;
using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Protocols;
using Tenure.Raft.Rosters;

namespace Tenure;

/// <summary>
/// This process's member of an embedded cluster. All elections that you create with this object share it. If you add
/// elections to a host, the node starts and stops with the host.
/// </summary>
/// <remarks>Resign from all leaderships and dispose of the elections before you dispose of the node.</remarks>
public sealed class EmbeddedNode : IAsyncDisposable, IDisposable
{
    private readonly EmbeddedOptions _options;
    private readonly ElectionRuntime _runtime;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _loggers;
    private readonly BackgroundLogger _logger;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The node for callers. It is incomplete while this replica waits for its cluster.</summary>
    private volatile TaskCompletionSource<RunningNode> _running = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile MemberRun? _run;
    private volatile Presence _presence;
    private Task? _supervision;
    private Task? _stopped;
    private string? _election;
    private EtcdCluster? _store;

    /// <summary>Checks the options. The node starts with <see cref="StartAsync"/>, or when an election needs it.</summary>
    /// <param name="options">This process's member of the cluster.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public EmbeddedNode(EmbeddedOptions options, TimeProvider? timeProvider = null, ILoggerFactory? loggerFactory = null)
    {
        _options = options.ThrowIfBroken();
        _time = timeProvider ?? TimeProvider.System;
        _runtime = ElectionRuntime.Of(timeProvider);
        _loggers = loggerFactory ?? NullLoggerFactory.Instance;
        // The node's loop must never wait for a log provider.
        _logger = new BackgroundLogger(_loggers.CreateLogger<ClusterNode>(), _runtime);
    }

    internal EmbeddedOptions Options => _options;

    /// <summary>The member; null until it has started.</summary>
    internal ClusterNode? Started => _running.Task is { IsCompletedSuccessfully: true } running ? running.Result.Node : null;

    /// <summary>Why the last attempt to start has failed; null if it has not.</summary>
    internal string? StartFailure { get; private set; }

    internal ClusterReport? Report => _run?.Report;

    /// <summary>The connection to the cluster's store. It has the records, however the elections are decided.</summary>
    internal EtcdCluster Store
    {
        get
        {
            lock (_gate) return _store ??= ConnectToStore(_runtime);
        }
    }

    /// <summary>Enough time for the cluster to elect a leader, and for another attempt after that.</summary>
    private TimeSpan AttemptTimeout =>
        2 * _options.ElectionTimeout > TimeSpan.FromSeconds(1) ? 2 * _options.ElectionTimeout : TimeSpan.FromSeconds(1);

    /// <summary>
    /// Starts the member. It reads its log and then takes part in the cluster. Without a log, it tries each peer once, but
    /// does not wait for those that do not run. Further calls have no effect.
    /// </summary>
    /// <exception cref="LeaderElectionException">The data directory belongs to another member or another cluster, or
    /// has another format. Or the node cannot listen on its address, or lacks the credentials for it.</exception>
    public Task StartAsync()
    {
        _ = RunningAsync();
        return _started.Task;
    }

    /// <summary>
    /// Stops the member. If it leads the cluster, it first hands the leadership to another member. If this process has
    /// a leadership from which it has not resigned, that leadership ends, and this method waits until its lease is
    /// over.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        lock (_gate) return new ValueTask(_stopped ??= Task.Run(StopAsync));
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    internal Task<RunningNode> RunningAsync()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_stopped is not null, this);
            _supervision ??= Task.Run(SuperviseAsync);
            return _running.Task;
        }
    }

    /// <summary>The host begins to stop. From now on, the other members stay for its runs.</summary>
    internal void BeginDrain() => _presence = Presence.Draining;

    /// <summary>The host has stopped everything else. Waits while other replicas need this member for a majority.</summary>
    internal async Task LeaveAsync(CancellationToken timeout)
    {
        if (_stopped is not null || Started is not { } node || _run is not { } run) return;
        // The cluster may take the vote from a member that leaves, and then elects another leader at once.
        await (await _running.Task).Candidates.CloseAsync();
        _presence = Presence.Leaving;
        MonotonicTime since = _runtime.Clock.Now;
        bool isLogged = false;
        while (!timeout.IsCancellationRequested && !node.Completion.IsCompleted
            && run.Meeting.Read(roster => Departure.MustStay(run.Meeting.Own, roster, since, _runtime.Clock.Now)))
        {
            string draining = ClusterReport.Quote(
                run.Meeting.Read(roster => roster.Others).Where(other => other.Presence == Presence.Draining).Select(other => other.Name));
            if (!isLogged && (isLogged = draining != "")) _logger.MemberStays(_options.Name, draining);
            await _runtime.DelayAsync(Roster.PollInterval / 10, CancellationToken.None);
        }
    }

    /// <summary>Creates a candidate on this cluster. Elections on the cluster's store share one lease.</summary>
    /// <param name="isOwned">Whether the node is disposed of with the candidate.</param>
    /// <exception cref="InvalidOperationException">The cluster's leader already decides another election.</exception>
    internal IElectionBackend Candidate(string election, LeaderElectionOptions options, bool isOwned = false)
    {
        if (_options.Elections == EmbeddedElections.ClusterLeader) return ClusterLeaderCandidate(election, options, isOwned);
        EtcdElectionBackend candidate = Store.Candidate(election, options, isOwned ? this : null);
        candidate.FindFault = FindFault;
        candidate.Monitor = new MemberMonitor(this);
        candidate.Decorate = session => new StoreSession(session, election, this, _runtime);
        return candidate;
    }

    /// <inheritdoc cref="BackendCapabilities.FindFault"/>
    internal string? FindFault()
    {
        if (Started is not { } node) return null;
        // Each election is a moment without a leader, and a longer one has its own problem.
        ConditionText? cause = ConditionText.Of(node.Status.Condition & ~MemberCondition.NoLeader).FirstOrDefault();
        return cause is null ? null : $"the embedded member '{_options.Name}' {cause.Predicate}";
    }

    /// <summary>Creates the connection and the lease that the elections on the store share.</summary>
    internal EtcdCluster ConnectToStore(ElectionRuntime runtime)
    {
        ILogger logger = _loggers.CreateLogger<LeaderElection>();
        return new EtcdCluster(new EtcdClient([new LocalChannel(this)], AttemptTimeout, runtime, logger), runtime, logger);
    }

    /// <param name="isOwned">Whether the node is disposed of with the candidate.</param>
    internal ClusterLeaderBackend ClusterLeaderCandidate(string election, LeaderElectionOptions options, bool isOwned)
    {
        lock (_gate)
        {
            if (_election is not null)
                throw new InvalidOperationException(
                    $"Election '{election}': the leader of the embedded cluster '{_options.Cluster}' already decides "
                    + $"election '{_election}'; "
                    + $"for several elections set {nameof(EmbeddedOptions.Elections)} to {EmbeddedElections.OnStore}.");
            _election = election;
        }

        return new ClusterLeaderBackend(election, options.CandidateId, this, isOwned, _runtime);
    }

    /// <summary>Runs the member again where that helps. Until then, callers get the former node, which says why it cannot serve.</summary>
    private async Task SuperviseAsync()
    {
        NodeSupervisor supervisor = new(_options.DataDirectory, _time);
        for (bool startsOver = false; !_stop.IsCancellationRequested;)
        {
            Exception? failure;
            try
            {
                ClusterNode ended = await RunAsync(startsOver);
                (failure, startsOver) = (ended.Failure, ended.IsRemoved && _options.IsListed);
                if (startsOver) continue;
            }
            catch (Exception exception) when (!_stop.IsCancellationRequested)
            {
                (failure, _run, StartFailure) = (exception, null, exception.Message);
                if (_started.Task.IsCompleted) IncidentLog.TaskFailed(_logger, "start", exception.Message);
                if (!_started.Task.IsCompleted || !NodeSupervisor.IsTemporary(exception)) Refuse(exception);
            }

            if (_running.Task.IsFaulted || await supervisor.WaitForRestartAsync(failure, _stop.Token) is not { } reason) return;
            IncidentLog.Restarting(_logger, reason);
        }
    }

    /// <summary>Returns the node when it has stopped.</summary>
    private async Task<ClusterNode> RunAsync(bool startsOver)
    {
        using MemberDirectory directory = new(_options.DataDirectory);
        if (startsOver)
        {
            directory.PutAside();
            _logger.LogPutAside(_options.Name, Path.Combine(_options.DataDirectory, MemberDirectory.Former));
        }

        await using MemberRun run = _run = new(_options, directory, () => _presence, _runtime, _logger);
        await using RunningNode running = await run.StartAsync(() => _started.TrySetResult(), _time, _stop.Token);
        StartFailure = null;
        Task attending = run.AttendAsync(running.Node, _stop.Token);
        // A member without data does not know yet that the revisions must rise, and could take a low token.
        if (!run.Meeting.Own.HasData())
        {
            _started.TrySetResult();
            await Task.WhenAny(running.Node.Published, attending);
        }

        Pending().SetResult(running);
        _started.TrySetResult();
        await attending;
        return running.Node;
    }

    private TaskCompletionSource<RunningNode> Pending() =>
        _running.Task.IsCompleted ? _running = new(TaskCreationOptions.RunContinuationsAsynchronously) : _running;

    private void Refuse(Exception cause)
    {
        string reason = cause.Message.Replace(
            DamagedDirectory.Advice, "If the other members have a majority, empty its DataDirectory, and it returns as a new member");
        LeaderElectionException refusal = new($"The embedded member '{_options.Name}' cannot start: {reason}", isTransient: false, cause);
        Pending().SetException(refusal);
        _started.TrySetException(refusal);
        // Each caller awaits only one of the two.
        _ = (_running.Task.Exception, _started.Task.Exception);
    }

    private async Task StopAsync()
    {
        await _stop.CancelAsync();
        if (_supervision is not null) await _supervision.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_running.Task.IsCompleted) Refuse(new OperationCanceledException("it was stopped before it had a cluster"));
    }
}
