using System.Security.Cryptography;
using Tenure.Node;
using Tenure.Node.Snapshots;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Manages users and roles, and gives users their tokens.</summary>
internal sealed class AuthService(IClusterNode node, Proposals proposals, LoginTokens tokens, ResponseHeaders headers)
{
    private const int TokenKeyLength = 32;

    /// <summary>A login waits in memory for its turn, and anybody may send one.</summary>
    private const int MaxLoginBytes = 4096;

    private const int MaxPasswordLength = 1024;

    private static readonly GrpcStatus LongPassword =
        new(GrpcStatusCode.InvalidArgument, $"etcdserver: a password may have {MaxPasswordLength} characters");

    /// <summary>etcd takes a hash from bcrypt in place of the password. Here that would set the empty password.</summary>
    private static readonly GrpcStatus NoNewPassword =
        new(GrpcStatusCode.InvalidArgument, "etcdserver: the password is empty; this server takes no hashedPassword");

    private readonly Passwords _passwords = new();

    public ValueTask<GrpcReply<AuthEnableResponse>> EnableAsync(AuthEnableRequest request, CancellationToken cancellationToken)
    {
        Secret key = new(new Bytes(RandomNumberGenerator.GetBytes(TokenKeyLength)));
        return ChangeAsync(
            new(AccessAction.Enable) { Secret = key },
            header => new AuthEnableResponse { Header = header },
            cancellationToken);
    }

