using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>
/// Random requests to all services, in chapters. The watches are created between two chapters,
/// when both servers have told everything. So it does not matter which of them is faster.
/// </summary>
internal sealed class RandomProgram(ServerPair servers, RandomRequests requests)
{
    private const int RequestsInChapter = 400;

    /// <summary>After so many requests in a row, as many reads are sent at once.</summary>
    private const int InRow = 50;

    /// <summary>Runs chapters until the servers were asked so often.</summary>
    public async Task RunAsync(int operations)
    {
        using LiveWatches watches = new(servers, requests);
        HistoryEnd end = await EndChapterAsync();
        while (servers.Operations < operations)
        {
            await watches.CreateAsync(end);
            for (int i = 1; i <= RequestsInChapter; i++)
            {
                await AskAsync();
                if (i % InRow == 0) await ReadAtOnceAsync();
            }

            end = await EndChapterAsync();
            await watches.CompareAsync(end);
        }
    }

    /// <summary>Only reads can overlap and still have one right response. They share connection and rounds of ReadIndex.</summary>
    private async Task ReadAtOnceAsync() =>
        await Task.WhenAll(Enumerable.Range(0, InRow).Select(_ => servers.AskAsync<RangeResponse>(EtcdMethods.Range, requests.Range())));

    private async Task<HistoryEnd> EndChapterAsync()
    {
        HistoryEnd end = await HistoryEnd.WriteAsync(servers);
        await CompareEverythingAsync();
        return end;
    }

    private Task AskAsync() => requests.Choose(105) switch
    {
        < 26 => AskAsync<PutResponse>(EtcdMethods.Put, requests.Put()),
        < 44 => AskAsync<RangeResponse>(EtcdMethods.Range, requests.Range()),
        < 52 => AskAsync<DeleteRangeResponse>(EtcdMethods.DeleteRange, requests.Delete()),
        < 74 => AskAsync<TxnResponse>(EtcdMethods.Txn, requests.Transaction()),
        < 77 => CompactAsync(),
        < 80 => AskAsync<LeaseGrantResponse>(EtcdMethods.LeaseGrant, requests.Grant()),
        < 82 => AskAsync<LeaseRevokeResponse>(EtcdMethods.LeaseRevoke, requests.Revoke()),
        < 84 => AskAsync<LeaseTimeToLiveResponse>(EtcdMethods.LeaseTimeToLive, requests.TimeToLive()),
        84 => AskAsync<LeaseLeasesResponse>(EtcdMethods.LeaseLeases, new LeaseLeasesRequest()),
        85 or 86 => AskAsync<LeaseKeepAliveResponse>(EtcdMethods.LeaseKeepAlive, requests.KeepAlive()),
        87 or 88 => CampaignAsync(),
        89 => AskAsync<ProclaimResponse>(EtcdMethods.Proclaim, requests.Proclaim()),
        90 => AskAsync<LeaderResponse>(EtcdMethods.Leader, requests.Leader()),
        91 => AskAsync<ResignResponse>(EtcdMethods.Resign, requests.Resign()),
        92 or 93 => NoteRevisionAsync(servers.LockAsync(requests.Lock())),
        94 or 95 => AskAsync<UnlockResponse>(EtcdMethods.Unlock, requests.Unlock()),
        96 => AskAsync<MemberListResponse>(EtcdMethods.MemberList, new MemberListRequest { Linearizable = true }),
        97 => AskAsync<StatusResponse>(EtcdMethods.Status, new StatusRequest()),
        98 => AskAsync<AlarmResponse>(EtcdMethods.Alarm, requests.Alarm()),
        99 => ChangeMembersAsync(),
        _ => ManageUsersAsync(requests.Name(), requests.Name()),
    };

