using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Recipes;
using Tenure.Server.Responses;
using Tenure.Server.Services;
using Tenure.Server.Maintenance;
using Tenure.Server.Watches;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;
using Tenure.Wire.Protos.Reflection;

namespace Tenure.Server;

/// <summary>
/// All methods of etcd's API that a client can call. Each has one line with its gRPC path, its JSON path and its handler.
/// The server, the embedded node and the simulator all use this table.
/// </summary>
internal static class MethodTable
{
    /// <summary>Returns all methods except <see cref="Watch"/>, the only one that needs a clock, and <see cref="Auth"/>.</summary>
    public static IEnumerable<GrpcMethod> Of(
        IClusterNode node,
        TimeSpan longestElectionTimeout,
        SpaceQuota? quota = null,
        ServerLimits? limits = null,
        ScanRunner? scans = null,
        OperationCounts? counts = null)
    {
        ResponseHeaders headers = new(node);
        scans ??= ScanRunner.Inline;
        KvResponses responses = new(node, scans, (limits ?? new()).ResponseLength);
        node = new AuthorizingNode(node);
        Proposals proposals = new(node, quota, limits, responses);
        ContestKeys contestKeys = new(node, proposals);
        ContestQueue queue = new(node, contestKeys);
        SessionLeases sessions = new(proposals);
        return
        [
            .. Keys(new KvService(node, proposals, headers, responses, counts)),
            .. Leases(new LeaseService(node, proposals, headers, new LeaseTerms(longestElectionTimeout), scans)),
            .. Members(new ClusterService(node, headers)),
            .. Maintenance(new MaintenanceService(node, proposals, headers, quota, scans)),
            .. Elections(new ElectionService(node, contestKeys, queue, sessions, headers)),
            .. Locks(new LockService(contestKeys, queue, sessions, headers)),
        ];
    }

    /// <summary>Returns the methods for users and roles, which only servers for clients have.</summary>
    public static IEnumerable<GrpcMethod> Auth(IClusterNode node, LoginTokens tokens, SpaceQuota? quota = null)
    {
        ResponseHeaders headers = new(node);
        node = new AuthorizingNode(node);
        AuthService auth = new(node, new Proposals(node, quota), tokens, headers);
        return
        [
            new UnaryMethod<AuthEnableRequest, AuthEnableResponse>(EtcdMethods.AuthEnable, "auth/enable", auth.EnableAsync),
            new UnaryMethod<AuthDisableRequest, AuthDisableResponse>(EtcdMethods.AuthDisable, "auth/disable", auth.DisableAsync),
            new UnaryMethod<AuthStatusRequest, AuthStatusResponse>(EtcdMethods.AuthStatus, "auth/status", auth.StatusAsync),
            new UnaryMethod<AuthenticateRequest, AuthenticateResponse>(
                EtcdMethods.Authenticate, "auth/authenticate", auth.AuthenticateAsync),
            new UnaryMethod<AuthUserAddRequest, AuthUserAddResponse>(EtcdMethods.UserAdd, "auth/user/add", auth.UserAddAsync),
            new UnaryMethod<AuthUserGetRequest, AuthUserGetResponse>(EtcdMethods.UserGet, "auth/user/get", auth.UserGetAsync),
            new UnaryMethod<AuthUserListRequest, AuthUserListResponse>(EtcdMethods.UserList, "auth/user/list", auth.UserListAsync),
            new UnaryMethod<AuthUserDeleteRequest, AuthUserDeleteResponse>(
                EtcdMethods.UserDelete, "auth/user/delete", auth.UserDeleteAsync),
            new UnaryMethod<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(
                EtcdMethods.UserChangePassword, "auth/user/changepw", auth.ChangePasswordAsync),
            new UnaryMethod<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(
                EtcdMethods.UserGrantRole, "auth/user/grant", auth.GrantRoleAsync),
            new UnaryMethod<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(
                EtcdMethods.UserRevokeRole, "auth/user/revoke", auth.RevokeRoleAsync),
            new UnaryMethod<AuthRoleAddRequest, AuthRoleAddResponse>(EtcdMethods.RoleAdd, "auth/role/add", auth.RoleAddAsync),
            new UnaryMethod<AuthRoleGetRequest, AuthRoleGetResponse>(EtcdMethods.RoleGet, "auth/role/get", auth.RoleGetAsync),
            new UnaryMethod<AuthRoleListRequest, AuthRoleListResponse>(EtcdMethods.RoleList, "auth/role/list", auth.RoleListAsync),
            new UnaryMethod<AuthRoleDeleteRequest, AuthRoleDeleteResponse>(
                EtcdMethods.RoleDelete, "auth/role/delete", auth.RoleDeleteAsync),
            new UnaryMethod<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(
                EtcdMethods.RoleGrantPermission, "auth/role/grant", auth.GrantPermissionAsync),
            new UnaryMethod<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(
                EtcdMethods.RoleRevokePermission, "auth/role/revoke", auth.RevokePermissionAsync),
        ];
    }

