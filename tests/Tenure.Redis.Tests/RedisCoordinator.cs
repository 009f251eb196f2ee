using System.Net;
using StackExchange.Redis.Configuration;
using Tenure.Contract;

namespace Tenure.Redis.Tests;

/// <summary>
/// Redis as the contract needs it. A waiting candidate writes nothing, so it cannot count candidates.
/// </summary>
internal sealed class RedisCoordinator(Deployment deployment, TimeSpan pollInterval) : IRemoteCoordinator
{
    public string KeyPrefix { get; init; } = "tenure:";

    /// <summary>The port of the server with the keys.</summary>
    public int Port { get; init; } = deployment.Primary.Port;

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
        CreateCandidate(election, options, time, Port);

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, int port) =>
        CreateCandidate(election, options, TimeProvider.System, port);

    /// <summary>An operator deletes the key. That sends no notification, unless the operator does.</summary>
    public async Task DeposeAsync(string election)
    {
        await deployment.Primary.CliAsync("-c", "DEL", KeyPrefix + election);
        await deployment.Primary.CliAsync("PUBLISH", KeyPrefix + election, "");
    }

    public Task<int?> CountCandidatesAsync(string election) => Task.FromResult<int?>(null);

    public Task PauseAsync() => SendAsync(Signal.Stop);

    public Task ResumeAsync() => SendAsync(Signal.Continue);

    public async Task RestartAsync()
    {
        foreach (RedisServer server in deployment.Servers.Reverse()) await server.RestartAsync();
    }

    public ValueTask DisposeAsync() => deployment.DisposeAsync();

    private Task SendAsync(Signal signal)
    {
        foreach (RedisServer server in deployment.Servers) server.Send(signal);
        return Task.CompletedTask;
    }

    /// <summary>Some tests have leases of minutes, so their first leader must not wait for a missing key.</summary>
    private LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time, int port)
    {
        ConfigurationOptions client = RedisConnectionString.Parse(deployment.ConnectionString);
        client.Tunnel = new Detour(Port, port);
        RedisConnection connection = new(client);
        RedisElectionOptions redis = new() { WaitIfMissing = false, PollInterval = pollInterval, KeyPrefix = KeyPrefix };
        return RecordElection.Create(
            election, name => redis.Open(connection, name, ownsConnection: name == election), redis, options, time);
    }

    /// <summary>Sentinel and a cluster report the primary's real address, so the client has to be led to the relay.</summary>
    private sealed class Detour(int from, int to) : Tunnel
    {
        public override ValueTask<EndPoint?> GetSocketConnectEndpointAsync(
            EndPoint endpoint, CancellationToken cancellationToken) =>
            new(endpoint is IPEndPoint server && server.Port == from ? new IPEndPoint(server.Address, to) : endpoint);
    }
}
