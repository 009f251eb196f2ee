using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd.Grpc;

/// <summary>
/// A user of the cluster, and the token that its calls carry. All members accept the same token. They forget it if
/// nobody uses it for a while, and when they restart. If tokens are signed, members also refuse tokens from before the
/// last change of users and roles. In all these cases the client requests a new token.
/// </summary>
/// <param name="user">The user's name.</param>
/// <param name="password">The user's password.</param>
/// <param name="latest">Returns the options with the present user and password; null if those cannot change.</param>
internal sealed class EtcdCredentials(string user, string password, Func<Task<EtcdOptions>>? latest = null)
{
    /// <summary>Marks a cluster that needs no token, because its users are not enabled, or not yet.</summary>
    private const string NoToken = "";

    private volatile string? _token;

    /// <summary>The last token, or null if there is none.</summary>
    public string? Token => _token;

    /// <summary>Returns the token, and requests one from a member if there is none.</summary>
    public async ValueTask<string> TokenAsync(NetworkChannel channel, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (_token is { } known) return known;
        AuthenticateRequest request = latest is not null
            && await latest().WaitAsync(cancellationToken) is { UserName: { } name, Password: { } secret }
            ? new() { Name = name, Password = secret }
            : new() { Name = user, Password = password };
        try
        {
            AuthenticateResponse response = await channel.SendAsync(
                EtcdMethods.Authenticate, request, AuthenticateResponse.Parser, timeout, token: null, cancellationToken);
            return _token = response.Token;
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.AuthNotEnabled)
        {
            return _token = NoToken;
        }
    }

    /// <summary>Whether a call failed only because its token is no longer valid. If so, the token is removed here, too.</summary>
    public bool Forgets(EtcdException refused, string? token)
    {
        // The permissions may have moved to another user, with whom the next call can log in.
        if (latest is not null && refused.Status.Code == GrpcStatusCode.PermissionDenied)
            Interlocked.CompareExchange(ref _token, null, token);
        if (refused.Status.Code != GrpcStatusCode.Unauthenticated && refused.Status != EtcdErrors.OldAuthRevision
            && refused.Status != EtcdErrors.UserEmpty) return false;
        Interlocked.CompareExchange(ref _token, null, token);
        return true;
    }
}
