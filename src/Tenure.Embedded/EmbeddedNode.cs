using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tenure.Embedded;
using Tenure.Etcd;
using Tenure.Node;
using Tenure.Node.Observation;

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
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private Task<RunningNode>? _running;
    private Task _supervision = Task.CompletedTask;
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
    }

    internal EmbeddedOptions Options => _options;

    /// <summary>The member; null until it has started.</summary>
    internal ClusterNode? Started => _running is { IsCompletedSuccessfully: true } running ? running.Result.Node : null;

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
    /// Starts the member. It reads its log and then takes part in the cluster. This method does not wait for the other
    /// members. Further calls have no effect.
    /// </summary>
    /// <exception cref="LeaderElectionException">The data directory belongs to another member or another cluster, or
    /// has another format. Or the node cannot listen on its address.</exception>
    public Task StartAsync() => RunningAsync();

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
            return _running ??= Task.Run(RunAsync);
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
        candidate.Monitor = new OverloadMonitor(this);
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

    private async Task<RunningNode> RunAsync()
    {
        // The node's loop must never wait for a log provider.
        BackgroundLogger logger = new(_loggers.CreateLogger<ClusterNode>(), _runtime);
        RunningNode first = await StartNodeAsync(logger);
        _supervision = SuperviseAsync(first, logger);
        return first;
    }

    private async Task<RunningNode> StartNodeAsync(ILogger logger)
    {
        MemberSetup membership = new(_options);
        try
        {
            await membership.RefuseIfForgottenAsync(_time, CancellationToken.None);
            return new RunningNode(ClusterNode.Start(membership.ToNodeOptions(), _time, logger), _options, _runtime, _time, logger);
        }
        catch (Exception exception) when (exception is NodeStartException or IOException)
        {
            throw new LeaderElectionException(
                $"The embedded member '{_options.Name}' cannot start: {exception.Message}", isTransient: false, exception);
        }
    }

    /// <summary>Disposes of each node when it has ended or must stop, and starts the next one where that helps.</summary>
    private async Task SuperviseAsync(RunningNode first, ILogger logger)
    {
        NodeSupervisor supervisor = new(_options.DataDirectory, _time);
        for (RunningNode? running = first; running is not null; running = await RestartAsync(supervisor, running.Node.Failure, logger))
        {
            await running.Node.Completion.WaitAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await running.DisposeAsync();
        }
    }

    /// <summary>Until the next node runs, callers get the former one, which says why it cannot serve.</summary>
    private async Task<RunningNode?> RestartAsync(NodeSupervisor supervisor, Exception? failure, ILogger logger)
    {
        while (await supervisor.WaitForRestartAsync(failure, _stop.Token) is { } reason)
        {
            IncidentLog.Restarting(logger, reason);
            Task<RunningNode> start = StartNodeAsync(logger);
            await ((Task)start).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            failure = start.Exception?.InnerException?.GetBaseException();
            if (!NodeSupervisor.IsTemporary(failure))
            {
                lock (_gate) _running = start;
            }

            if (failure is null) return await start;
            IncidentLog.TaskFailed(logger, "start again", failure.Message);
        }

        return null;
    }

    private async Task StopAsync()
    {
        if (_running is not null) await ((Task)_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _stop.CancelAsync();
        await _supervision;
    }
}
