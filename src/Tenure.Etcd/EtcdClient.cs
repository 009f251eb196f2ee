using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Tenure.Connections;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// The calls of etcd's API that elections and the command line need. Any member of the cluster can respond. A call goes
/// to the member that responded last. If that member fails for a reason that another may not have, the client tries the
/// next one.
/// </summary>
internal sealed class EtcdClient : IDisposable
{
    /// <summary>How many times a call tries all members before it fails.</summary>
    private const int Rounds = 2;

    private readonly ElectionRuntime _runtime;
    private readonly ILogger _logger;
    private readonly EtcdMembers _members;
    private readonly MemberDiscovery? _discovery;

    /// <summary>The member of each open watch.</summary>
    private readonly ConcurrentDictionary<IEtcdWatch, IEtcdChannel> _watches = new();

    /// <param name="channels">One channel for each member.</param>
    /// <param name="attemptTimeout">How long the client waits for one member before it tries the next.</param>
    /// <param name="runtime">The clock for the timeouts, and the random numbers for the pauses.</param>
    /// <param name="logger">Logs failed attempts.</param>
    /// <param name="reach">Creates a channel to a member that the cluster announced, or throws if that member must not
    /// be used. Null if only the given members count.</param>
    /// <param name="isTimeoutFixed">False if the timeout may follow the lease.</param>
    public EtcdClient(
        IEnumerable<IEtcdChannel> channels,
        TimeSpan attemptTimeout,
        ElectionRuntime runtime,
        ILogger logger,
        Func<Uri, IEtcdChannel>? reach = null,
        bool isTimeoutFixed = true)
    {
        _members = new EtcdMembers(channels, runtime.Random);
        Timeouts = new AttemptTimeouts(attemptTimeout, isTimeoutFixed, () => _members.All.Count, runtime.Time);
        _runtime = runtime;
        _logger = logger;
        _discovery = reach is null ? null : new MemberDiscovery(this, _members, reach, runtime, logger);
    }

    /// <summary>Creates a client that uses the network.</summary>
    /// <param name="options">Valid options.</param>
    public static EtcdClient Connect(EtcdOptions options, ElectionRuntime runtime, ILogger logger)
    {
        ReloadingTls? tls = options.TlsFiles.AreGiven ? new ReloadingTls(options.TlsFiles) : null;
        EtcdCredentials? credentials = options.UserName is { } user
            ? new EtcdCredentials(user, options.Password ?? "", options.Latest is { } latest ? () => runtime.RunBlocking(latest) : null)
            : null;
        EtcdClient? client = null;
        return client = new EtcdClient(
            options.Endpoints.Select(Named),
            options.AttemptTimeout,
            runtime,
            logger,
            options.DiscoverMembers ? OpenDiscovered : null,
            isTimeoutFixed: options.GivenAttemptTimeout is not null);

        // A watch that ends is followed by reads. At the only member they would time out, and drop the connection of the renewals.
        NetworkChannel Reach(Uri endpoint) => new(endpoint, options.AttemptTimeout, tls?.Current, credentials, tls)
        {
            RefusesLag = () => client?._members.All.Count > 1,
            GrownTimeout = () => client!.Timeouts.ForAttempt,
        };

        NetworkChannel Named(string text) => options.TryReach(text, out Uri? endpoint)
            ? Reach(endpoint!)
            : throw new ArgumentException($"'{text}' is not a valid endpoint.", nameof(options));

        // A call sends the user's credentials, and plain http does not prove who the server is. By default etcd
        // announces http://localhost:2379, where any process of this machine may listen.
        NetworkChannel OpenDiscovered(Uri endpoint) => credentials is null || endpoint.Scheme == "https"
            ? Reach(endpoint)
            : throw new EtcdException(
                new GrpcStatus(
                    GrpcStatusCode.Unavailable,
                    "with a user name, only https is allowed for members that are not among the endpoints"),
                $"etcd at {endpoint.Authority}");
    }

    public AttemptTimeouts Timeouts { get; }

