using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Contract;
using Tenure.ZooKeeper;
using Tenure.ZooKeeper.Client;

namespace Tenure.Tests.ZooKeeper;

/// <summary>ZooKeeper as the contract needs it.</summary>
internal sealed class ZooKeeperCoordinator : IRemoteCoordinator
{
    private const ZooKeeperOperation Delete = (ZooKeeperOperation)2;

    private readonly ZooKeeperServers _servers;
    private readonly ZooKeeperEnsemble _operators;
    private ZooKeeperSession _operator;

    public ZooKeeperCoordinator(ZooKeeperServers servers)
    {
        _servers = servers;
        _operators = new ZooKeeperEnsemble(
            [.. servers.All.Select(server => new DnsEndPoint("127.0.0.1", server.Port))],
            AttemptTimeouts.Fixed(Eventually.Deadline, TimeProvider.System),
            ElectionRuntime.Of(TimeProvider.System),
            NullLogger.Instance);
        _operator = new ZooKeeperSession(_operators, Eventually.Deadline);
    }

    public ZooKeeperServers Servers => _servers;

    public int Port => _servers.All[0].Port;

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
        LeaderElection.CreateZooKeeper(election, new ZooKeeperOptions { ConnectString = _servers.ConnectString }, options, time);

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, int port) =>
        LeaderElection.CreateZooKeeper(election, new ZooKeeperOptions { ConnectString = $"127.0.0.1:{port}" }, options);

    public async Task DeposeAsync(string election)
    {
        QueuedCandidate leader = (await QueueAsync(election)).Candidates[0];
        await DeleteAsync(new ElectionPaths("", election).Candidate(leader.Name));
    }

    public async Task<int?> CountCandidatesAsync(string election) => (await QueueAsync(election)).Candidates.Count;

    public Task PauseAsync() => SendAsync(Signal.Stop);

    public Task ResumeAsync() => SendAsync(Signal.Continue);

    public async Task RestartAsync()
    {
        foreach (ZooKeeperServer server in _servers.All) await server.KillAsync();
        await _servers.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _operators.Dispose();
        await _servers.DisposeAsync();
    }

    /// <summary>One request of an operator's, whatever befalls the connection.</summary>
    public async Task<ZooKeeperResponse> CallAsync(ZooKeeperRequest request, ZooKeeperCode expected = ZooKeeperCode.Ok) =>
        await PersistAsync(session => session.CallAsync(request, CancellationToken.None, expected));

    public Task<ElectionQueue> QueueAsync(string election) =>
        PersistAsync(session => ElectionQueue.ReadAsync(session, new ElectionPaths("", election), CancellationToken.None));

    /// <summary>A znode of the operator's, with this ACL.</summary>
    public Task CreateAsync(string path, CreateMode mode = CreateMode.Persistent, int permissions = 31) =>
        CallAsync(new ZooKeeperRequest(ZooKeeperOperation.Create, path, body => body
            .Text(path).Buffer([]).Int(1).Int(permissions).Text("world").Text("anyone").Int((int)mode)));

    public Task DeleteAsync(string path) => CallAsync(new ZooKeeperRequest(Delete, path, body => body.Text(path).Int(-1)));

    private async Task<T> PersistAsync<T>(Func<ZooKeeperSession, Task<T>> attempt)
    {
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        while (true)
        {
            try
            {
                return await attempt(_operator);
            }
            catch (ZooKeeperException exception) when (exception.IsTransient && !deadline.IsCancellationRequested)
            {
                if (_operator.IsExpired) _operator = new ZooKeeperSession(_operators, Eventually.Deadline);
            }
        }
    }

    private Task SendAsync(Signal signal)
    {
        foreach (ZooKeeperServer server in _servers.All) server.Process.Send(signal);
        return Task.CompletedTask;
    }
}

/// <summary>What an operator's znode goes with.</summary>
internal enum CreateMode
{
    Persistent = 0,
    Ephemeral = 1,
}
