using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Contract;
using Tenure.Etcd;
using Tenure.Testing.Elections;

namespace Tenure.Tests.Fences;

/// <summary>
/// Keys on a server that speaks etcd's API keep what every fence guarantees. The tokens come from real elections. All
/// candidates share one lease, as in a process with several elections.
/// </summary>
public abstract class FencedKeysContract(EtcdCompatibleServer shared) : RemoteFenceContract
{
    public const string Verb = "write-fenced-keys";

    private readonly List<LeaderElection> _elections = [];
    private Leadership? _leadership;

    protected EtcdCompatibleCluster Cluster { get; private set; } = null!;

    protected EtcdCoordinator Etcd { get; private set; } = null!;

    /// <summary>The connections and the lease of this process.</summary>
    protected EtcdCluster Connections { get; private set; } = null!;

    protected override FenceProblem WithoutRecord => FenceProblem.LeaseEnded;

    protected override int Port => new Uri(Cluster.Members[0].ClientUrl).Port;

    public static async Task<int> RunAsync(string endpoint, string scope)
    {
        // The first request of a new process waits for the JIT, which takes seconds on a busy machine.
        await using Resource resource = new(new EtcdOptions { Endpoints = { endpoint }, AttemptTimeout = Deadline }, scope);
        return await FencedWriter.RunAsync(resource);
    }

    public override async Task InitializeAsync()
    {
        Cluster = await shared.Cluster;
        Etcd = new EtcdCoordinator(Cluster);
        Connections = new EtcdCluster(Etcd.Options);
    }

    public override Task DisposeAsync()
    {
        foreach (LeaderElection election in _elections) election.Dispose();
        Connections?.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>Nobody has to: the election is the fence.</summary>
    protected override Task ProvisionAsync(string scope) => Task.CompletedTask;

    protected override Task<IFencedResource> OpenAsync(string scope) => Task.FromResult<IFencedResource>(new Resource(Etcd.Options, scope));

    protected override Task<IFencedResource> OpenAsync(string scope, int port) =>
        Task.FromResult<IFencedResource>(new Resource(new EtcdOptions { Endpoints = { $"http://127.0.0.1:{port}" } }, scope));

    protected override ProcessStartInfo Writer(string scope) =>
        new("dotnet", ["exec", typeof(FencedKeysContract).Assembly.Location, Verb, Cluster.Endpoints, scope]);

    protected override Task RestartAsync() => Etcd.RestartAsync();

    /// <summary>Forgets the history of all keys, as a nightly job does.</summary>
    protected override async Task CleanUpAsync(string scope)
    {
        string revision = (await Etcd.Etcdctl.RunAsync("get", "--write-out", "fields", "none"))
            .First(line => line.StartsWith("\"Revision\"", StringComparison.Ordinal));
        await Etcd.Etcdctl.RunAsync("compact", "--physical", revision.Split(' ')[^1]);
    }

    protected override async Task<FencingToken> NextTokenAsync(string scope, string holder)
    {
        if (_leadership is not null) await _leadership.ResignAsync();
        _leadership = await LeadAsync(scope, holder);
        return _leadership.Token;
    }

    protected async Task<Leadership> LeadAsync(string scope, string holder)
    {
        LeaderElectionOptions options = new() { CandidateId = holder, LeaseDuration = Deadline };
        LeaderElection election = LeaderElection.CreateEtcd(scope, Connections, options);
        _elections.Add(election);
        return await election.CampaignAsync().AsTask().WaitAsync(Deadline);
    }

    /// <summary>The text is one key. Anybody may read it with any client of etcd.</summary>
    private sealed class Resource(EtcdOptions etcd, string scope) : IFencedResource
    {
        private readonly FencedKeys _keys = FencedKeys.Open(scope, etcd);
        private readonly EtcdClient _anybody = EtcdClient.Connect(etcd, ElectionRuntime.Of(null), NullLogger.Instance);

        private string Key => $"{scope}-text";

        public Task RaiseAsync(FencingToken token) => _keys.RaiseAsync(token);

        public Task WriteAsync(string text, FencingToken token) => _keys.PutAsync(Key, Encoding.UTF8.GetBytes(text), token);

        public async Task<string?> ReadAsync() =>
            (await _anybody.RangeAsync(new() { Key = Google.Protobuf.ByteString.CopyFromUtf8(Key) }, default)).Kvs
                .FirstOrDefault()?.Value.ToStringUtf8();

        public Task<FenceStatus> GetStatusAsync() => _keys.GetStatusAsync();

        public ValueTask DisposeAsync()
        {
            _keys.Dispose();
            _anybody.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