    public IEnumerable<Uri> Endpoints => _members.All.Select(channel => channel.Endpoint);

    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.Range, request, RangeResponse.Parser, cancellationToken);

    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.Put, request, PutResponse.Parser, cancellationToken);

    public Task<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.DeleteRange, request, DeleteRangeResponse.Parser, cancellationToken);

    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.Txn, request, TxnResponse.Parser, cancellationToken);

    /// <summary>
    /// Makes only one attempt. If it fails, the cluster may still carry out the request, perhaps after later ones.
    /// </summary>
    public Task<TxnResponse> TxnOnceAsync(TxnRequest request, CancellationToken cancellationToken) =>
        CallOnceAsync(EtcdMethods.Txn, request, TxnResponse.Parser, cancellationToken);

    public Task<LeaseGrantResponse> LeaseGrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.LeaseGrant, request, LeaseGrantResponse.Parser, cancellationToken);

    public Task<LeaseRevokeResponse> LeaseRevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.LeaseRevoke, request, LeaseRevokeResponse.Parser, cancellationToken);

    public Task<LeaseTimeToLiveResponse> LeaseTimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.LeaseTimeToLive, request, LeaseTimeToLiveResponse.Parser, cancellationToken);

    public Task<MemberListResponse> MemberListAsync(CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.MemberList, new MemberListRequest(), MemberListResponse.Parser, cancellationToken);

    /// <summary>Also shows the changes that the responding member has not applied yet. That needs a quorum.</summary>
    public Task<MemberListResponse> LinearizableMemberListAsync(CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.MemberList, new MemberListRequest { Linearizable = true }, MemberListResponse.Parser, cancellationToken);

    /// <summary>Makes only one attempt, because a second one might add a second member.</summary>
    public Task<MemberAddResponse> MemberAddAsync(MemberAddRequest request, CancellationToken cancellationToken) =>
        CallOnceAsync(EtcdMethods.MemberAdd, request, MemberAddResponse.Parser, cancellationToken);

    public Task<MemberRemoveResponse> MemberRemoveAsync(MemberRemoveRequest request, CancellationToken cancellationToken) =>
        CallOnceAsync(EtcdMethods.MemberRemove, request, MemberRemoveResponse.Parser, cancellationToken);

    public Task<MemberUpdateResponse> MemberUpdateAsync(MemberUpdateRequest request, CancellationToken cancellationToken) =>
        CallOnceAsync(EtcdMethods.MemberUpdate, request, MemberUpdateResponse.Parser, cancellationToken);

    public Task<MemberPromoteResponse> MemberPromoteAsync(MemberPromoteRequest request, CancellationToken cancellationToken) =>
        CallOnceAsync(EtcdMethods.MemberPromote, request, MemberPromoteResponse.Parser, cancellationToken);

    /// <summary>
    /// Makes one attempt to renew the lease once. Returns the lease's duration in seconds, or zero if the lease no
    /// longer exists. The duration counts from the moment of sending, so it is better to fail early and send again than
    /// to keep trying. Each stream carries only one request, so that a response cannot belong to another request.
    /// </summary>
    /// <remarks>
    /// A leader of etcd renews leases in memory. Before versions 3.4.31 and 3.5.13, a leader whose disk hangs continues
    /// to do so after the others have replaced it. So a read follows, which needs a quorum. It proves that nobody had
    /// replaced the leader when it acknowledged the renewal, because the term is still the one in which the renewal began.
    /// A later leader restarts the lease with its full duration. That also holds for a read that begins before the acknowledgement
    /// arrives, because the lease counts from before both requests. So on a slow cluster, the two overlap.
    /// </remarks>
    /// <param name="lease">The lease.</param>
    /// <param name="readable">A key that this user may read. The result says whether it is missing.</param>
    /// <param name="duration">How long the lease lasts, which the timeout follows.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<(long Seconds, bool IsKeyMissing)> KeepAliveAsync(
        long lease, ByteString readable, TimeSpan duration, CancellationToken cancellationToken)
    {
        IEtcdChannel member = _members.Current;
        TimeSpan timeout = Timeouts.ForRenewal(duration, Timeouts.ForRequest);
        LeaseKeepAliveRequest request = new() { ID = lease };
        Task<LeaseKeepAliveResponse> renewal =
            AttemptAsync(EtcdMethods.LeaseKeepAlive, request, LeaseKeepAliveResponse.Parser, member, timeout, cancellationToken);
        await renewal.WaitAsync(timeout.AtMost(duration) / 8, _runtime.LimitTime, cancellationToken).SuppressThrowing();
        Task<RangeResponse>? overlapping = renewal.IsCompleted ? null : CountAsync(readable, member, timeout, cancellationToken);
        if (overlapping is not null) _ = _runtime.Run(async () => await overlapping.SuppressThrowing()); // Nobody may await it.
        LeaseKeepAliveResponse renewed = await renewal;
        if (renewed.TTL <= 0) return default;

        EndWatchesElsewhere();
        RangeResponse confirmed = await (overlapping ?? CountAsync(readable, member, timeout, cancellationToken));
        return confirmed.Header.RaftTerm == renewed.Header.RaftTerm
            ? (renewed.TTL, confirmed.Count == 0)
            : throw new EtcdException(
                new GrpcStatus(GrpcStatusCode.Aborted, "the cluster's leader changed while the lease was renewed"),
                member.Name);
    }

    /// <summary>
    /// Watches through one member, from the moment when the member confirms the watch. It always ends with an
    /// exception, even if the member ended the watch. The next watch uses another member.
    /// </summary>
    public async IAsyncEnumerable<WatchResponse> WatchAsync(
        WatchCreateRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IEtcdChannel channel = _members.Current;
        await using IEtcdWatch watch = channel.Watch(request);
        _watches[watch] = channel;
        try
        {
            while (true) yield return await ReadAsync();
        }
        finally
        {
            _watches.TryRemove(watch, out _);
        }

        async Task<WatchResponse> ReadAsync()
        {
            try
            {
                WatchResponse? response = await watch.ReadAsync(cancellationToken);
                return response is { Canceled: false }
                    ? response
                    : throw new EtcdException(
                        new GrpcStatus(GrpcStatusCode.Aborted, $"the watch was cancelled: {response?.CancelReason}".TrimEnd(':', ' ')),
                        channel.Name);
            }
            catch (EtcdException exception)
            {
                GoOnFrom(channel, EtcdMethods.Watch, exception);
                throw;
            }
        }
    }

    public void Dispose()
    {
        _discovery?.Dispose();
        _members.Dispose();
    }

    /// <summary>
    /// Ends the watches at all members but the current one. A renewal shows only whether the current member lags. So watches must not
    /// stay at a member that the calls have left.
    /// </summary>
    private void EndWatchesElsewhere()
    {
        foreach (IEtcdChannel left in _members.All.Intersect(_watches.Values).Where(member => member != _members.Current)) left.Reset();
    }

    /// <summary>
    /// The read of a renewal. A member of `tenure serve` that lags passes a plain count on to its leader, which would hide that
    /// its watches are late. A count with a limit waits for the member's own log. If that times out, the watches end, and the
    /// client goes on to the next member. Meanwhile a plain count saves the renewal, because the next member may be down.
    /// </summary>
    private async Task<RangeResponse> CountAsync(ByteString key, IEtcdChannel member, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (_members.All.Count == 1) return await SendAsync(limit: 0);

        Task<RangeResponse> own = SendAsync(limit: 1);
        await own.WaitAsync(Timeouts.Usual.AtMost(timeout) / 2, _runtime.LimitTime, cancellationToken).SuppressThrowing();
        if (own.IsCompleted) return await own;

        Task<RangeResponse> plain = SendAsync(limit: 0);
        _ = _runtime.Run(async () => await Task.WhenAll(own, plain).SuppressThrowing()); // A late failure must not stay unobserved.
        return await await Task.WhenAny(own, plain);

        Task<RangeResponse> SendAsync(long limit)
        {
            RangeRequest count = new() { Key = key, CountOnly = true, Limit = limit };
            return AttemptAsync(EtcdMethods.Range, count, RangeResponse.Parser, member, timeout, cancellationToken);
        }
    }

    private async Task<T> CallAsync<T>(string method, IMessage request, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        Backoff backoff = new(Timeouts.Usual, _runtime);
        for (int attempts = Rounds * _members.All.Count; ; attempts--)
        {
            try
            {
                return await AttemptAsync(method, request, parser, _members.Current, Timeouts.ForRequest, cancellationToken);
            }
            catch (EtcdException exception) when (exception.IsTransient && attempts > 1)
            {
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>Tries another member only if the last one says that it has not executed the request.</summary>
    private async Task<T> CallOnceAsync<T>(string method, IMessage request, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        for (int attempts = _members.All.Count; ; attempts--)
        {
            try
            {
                return await AttemptAsync(method, request, parser, _members.Current, Timeouts.ForRequest, cancellationToken);
            }
            catch (EtcdException exception) when (attempts > 1
                && exception.Status.Message.StartsWith(EtcdErrors.MemberUnavailable.Message, StringComparison.Ordinal))
            {
                // The attempt has logged the refusal, and chosen the next member.
            }
        }
    }

    private async Task<T> AttemptAsync<T>(
        string method,
        IMessage request,
        MessageParser<T> parser,
        IEtcdChannel channel,
        TimeSpan timeout,
        CancellationToken cancellationToken)
        where T : IMessage<T>
    {
        using TimeoutScope attempt = _runtime.StartTimeout(timeout, cancellationToken);
        long sent = _runtime.Time.GetTimestamp();
        try
        {
            T response = await channel.CallAsync(method, request, parser, timeout, attempt.Token);
            Timeouts.Responded(_runtime.Time.GetElapsedTime(sent));
            _discovery?.BeginWhereDue();
            return response;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The server accepts requests but does not respond, so no other caller should wait on this connection.
            channel.Reset();
            Timeouts.TimedOut(channel, timeout);
            EtcdException failed = new(
                new GrpcStatus(GrpcStatusCode.DeadlineExceeded, $"no response within {timeout.TotalMilliseconds:0} ms"),
                channel.Name);
            GoOnFrom(channel, method, failed);
            throw failed;
        }
        catch (EtcdException exception)
        {
            if (exception.Status.Code == GrpcStatusCode.DeadlineExceeded) Timeouts.TimedOut(channel, timeout);
            GoOnFrom(channel, method, exception);
            throw;
        }
    }

    /// <summary>Moves on to the next member, unless another call has already done so.</summary>
    private void GoOnFrom(IEtcdChannel failed, string method, EtcdException exception)
    {
        if (!exception.IsTransient) return;
        _logger.CallFailed(failed.Endpoint.Authority, method, exception.Status.Message);
        _members.GoOnFrom(failed);
        _discovery?.Expect();
    }
}