    public ValueTask<GrpcReply<AuthDisableResponse>> DisableAsync(AuthDisableRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(new(AccessAction.Disable), header => new AuthDisableResponse { Header = header }, cancellationToken);

    public async ValueTask<GrpcReply<AuthStatusResponse>> StatusAsync(AuthStatusRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        if (root.Rights.RefuseAdministration() is { } refusal) return Failures.ToStatus(refusal);
        return new AuthStatusResponse
        {
            Header = headers.At(root.Revision),
            Enabled = root.Access.IsEnabled,
            AuthRevision = (ulong)root.Access.Revision,
        };
    }

    /// <summary>Returns a token for the right password. An unknown user, and one without a password, look like a wrong password.</summary>
    public async ValueTask<GrpcReply<AuthenticateResponse>> AuthenticateAsync(
        AuthenticateRequest request, CancellationToken cancellationToken)
    {
        if (request.CalculateSize() > MaxLoginBytes) return EtcdErrors.AuthFailed;
        // Without a login, root could not get a backup from the last member of a cluster.
        StoreRoot root = await node.ReadOrFallBackAsync(cancellationToken);
        if (!root.Access.IsEnabled) return UnlessOutdated(EtcdErrors.AuthNotEnabled);

        Bytes name = Bytes.Utf8(request.Name);
        AccessUser? user = root.Access.Users.GetValueOrDefault(name);
        bool? isRight = await _passwords.VerifyAsync(
            user is { HasNoPassword: false } ? user.Password : null, request.Name, request.Password, cancellationToken);
        if (isRight is null) return EtcdErrors.TooManyRequests;
        if (isRight == false) return UnlessOutdated(EtcdErrors.AuthFailed);
        // If the password has changed in the meantime, the token is not valid from the start.
        return tokens.Issue(name, root.Access, RevisionClock.IsRecovered(root)) is { } token
            ? new AuthenticateResponse { Header = headers.At(root.Revision), Token = token }
            : EtcdErrors.VerifyOnly;

        // Clients take these refusals as final, but a member that the cluster has left behind may have missed a change.
        GrpcReply<AuthenticateResponse> UnlessOutdated(GrpcReply<AuthenticateResponse> refusal) =>
            node.Status.IsUnavailable ? throw new NodeException(NodeFailure.Unavailable) : refusal;
    }

    public async ValueTask<GrpcReply<AuthUserAddResponse>> UserAddAsync(AuthUserAddRequest request, CancellationToken cancellationToken)
    {
        if (request is { Password: "", HashedPassword: not "" }) return NoNewPassword;
        bool hasNoPassword = request.Options?.NoPassword == true;
        AccessCommand add = new(AccessAction.AddUser) { User = Bytes.Utf8(request.Name), HasNoPassword = hasNoPassword };
        GrpcReply<AccessCommand> hashed = hasNoPassword ? add : await WithPasswordAsync(add, request.Password, cancellationToken);
        return hashed.Value is { } command
            ? await ChangeAsync(command, header => new AuthUserAddResponse { Header = header }, cancellationToken)
            : hashed.Status;
    }

    /// <summary>Every user may see its own roles.</summary>
    public async ValueTask<GrpcReply<AuthUserGetResponse>> UserGetAsync(AuthUserGetRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        Bytes name = Bytes.Utf8(request.Name);
        if (root.Rights.RefuseAdministration() is { } refusal && !root.Rights.IsUser(name)) return Failures.ToStatus(refusal);
        return root.Access.Users.GetValueOrDefault(name) is { } user
            ? new AuthUserGetResponse { Header = headers.At(root.Revision), Roles = { user.Roles.Select(role => $"{role}") } }
            : EtcdErrors.UserNotFound;
    }

    public async ValueTask<GrpcReply<AuthUserListResponse>> UserListAsync(AuthUserListRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        if (root.Rights.RefuseAdministration() is { } refusal) return Failures.ToStatus(refusal);
        return new AuthUserListResponse
        {
            Header = headers.At(root.Revision),
            Users = { root.Access.Users.Keys.Select(name => $"{name}") },
        };
    }

    public ValueTask<GrpcReply<AuthUserDeleteResponse>> UserDeleteAsync(
        AuthUserDeleteRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(
            new(AccessAction.DeleteUser) { User = Bytes.Utf8(request.Name) }, header =>
                new AuthUserDeleteResponse { Header = header }, cancellationToken);

    public async ValueTask<GrpcReply<AuthUserChangePasswordResponse>> ChangePasswordAsync(
        AuthUserChangePasswordRequest request, CancellationToken cancellationToken)
    {
        if (request.Password.Length == 0) return NoNewPassword;
        AccessCommand change = new(AccessAction.SetPassword) { User = Bytes.Utf8(request.Name) };
        GrpcReply<AccessCommand> hashed = await WithPasswordAsync(change, request.Password, cancellationToken);
        return hashed.Value is { } command
            ? await ChangeAsync(command, header => new AuthUserChangePasswordResponse { Header = header }, cancellationToken)
            : hashed.Status;
    }

    public ValueTask<GrpcReply<AuthUserGrantRoleResponse>> GrantRoleAsync(
        AuthUserGrantRoleRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(
            new(AccessAction.GrantRole) { User = Bytes.Utf8(request.User), Role = Bytes.Utf8(request.Role) },
            header => new AuthUserGrantRoleResponse { Header = header },
            cancellationToken);

    public ValueTask<GrpcReply<AuthUserRevokeRoleResponse>> RevokeRoleAsync(
        AuthUserRevokeRoleRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(
            new(AccessAction.RevokeRole) { User = Bytes.Utf8(request.Name), Role = Bytes.Utf8(request.Role) },
            header => new AuthUserRevokeRoleResponse { Header = header },
            cancellationToken);

    public ValueTask<GrpcReply<AuthRoleAddResponse>> RoleAddAsync(AuthRoleAddRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(
            new(AccessAction.AddRole) { Role = Bytes.Utf8(request.Name) },
            header => new AuthRoleAddResponse { Header = header },
            cancellationToken);

    /// <summary>Every user may see the permissions of its own roles.</summary>
    public async ValueTask<GrpcReply<AuthRoleGetResponse>> RoleGetAsync(AuthRoleGetRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        Bytes name = Bytes.Utf8(request.Role);
        if (root.Rights.RefuseAdministration() is { } refusal && !root.Rights.HasRole(name)) return Failures.ToStatus(refusal);
        return root.Access.Roles.GetValueOrDefault(name) is { } role
            ? new AuthRoleGetResponse { Header = headers.At(root.Revision), Perm = { role.Permissions.Select(ToMessage) } }
            : EtcdErrors.RoleNotFound;
    }

    public async ValueTask<GrpcReply<AuthRoleListResponse>> RoleListAsync(AuthRoleListRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        if (root.Rights.RefuseAdministration() is { } refusal) return Failures.ToStatus(refusal);
        return new AuthRoleListResponse
        {
            Header = headers.At(root.Revision),
            Roles = { root.Access.Roles.Keys.Select(name => $"{name}") },
        };
    }

    public ValueTask<GrpcReply<AuthRoleDeleteResponse>> RoleDeleteAsync(
        AuthRoleDeleteRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(
            new(AccessAction.DeleteRole) { Role = Bytes.Utf8(request.Role) }, header =>
                new AuthRoleDeleteResponse { Header = header }, cancellationToken);

    public async ValueTask<GrpcReply<AuthRoleGrantPermissionResponse>> GrantPermissionAsync(
        AuthRoleGrantPermissionRequest request, CancellationToken cancellationToken)
    {
        if (request.Perm is not { } permission) return EtcdErrors.PermissionNotGiven;
        if (!Enum.IsDefined(permission.PermType)) return EtcdErrors.InvalidAuthManagement;
        AccessCommand grant = new(AccessAction.GrantPermission)
        {
            Role = Bytes.Utf8(request.Name),
            Permission = new(KvRequests.ToRange(permission.Key, permission.RangeEnd), (KeyAccess)permission.PermType),
        };
        return await ChangeAsync(grant, header => new AuthRoleGrantPermissionResponse { Header = header }, cancellationToken);
    }

    public ValueTask<GrpcReply<AuthRoleRevokePermissionResponse>> RevokePermissionAsync(
        AuthRoleRevokePermissionRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(
            new(AccessAction.RevokePermission)
            {
                Role = Bytes.Utf8(request.Role),
                Permission = new(KvRequests.ToRange(request.Key, request.RangeEnd), KeyAccess.Read),
            },
            header => new AuthRoleRevokePermissionResponse { Header = header },
            cancellationToken);

    private static Permission ToMessage(KeyPermission permission) => new()
    {
        PermType = (Permission.Types.Type)permission.Access,
        Key = permission.Range.Start.ToByteString(),
        RangeEnd = permission.Range.End.ToByteString(),
    };

    /// <summary>Adds what is stored of a password. This takes a while, so what would be refused anyway is refused before.</summary>
    private async ValueTask<GrpcReply<AccessCommand>> WithPasswordAsync(
        AccessCommand command, string password, CancellationToken cancellationToken)
    {
        if (password.Length > MaxPasswordLength) return LongPassword;
        StoreRoot root = await node.ReadAsync(cancellationToken);
        AccessRules rules = root.Access;
        if ((CommandRules.Check(command) ?? root.Refuse(command) ?? AccessChanges.Apply(command, ref rules)) is { } refusal)
            return Failures.ToStatus(refusal);
        Secret? present = root.Access.Users.GetValueOrDefault(command.User)?.Password;
        return await _passwords.HashAsync(password, present, cancellationToken) is { } secret
            ? command with { Secret = secret }
            : EtcdErrors.TooManyRequests;
    }

    private async ValueTask<GrpcReply<T>> ChangeAsync<T>(
        AccessCommand command, Func<ResponseHeader, T> respond, CancellationToken cancellationToken)
        where T : class =>
        (await proposals.RunAsync<AccessResult>(command, cancellationToken)).As(result => respond(headers.At(result.Revision)));
}
