using System.Net.Security;
using System.Security.Cryptography;
using Google.Protobuf;
using Tenure.Cli;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Lab.Bench;

/// <summary>
/// A cluster under test, and the keys and leases that the benchmark owns in it. Only the endpoints that the user named
/// get requests, and never a URL that the cluster advertises.
/// </summary>
internal sealed class BenchCluster : IDisposable
{
    /// <summary>For one call. An overloaded cluster responds slowly, and that is a result and not an error.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Longer than a benchmark. If the process is killed, its leases still expire.</summary>
    private const int LeaseSeconds = 86_400;

    private const int SetUpConcurrency = 256;

    private readonly SslClientAuthenticationOptions? _security;
    private readonly EtcdCredentials? _credentials;
    private readonly ByteString _first;
    private readonly ByteString _end;

    // We choose the ids, so that we also know the leases whose responses were lost.
    private readonly long _firstLease = Random.Shared.NextInt64(1L << 61, 1L << 62);
    private long? _firstRevision;

    /// <summary>How many leases may exist.</summary>
    private long _leases;

    /// <exception cref="CommandFailedException">A variable or a file is not valid.</exception>
    public BenchCluster(string? name, string[] endpoints, string prefix)
    {
        Client = ClusterClient.Open(endpoints, Timeout, logsIn: true);
        (_security, _credentials) = (Client.Access.LoadSecurity(), MemberClient.CredentialsOf(Client.Access));
        Members = [.. Client.Endpoints.Distinct().Select(url => Open(new Uri(url)))];
        Name = name ?? Members[0].Endpoint.Authority;
        Prefix = $"{prefix}{RandomNumberGenerator.GetHexString(8, lowercase: true)}/";
        (_first, _end) = (ByteString.CopyFromUtf8(Prefix), ByteString.CopyFromUtf8(Prefix[..^1] + '0'));
    }

    public string Name { get; }

    public string Prefix { get; }

    public ClusterClient Client { get; }

    /// <summary>One channel for each endpoint.</summary>
    public IReadOnlyList<NetworkChannel> Members { get; }

    /// <summary>With the default prefix, a key has 32 bytes.</summary>
    public ByteString Key(long number) => ByteString.CopyFromUtf8($"{Prefix}{number:D10}");

    /// <summary>The request for one more lease, which the clean-up will revoke.</summary>
    public LeaseGrantRequest NextGrant() => new() { ID = _firstLease + Interlocked.Increment(ref _leases) - 1, TTL = LeaseSeconds };

    public NetworkChannel Open(Uri member) => new(member, Timeout, _security, _credentials);

    /// <summary>Opens a connection with the token of the last ordinary call.</summary>
    public LoadConnection Connect(Uri member, string method, LoadCounts counts) =>
        new(member, _security, method, _credentials?.Token, counts);

    /// <summary>Checks that the user may read the prefix, and that nobody else uses it. Only then will the clean-up delete it.</summary>
    public async Task ClaimAsync(CancellationToken cancellationToken)
    {
        RangeResponse found = await Client.Etcd.RangeAsync(new() { Key = _first, RangeEnd = _end, CountOnly = true }, cancellationToken);
        if (found.Count > 0) throw new CommandFailedException($"{Name} already has keys below '{Prefix}'; run the command again");
        _firstRevision = found.Header.Revision;
    }

    /// <summary>Reads the status at each endpoint. The view has the members that responded, named by their endpoints.</summary>
    /// <exception cref="CommandFailedException">No member responds.</exception>
    public async Task<ClusterView> ViewAsync(CancellationToken cancellationToken)
    {
        MemberResponse[] responses = await Task.WhenAll(Members.Select(async member =>
        {
            string url = member.Endpoint.OriginalString;
            try
            {
                StatusResponse status =
                    await member.CallAsync(EtcdMethods.Status, new StatusRequest(), StatusResponse.Parser, Timeout, cancellationToken);
                return new MemberResponse(url, status, TimeSpan.Zero, Problem: null);
            }
            catch (EtcdException exception) when (exception.IsTransient)
            {
                return new MemberResponse(url, Status: null, TimeSpan.Zero, exception.Status.Message);
            }
        }));
        MemberResponse[] running = [.. responses.Where(response => response.Status is { IsLearner: false })];
        if (running is []) throw MemberResponse.NoneResponds(responses);
        if (running.DistinctBy(response => response.Status!.Header.ClusterId).Count() > 1)
            throw new UsageException($"the endpoints of {Name} belong to different clusters; name the second one with --against");
        return new([.. running.Select(response => new MemberView(response.Status!.Header.MemberId, response.Url, response))]);
    }

    public NetworkChannel ChannelOf(MemberView member) => Members.First(each => each.Endpoint.OriginalString == member.Response.Url);

    /// <summary>Grants leases, and returns the id of the first. The others follow it.</summary>
    public async Task<long> GrantAsync(int count, CancellationToken cancellationToken)
    {
        // Each call counts its own lease, so that the clean-up after a cancellation revokes only those that were requested.
        long first = _leases;
        await ForAsync(0, count, _ => IgnoreAsync(Client.Etcd.LeaseGrantAsync(NextGrant(), default)), cancellationToken);
        return _firstLease + first;
    }

    /// <summary>Revokes all but the first leases.</summary>
    public async Task RevokeAsync(long keep)
    {
        await ForAsync(
            keep, _leases, number => IgnoreAsync(Client.Etcd.LeaseRevokeAsync(new() { ID = _firstLease + number }, default)), default);
        _leases = keep;
    }

    /// <summary>Deletes the keys and leases, and returns a line that says what stays; null if nothing was written.</summary>
    public async Task<(bool IsClean, string? Report)> CleanUpAsync()
    {
        if (_firstRevision is not { } first) return (true, null);
        try
        {
            await RevokeAsync(keep: 0);
            DeleteRangeResponse deleted = await Client.Etcd.DeleteRangeAsync(new() { Key = _first, RangeEnd = _end }, default);
            return (true, $"{Name} is cleaned up; its {deleted.Header.Revision - first:N0} new revisions take space until it is compacted");
        }
        catch (EtcdException exception)
        {
            string advice = $"delete the prefix '{Prefix}'; the leases expire in a day";
            return (false, $"{Name} is not cleaned up: {exception.Status.Message}; {advice}");
        }
    }

    public void Dispose()
    {
        foreach (NetworkChannel member in Members) member.Dispose();
        Client.Dispose();
    }

    /// <summary>Runs many calls. A cancellation starts no further ones, but lets none arrive after the clean-up.</summary>
    private static Task ForAsync(long from, long to, Func<long, Task> call, CancellationToken cancellationToken) =>
        Parallel.ForAsync(
            from, to, new ParallelOptions { MaxDegreeOfParallelism = SetUpConcurrency, CancellationToken = cancellationToken },
            async (number, _) => await call(number));

    /// <summary>A retry finds what the first attempt did, and a lease whose grant was refused does not exist.</summary>
    private static async Task IgnoreAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.LeaseExists || exception.Status == EtcdErrors.LeaseNotFound)
        {
        }
    }
}