    /// <param name="progressInterval">How often a quiet watch gets a progress message, if its client requested them.</param>
    public static GrpcMethod Watch(IClusterNode node, TimeSpan progressInterval, TimeProvider time, WatchCounts counts) =>
        new BidirectionalMethod<WatchRequest, IMessage>(
            EtcdMethods.Watch,
            "watch",
            new WatchService(new AuthorizingNode(node), new ResponseHeaders(node), progressInterval, time, counts).WatchAsync);

    /// <summary>
    /// Returns the methods for probes and tools, which only a server on the network needs: whether it takes calls, and
    /// which methods it has.
    /// </summary>
    public static IEnumerable<GrpcMethod> About(IEnumerable<GrpcMethod> served, HealthService health)
    {
        ReflectionService reflection = new(
            [.. served.Select(method => method.Path), EtcdMethods.HealthCheck, EtcdMethods.Reflection, EtcdMethods.ReflectionAlpha]);
        return
        [
            new UnaryMethod<HealthCheckRequest, HealthCheckResponse>(EtcdMethods.HealthCheck, null, health.CheckAsync),
            new ServerStreamingMethod<HealthCheckRequest, HealthCheckResponse>(EtcdMethods.HealthWatch, null, health.WatchAsync),
            new BidirectionalMethod<ServerReflectionRequest, ServerReflectionResponse>(
                EtcdMethods.Reflection, null, reflection.RespondAsync),
            // The messages of both versions have the same bytes.
            new BidirectionalMethod<ServerReflectionRequest, ServerReflectionResponse>(
                EtcdMethods.ReflectionAlpha, null, reflection.RespondAsync),
        ];
    }

    private static IEnumerable<GrpcMethod> Keys(KvService kv) =>
    [
        new UnaryMethod<RangeRequest, IMessage>(EtcdMethods.Range, "kv/range", kv.RangeAsync),
        // etcd has no JSON path for it either.
        new ServerStreamingMethod<RangeRequest, RangeStreamResponse>(EtcdMethods.RangeStream, null, kv.RangeStreamAsync),
        new UnaryMethod<PutRequest, PutResponse>(EtcdMethods.Put, "kv/put", kv.PutAsync),
        new UnaryMethod<DeleteRangeRequest, IMessage>(EtcdMethods.DeleteRange, "kv/deleterange", kv.DeleteRangeAsync),
        new UnaryMethod<TxnRequest, IMessage>(EtcdMethods.Txn, "kv/txn", kv.TxnAsync),
        new UnaryMethod<CompactionRequest, CompactionResponse>(EtcdMethods.Compact, "kv/compaction", kv.CompactAsync),
    ];

