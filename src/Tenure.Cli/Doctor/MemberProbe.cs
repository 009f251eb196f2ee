using System.Net.Security;
using Google.Protobuf;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>Measures one member, and reads its pages.</summary>
internal sealed class MemberProbe(Uri url, SslClientAuthenticationOptions? security, EtcdCredentials? credentials)
    : IDisposable
{
    /// <summary>No key of this name needs to exist.</summary>
    private static readonly ByteString Probed = ByteString.CopyFromUtf8("tenure/doctor");

    /// <summary>Long, because a busy member is not a dead one.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The first requests are slower, because both sides still prepare for them.</summary>
    private const int WarmUp = 5;

    private const int Reads = 100;

    private const int Writes = 20;

    /// <summary>Fewer measurements must do if the member is slow.</summary>
    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(1);

    public MemberClient Client { get; } = new(url, WaitTimeout, security, credentials);

    public ServerPages Pages { get; } = new(url, WaitTimeout, security);

    /// <summary>What listens at the URL instead of a member; null if it may be one.</summary>
    public string? OtherServer { get; private set; }

    public async Task<MemberResponse> StatusAsync(CancellationToken cancellationToken)
    {
        MemberResponse response = await Client.StatusWithLoginAsync(cancellationToken);
        if (response.Error is not { } error) return response;

        // A silent server may be a member that hangs. One that sends something else is not a member.
        if (error.Status.Code != GrpcStatusCode.DeadlineExceeded)
            OtherServer = await Pages.IdentifyOtherServerAsync(cancellationToken);
        return response with { Problem = OtherServer ?? EtcdctlVariables.Explain(error) };
    }

    /// <summary>Measures small reads.</summary>
    /// <param name="isLocal">Whether the member responds alone, without consulting a quorum.</param>
    public Task<RoundTrips> ReadsAsync(bool isLocal, CancellationToken cancellationToken) => MeasureAsync(
        Reads,
        // Without a limit, the leader would count for a member that is behind.
        () => Client.RangeAsync(new() { Key = Probed, CountOnly = true, Limit = 1, Serializable = isLocal }, cancellationToken));

    /// <summary>
    /// Measures small writes of one new key. The key has a lease, so it disappears even if this process is killed.
    /// </summary>
    public async Task<RoundTrips> WritesAsync(CancellationToken cancellationToken)
    {
        LeaseGrantResponse lease = await Client.CallAsync(
            EtcdMethods.LeaseGrant, new LeaseGrantRequest { TTL = 30 }, LeaseGrantResponse.Parser, cancellationToken);
        try
        {
            PutRequest write = new() { Key = ByteString.CopyFromUtf8($"tenure/doctor-{lease.ID:x}"), Lease = lease.ID };
            return await MeasureAsync(
                Writes, () => Client.CallAsync(EtcdMethods.Put, write, PutResponse.Parser, cancellationToken));
        }
        finally
        {
            await RevokeAsync(lease.ID);
        }
    }

    public void Dispose()
    {
        Client.Dispose();
        Pages.Dispose();
    }

    private async Task RevokeAsync(long lease)
    {
        try
        {
            LeaseRevokeRequest request = new() { ID = lease };
            await Client.CallAsync(
                EtcdMethods.LeaseRevoke, request, LeaseRevokeResponse.Parser, CancellationToken.None);
        }
        catch (EtcdException)
        {
            // The lease expires by itself.
        }
    }

    private static async Task<RoundTrips> MeasureAsync<T>(int count, Func<Task<T>> request)
    {
        for (int i = 0; i < WarmUp; i++) await request();
        List<TimeSpan> times = [];
        long began = TimeProvider.System.GetTimestamp();
        do
        {
            long sent = TimeProvider.System.GetTimestamp();
            await request();
            times.Add(TimeProvider.System.GetElapsedTime(sent));
        }
        while (times.Count < count && TimeProvider.System.GetElapsedTime(began) < LongEnough);
        return RoundTrips.Of(times);
    }
}