    /// <summary>Users stay disabled, because there is no root. <see cref="UserTests"/> compares what enabled ones may do.</summary>
    private Task ManageUsersAsync(string user, string role) => requests.Choose(20) switch
    {
        0 or 1 => AskAsync<AuthUserAddResponse>(
            EtcdMethods.UserAdd, new AuthUserAddRequest { Name = user, Options = new() { NoPassword = true } }),
        2 => AskAsync<AuthUserGetResponse>(EtcdMethods.UserGet, new AuthUserGetRequest { Name = user }),
        3 => AskAsync<AuthUserListResponse>(EtcdMethods.UserList, new AuthUserListRequest()),
        4 => AskAsync<AuthUserDeleteResponse>(EtcdMethods.UserDelete, new AuthUserDeleteRequest { Name = user }),
        5 or 6 => AskAsync<AuthUserGrantRoleResponse>(EtcdMethods.UserGrantRole, new AuthUserGrantRoleRequest { User = user, Role = role }),
        7 => AskAsync<AuthUserRevokeRoleResponse>(EtcdMethods.UserRevokeRole, new AuthUserRevokeRoleRequest { Name = user, Role = role }),
        8 or 9 => AskAsync<AuthRoleAddResponse>(EtcdMethods.RoleAdd, new AuthRoleAddRequest { Name = role }),
        10 => AskAsync<AuthRoleGetResponse>(EtcdMethods.RoleGet, new AuthRoleGetRequest { Role = role }),
        11 => AskAsync<AuthRoleListResponse>(EtcdMethods.RoleList, new AuthRoleListRequest()),
        12 => AskAsync<AuthRoleDeleteResponse>(EtcdMethods.RoleDelete, new AuthRoleDeleteRequest { Role = role }),
        13 => AskAsync<AuthRoleRevokePermissionResponse>(EtcdMethods.RoleRevokePermission, requests.RevokePermission(role)),
        14 => AskAsync<AuthEnableResponse>(EtcdMethods.AuthEnable, new AuthEnableRequest()),
        15 => AskAsync<AuthDisableResponse>(EtcdMethods.AuthDisable, new AuthDisableRequest()),
        16 => AskAsync<AuthenticateResponse>(EtcdMethods.Authenticate, new AuthenticateRequest { Name = user }),
        _ => AskAsync<AuthRoleGrantPermissionResponse>(
            EtcdMethods.RoleGrantPermission, new AuthRoleGrantPermissionRequest { Name = role, Perm = requests.Permission() }),
    };

    /// <summary>Changes that no cluster can make. The others have tests of their own, with several members.</summary>
    private Task ChangeMembersAsync() => requests.Choose(5) switch
    {
        0 => AskAsync<MemberRemoveResponse>(EtcdMethods.MemberRemove, new MemberRemoveRequest { ID = 404 }),
        1 => AskAsync<MemberUpdateResponse>(
            EtcdMethods.MemberUpdate, new MemberUpdateRequest { ID = 404, PeerURLs = { "http://127.0.0.1:1" } }),
        2 => AskAsync<MemberPromoteResponse>(EtcdMethods.MemberPromote, new MemberPromoteRequest { ID = 404 }),
        3 => AskAsync<MemberAddResponse>(EtcdMethods.MemberAdd, new MemberAddRequest { PeerURLs = { "nonsense" } }),
        _ => AskAsync<MoveLeaderResponse>(EtcdMethods.MoveLeader, new MoveLeaderRequest { TargetID = 404 }),
    };

    private Task<TResponse?> AskAsync<TResponse>(string method, IMessage request)
        where TResponse : class, IMessage<TResponse>, new() =>
        NoteRevisionAsync(servers.AskAsync<TResponse>(method, request));

    private async Task<TResponse?> NoteRevisionAsync<TResponse>(Task<TResponse?> call)
        where TResponse : class, IMessage
    {
        TResponse? answer = await call;
        if (answer?.Descriptor.FindFieldByNumber(1)?.Accessor.GetValue(answer) is ResponseHeader header)
            requests.Revision = Math.Max(requests.Revision, header.Revision);
        return answer;
    }

    private async Task CompactAsync()
    {
        CompactionRequest compaction = requests.Compact();
        if (await AskAsync<CompactionResponse>(EtcdMethods.Compact, compaction) is not null)
            requests.Compacted = Math.Max(requests.Compacted, compaction.Revision);
    }

    private async Task CampaignAsync()
    {
        if (await NoteRevisionAsync(servers.CampaignAsync(requests.Campaign())) is { } won)
            requests.Leaders[won.Leader.Lease] = won.Leader;
    }

    private Task CompareEverythingAsync() =>
        AskAsync<RangeResponse>(EtcdMethods.Range, new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) });
}