    private static IEnumerable<GrpcMethod> Leases(LeaseService leases) =>
    [
        new UnaryMethod<LeaseGrantRequest, LeaseGrantResponse>(EtcdMethods.LeaseGrant, "lease/grant", leases.GrantAsync),
        new UnaryMethod<LeaseRevokeRequest, LeaseRevokeResponse>(EtcdMethods.LeaseRevoke, "lease/revoke", leases.RevokeAsync),
        new BidirectionalMethod<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
            EtcdMethods.LeaseKeepAlive, "lease/keepalive", leases.KeepAliveAsync),
        new UnaryMethod<LeaseTimeToLiveRequest, IMessage>(EtcdMethods.LeaseTimeToLive, "lease/timetolive", leases.TimeToLiveAsync),
        new UnaryMethod<LeaseLeasesRequest, IMessage>(EtcdMethods.LeaseLeases, "lease/leases", leases.LeasesAsync),
    ];

    private static IEnumerable<GrpcMethod> Members(ClusterService cluster) =>
    [
        new UnaryMethod<MemberListRequest, MemberListResponse>(EtcdMethods.MemberList, "cluster/member/list", cluster.MemberListAsync),
        new UnaryMethod<MemberAddRequest, MemberAddResponse>(EtcdMethods.MemberAdd, "cluster/member/add", cluster.MemberAddAsync),
        new UnaryMethod<MemberRemoveRequest, MemberRemoveResponse>(
            EtcdMethods.MemberRemove, "cluster/member/remove", cluster.MemberRemoveAsync),
        new UnaryMethod<MemberUpdateRequest, MemberUpdateResponse>(
            EtcdMethods.MemberUpdate, "cluster/member/update", cluster.MemberUpdateAsync),
        new UnaryMethod<MemberPromoteRequest, MemberPromoteResponse>(
            EtcdMethods.MemberPromote, "cluster/member/promote", cluster.MemberPromoteAsync),
    ];

    private static IEnumerable<GrpcMethod> Maintenance(MaintenanceService maintenance) =>
    [
        new UnaryMethod<AlarmRequest, AlarmResponse>(EtcdMethods.Alarm, "maintenance/alarm", maintenance.AlarmAsync),
        new UnaryMethod<StatusRequest, StatusResponse>(EtcdMethods.Status, "maintenance/status", maintenance.StatusAsync),
        new UnaryMethod<MoveLeaderRequest, MoveLeaderResponse>(
            EtcdMethods.MoveLeader, "maintenance/transfer-leadership", maintenance.MoveLeaderAsync),
        new UnaryMethod<DefragmentRequest, DefragmentResponse>(
            EtcdMethods.Defragment, "maintenance/defragment", maintenance.DefragmentAsync, isLasting: true),
        new UnaryMethod<HashRequest, HashResponse>(EtcdMethods.Hash, "maintenance/hash", maintenance.HashAsync),
        new UnaryMethod<HashKVRequest, HashKVResponse>(EtcdMethods.HashKv, "maintenance/hashkv", maintenance.HashKvAsync),
        // A backup is finite, so a member that stops gives it a moment to complete.
        new ServerStreamingMethod<SnapshotRequest, SnapshotResponse>(
            EtcdMethods.Snapshot, "maintenance/snapshot", maintenance.SnapshotAsync, isLasting: false),
        new UnaryMethod<DowngradeRequest, DowngradeResponse>(
            EtcdMethods.Downgrade, "maintenance/downgrade", maintenance.DowngradeAsync),
    ];

    private static IEnumerable<GrpcMethod> Elections(ElectionService elections) =>
    [
        Recipe<CampaignRequest, CampaignResponse>(EtcdMethods.Campaign, "election/campaign", elections.CampaignAsync, isLasting: true),
        Recipe<ProclaimRequest, ProclaimResponse>(EtcdMethods.Proclaim, "election/proclaim", elections.ProclaimAsync),
        Recipe<LeaderRequest, LeaderResponse>(EtcdMethods.Leader, "election/leader", elections.LeaderAsync),
        new ServerStreamingMethod<LeaderRequest, LeaderResponse>(EtcdMethods.Observe, "election/observe", elections.ObserveAsync),
        Recipe<ResignRequest, ResignResponse>(EtcdMethods.Resign, "election/resign", elections.ResignAsync),
    ];

    private static IEnumerable<GrpcMethod> Locks(LockService locks) =>
    [
        Recipe<LockRequest, LockResponse>(EtcdMethods.Lock, "lock/lock", locks.LockAsync, isLasting: true),
        Recipe<UnlockRequest, UnlockResponse>(EtcdMethods.Unlock, "lock/unlock", locks.UnlockAsync),
    ];

    /// <summary>
    /// The errors of the recipes have etcd's texts, but all have the same code. etcd's server executes recipes as its
    /// own client, and loses the code. Clients recognise the errors by their texts.
    /// </summary>
    private static UnaryMethod<TRequest, TResponse> Recipe<TRequest, TResponse>(
        string path, string jsonPath, Func<TRequest, CancellationToken, ValueTask<GrpcReply<TResponse>>> handler, bool isLasting = false)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage<TResponse>
    {
        return new(path, jsonPath, HandleAsync, isLasting);

        async ValueTask<GrpcReply<TResponse>> HandleAsync(TRequest request, CancellationToken cancellationToken)
        {
            GrpcReply<TResponse> reply = await handler(request, cancellationToken);
            return reply.Value is null ? reply.Status with { Code = GrpcStatusCode.Unknown } : reply;
        }
    }
}
