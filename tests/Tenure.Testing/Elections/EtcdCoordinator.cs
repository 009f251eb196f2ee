using System.Text;
using System.Text.Json.Nodes;
using Tenure.Contract;

namespace Tenure.Testing.Elections;

/// <summary>A cluster that speaks etcd's API, as the contract needs it.</summary>
public sealed class EtcdCoordinator(EtcdCompatibleCluster cluster) : IRemoteCoordinator
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    public Etcdctl Etcdctl { get; } = new(cluster.Endpoints);

    public EtcdOptions Options
    {
        get
        {
            EtcdOptions etcd = new();
            foreach (ClusterMember member in cluster.Members) etcd.Endpoints.Add(member.ClientUrl);
            return etcd;
        }
    }

    public int Port => new Uri(cluster.Members[0].ClientUrl).Port;

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
        LeaderElection.CreateEtcd(election, Options, options, time);

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, int port) =>
        LeaderElection.CreateEtcd(
            election, new EtcdOptions { Endpoints = { $"http://127.0.0.1:{port}" }, DiscoverMembers = false }, options);

    public async Task DeposeAsync(string election)
    {
        string leader = (await KeysAsync(election))[0];
        await Etcdctl.RunAsync("del", leader);
    }

    public async Task<int?> CountCandidatesAsync(string election) => (await KeysAsync(election)).Count;

    public Task PauseAsync()
    {
        foreach (ClusterMember member in cluster.Members) member.Pause();
        return Task.CompletedTask;
    }

    public Task ResumeAsync()
    {
        foreach (ClusterMember member in cluster.Members) member.Resume();
        return Task.CompletedTask;
    }

    public async Task RestartAsync()
    {
        foreach (ClusterMember member in cluster.Members) await member.KillAsync();
        foreach (ClusterMember member in cluster.Members) await member.RestartAsync();
        await cluster.UntilHealthyAsync();
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    /// <summary>The lease, in hexadecimal, that a candidate's key is attached to.</summary>
    public static string LeaseOf(string key) => key.Split('/')[^1].Split('-')[0];

    /// <summary>The candidates' keys, the oldest first.</summary>
    /// <remarks>Tests poll this, and a start of etcdctl costs far more than a request.</remarks>
    public Task<IReadOnlyList<string>> KeysAsync(string election) =>
        Eventually.HasAsync<IReadOnlyList<string>>($"the keys of {election}", async cancellationToken =>
        {
            object range = new
            {
                key = Encoding.UTF8.GetBytes(election + "/"),
                range_end = Encoding.UTF8.GetBytes(election + "0"),
                sort_target = "CREATE",
                sort_order = "ASCEND",
            };
            using HttpResponseMessage response =
                await Http.PostAsJsonAsync($"{cluster.Members[0].ClientUrl}/v3/kv/range", range, cancellationToken);
            string json = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellationToken);
            JsonArray found = JsonNode.Parse(json)!["kvs"]?.AsArray() ?? [];
            return [.. found.Select(pair => Encoding.UTF8.GetString(Convert.FromBase64String((string)pair!["key"]!)))];
        });
}
