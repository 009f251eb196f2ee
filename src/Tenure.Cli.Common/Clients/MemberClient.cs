using System.Net.Security;
using Google.Protobuf;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Clients;

/// <summary>The client of one member. A call goes to this member only, and is not retried.</summary>
/// <param name="url">The member's client URL.</param>
/// <param name="timeout">The timeout of a connection and of a call.</param>
/// <param name="security">The TLS options; null for the defaults.</param>
/// <param name="credentials">The user who makes the calls; null for none.</param>
internal sealed class MemberClient(
    Uri url, TimeSpan timeout, SslClientAuthenticationOptions? security = null, EtcdCredentials? credentials = null)
    : IDisposable
{
    private readonly TimeSpan _timeout = timeout;
    private readonly NetworkChannel _anonymous = new(url, timeout, security);
    private readonly NetworkChannel? _withLogin = credentials is null ? null : new(url, timeout, security, credentials);

    /// <summary>The member's URL, in the form in which members advertise theirs.</summary>
    public string Url { get; init; } = url.GetLeftPart(UriPartial.Authority);

    /// <summary>The timeout of all calls but the anonymous request for the status.</summary>
    public TimeSpan CallTimeout { get; init; } = timeout;

    /// <summary>False after a login has been found to lack a leader. Later calls are then anonymous.</summary>
    public bool CanLogIn { get; private set; } = true;

    private NetworkChannel Channel => CanLogIn ? _withLogin ?? _anonymous : _anonymous;

    public static EtcdCredentials? CredentialsOf(EtcdOptions options) =>
        options.UserName is { } user ? new EtcdCredentials(user, options.Password ?? "") : null;

    /// <exception cref="EtcdException">The member refused the call or did not respond.</exception>
    public Task<T> CallAsync<T>(
        string method, IMessage request, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : IMessage<T> => Channel.CallAsync(method, request, parser, CallTimeout, cancellationToken);

    /// <inheritdoc cref="CallAsync"/>
    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.Range, request, RangeResponse.Parser, cancellationToken);

    /// <summary>Returns the parts of a backup.</summary>
    public IAsyncEnumerable<SnapshotResponse> SnapshotAsync(CancellationToken cancellationToken) =>
        Channel.ReadAllAsync(
            EtcdMethods.Snapshot, new SnapshotRequest(), SnapshotResponse.Parser, CallTimeout, cancellationToken);

    public IEtcdWatch Watch(WatchCreateRequest request) => Channel.Watch(request);

    /// <summary>
    /// Returns the member's status, or why there is none. It logs in only if the member demands it, because a login
    /// without a quorum waits for several election timeouts, which would look like a member that is down.
    /// </summary>
    public Task<MemberResponse> StatusAsync(CancellationToken cancellationToken) =>
        StatusAsync(checkLogin: false, cancellationToken);

    /// <summary>Also logs in if the member has a leader, so that a wrong password is an error at once.</summary>
    public Task<MemberResponse> StatusWithLoginAsync(CancellationToken cancellationToken) =>
        StatusAsync(checkLogin: true, cancellationToken);

    public void Dispose()
    {
        _anonymous.Dispose();
        _withLogin?.Dispose();
    }

    private async Task<MemberResponse> StatusAsync(bool checkLogin, CancellationToken cancellationToken)
    {
        long sent = TimeProvider.System.GetTimestamp();
        try
        {
            StatusResponse status = await ReadStatusAsync(checkLogin, cancellationToken);
            return new MemberResponse(Url, status, TimeProvider.System.GetElapsedTime(sent), Problem: null);
        }
        catch (EtcdException exception)
        {
            TimeSpan latency = TimeProvider.System.GetElapsedTime(sent);
            return new MemberResponse(Url, Status: null, latency, exception.Status.Message) { Error = exception };
        }
    }

    private async Task<StatusResponse> ReadStatusAsync(bool checkLogin, CancellationToken cancellationToken)
    {
        StatusResponse? anonymous = null;
        try
        {
            anonymous = await ReadAsync(_anonymous, _timeout);
            if (!checkLogin) return anonymous;
            CanLogIn = anonymous.Leader != 0;
            if (_withLogin is null || !CanLogIn) return anonymous;
        }
        catch (EtcdException exception) when (_withLogin is not null
            && (exception.Status == EtcdErrors.UserEmpty || exception.Status == EtcdErrors.PermissionDenied))
        {
            // Newer versions of etcd report their status only to users.
        }

        try
        {
            return await ReadAsync(_withLogin, CallTimeout);
        }
        catch (EtcdException exception) when (anonymous is not null
            && exception.Status.Code is GrpcStatusCode.Unavailable or GrpcStatusCode.DeadlineExceeded)
        {
            CanLogIn = false;
            return anonymous;
        }

        Task<StatusResponse> ReadAsync(NetworkChannel channel, TimeSpan limit) =>
            channel.CallAsync(EtcdMethods.Status, new StatusRequest(), StatusResponse.Parser, limit, cancellationToken);
    }
}
