using Microsoft.Extensions.Logging;
using Tenure.Protocols;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// Finds members that the user did not name, and notices which of them were removed. It queries the cluster after the
/// first response, after each failure, and from time to time. An announced address may lead to a server of another
/// cluster, so that server must prove where it belongs. For this we take a lease with a random duration, and ask the
/// server for the duration; the question does not contain it. The ids of clusters and members prove nothing, because
/// all single etcd servers with default settings have the same ids and announce the same address. A server that
/// forwards the question to a real member also gets the right response. So we never send a secret because of this proof
/// alone.
/// </summary>
internal sealed class MemberDiscovery : IDisposable
{
    /// <summary>
    /// The lease must outlast an outage, because no server could prove anything without it. A process that ends leaves
    /// its lease to expire.
    /// </summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromHours(1), Longest = TimeSpan.FromHours(2);

    private readonly EtcdClient _client;
    private readonly EtcdMembers _members;
    private readonly Func<Uri, IEtcdChannel> _reach;
    private readonly ElectionRuntime _runtime;
    private readonly ILogger _logger;
    private readonly ITimer _again;
    private MonotonicTime _renewal;
    private Proof? _proof;
    private int _isDue = 1;
    private int _isRunning;

    public MemberDiscovery(
        EtcdClient client,
        EtcdMembers members,
        Func<Uri, IEtcdChannel> reach,
        ElectionRuntime runtime,
        ILogger logger)
    {
        _client = client;
        _members = members;
        _reach = reach;
        _runtime = runtime;
        _logger = logger;
        _again = runtime.Time.CreateTimer(_ => BeginAnew(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Something has failed, so the members may have changed.</summary>
    public void Expect() => Volatile.Write(ref _isDue, 1);

    /// <summary>Starts a discovery if one is due. A member has just responded, so there is one to query.</summary>
    public void BeginWhereDue()
    {
        if (Volatile.Read(ref _isDue) == 1 && Interlocked.Exchange(ref _isRunning, 1) == 0) _ = _runtime.Run(RunAsync);
    }

    public void Dispose() => _again.Dispose();

    private void BeginAnew()
    {
        Expect();
        BeginWhereDue();
    }

    private async Task RunAsync()
    {
        Volatile.Write(ref _isDue, 0);
        try
        {
            await DiscoverAsync();
        }
        catch (EtcdException)
        {
            // The discovery is due again, as after every failure.
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
            if (_proof is not null) _again.Change(Shortest / 2, Timeout.InfiniteTimeSpan);
        }
    }

    private async Task DiscoverAsync()
    {
        MemberListResponse list = await _client.MemberListAsync(CancellationToken.None);
        HashSet<Uri> announced = [];
        foreach (string url in list.Members.SelectMany(member => member.ClientURLs))
        {
            if (EtcdOptions.TryParseEndpoint(url, out Uri? endpoint)) announced.Add(endpoint!);
        }

        string[] schemes = [.. _client.Endpoints.Select(endpoint => endpoint.Scheme).Distinct()];
        Uri[] unnamed = [.. announced.Where(endpoint => schemes.Contains(endpoint.Scheme) && !_members.IsNamed(endpoint))];
        if (unnamed.Length > 0) await KeepLeaseAsync();
        foreach (Uri endpoint in unnamed.Except(_client.Endpoints)) await AddAsync(endpoint);
        _members.Keep(announced); // Do this last, because a removed member may be the only one that still responded.
    }

    /// <summary>Takes a new lease in good time, and leaves the old one to expire.</summary>
    private async Task KeepLeaseAsync()
    {
        MonotonicTime now = _runtime.Clock.Now;
        if (_proof is { } proof && now < _renewal
            && proof.IsGivenBy(await _client.LeaseTimeToLiveAsync(proof.Question, CancellationToken.None))) return;
        LeaseGrantRequest drawn = new()
        {
            ID = _runtime.Random.NextInt64(1, long.MaxValue),
            TTL = _runtime.Random.NextInt64((long)Shortest.TotalSeconds, (long)Longest.TotalSeconds),
        };
        LeaseGrantResponse granted = await _client.LeaseGrantAsync(drawn, CancellationToken.None);
        _proof = new Proof(drawn.ID, granted.TTL);
        _renewal = now + (Shortest / 2);
    }

    private async Task AddAsync(Uri endpoint)
    {
        try
        {
            using IEtcdChannel probe = _reach(endpoint);
            await ProveAsync(probe);
            _members.TryAdd(new DiscoveredMember(endpoint, _reach, _runtime.Time, ProveAsync));
        }
        catch (EtcdException exception)
        {
            _logger.MemberUnproven(exception.Message); // The next discovery tries this member again.
        }
    }

    /// <exception cref="EtcdException">The server did not prove that it belongs to the cluster. Another member may do
    /// so.</exception>
    private async Task ProveAsync(IEtcdChannel channel)
    {
        TimeSpan timeout = _client.Timeouts.ForRequest;
        using CancellationTokenSource late = new(timeout, _runtime.Time);
        string failure = "it does not know the test lease of this cluster";
        try
        {
            Proof proof = _proof!;
            LeaseTimeToLiveResponse announced = await channel.CallAsync(
                EtcdMethods.LeaseTimeToLive, proof.Question, LeaseTimeToLiveResponse.Parser, timeout, late.Token);
            if (proof.IsGivenBy(announced)) return;
        }
        catch (OperationCanceledException)
        {
            failure = "it does not respond";
        }
        catch (EtcdException exception)
        {
            failure = exception.Status.Message;
        }

        throw new EtcdException(
            new GrpcStatus(GrpcStatusCode.Unavailable, $"did not prove that it belongs to the cluster: {failure}"),
            channel.Name);
    }

    /// <summary>A fact that only this process and the cluster know.</summary>
    private sealed record Proof(long Lease, long Seconds)
    {
        public LeaseTimeToLiveRequest Question => new() { ID = Lease };

        public bool IsGivenBy(LeaseTimeToLiveResponse response) => response.GrantedTTL == Seconds;
    }
}
