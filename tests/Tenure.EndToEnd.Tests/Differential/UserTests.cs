using System.Collections.Concurrent;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>Users and roles: each caller asks etcd and Tenure for the same, and gets the same response.</summary>
[Trait("Category", "All")]
public sealed class UserTests
{
    private const string Nobody = "";
    private const string Forger = "with a wrong token";

    private static readonly Dictionary<string, string> Passwords = new() { ["root"] = "top", ["ann"] = "secret", ["bob"] = "pass" };

    private readonly ConcurrentDictionary<(ClusterMember Member, string User), Task<GrpcConnection>> _connections = new();

    [SkippableFact]
    public async Task Users_and_roles_are_managed_alike()
    {
        await using ServerPair servers = await ServerPair.StartAsync();
        await AskAsync(servers, Nobody, EtcdMethods.AuthDisable, new AuthDisableRequest());
        await AskAsync(servers, Nobody, EtcdMethods.AuthEnable, new AuthEnableRequest());
        await AskAsync(servers, Nobody, EtcdMethods.Authenticate, new AuthenticateRequest { Name = "root", Password = "top" });
        foreach (string name in (string[])["", "root", "root", "ann", "bob"])
            await AskAsync(
                servers,
                Nobody,
                EtcdMethods.UserAdd,
                new AuthUserAddRequest { Name = name, Password = Passwords.GetValueOrDefault(name, "") });
        await AskAsync(servers, Nobody, EtcdMethods.AuthEnable, new AuthEnableRequest());
        foreach (string name in (string[])["", "b", "a", "a"])
            await AskAsync(servers, Nobody, EtcdMethods.RoleAdd, new AuthRoleAddRequest { Name = name });
        foreach ((string user, string role) in new[]
        {
            ("root", "root"), ("root", "root"), ("ann", "b"), ("ann", "a"), ("ann", "c"), ("eve", "a"), ("bob", "b"),
        })
            await AskAsync(servers, Nobody, EtcdMethods.UserGrantRole, new AuthUserGrantRoleRequest { User = user, Role = role });
        await GrantAsync(servers, Nobody, "a", "k", "l", Permission.Types.Type.Read);
        await GrantAsync(servers, Nobody, "a", "j", "", Permission.Types.Type.Write);
        await GrantAsync(servers, Nobody, "a", "j", "", Permission.Types.Type.Readwrite);
        await GrantAsync(servers, Nobody, "c", "j", "", Permission.Types.Type.Write);
        await ShowAsync(servers, Nobody);
        await AskAsync(
            servers,
            Nobody,
            EtcdMethods.RoleRevokePermission,
            new AuthRoleRevokePermissionRequest { Role = "a", Key = Text("j") });
        await AskAsync(
            servers,
            Nobody,
            EtcdMethods.RoleRevokePermission,
            new AuthRoleRevokePermissionRequest { Role = "a", Key = Text("j") });
        await AskAsync(
            servers,
            Nobody,
            EtcdMethods.RoleRevokePermission,
            new AuthRoleRevokePermissionRequest { Role = "c", Key = Text("j") });

        await AskAsync(servers, Nobody, EtcdMethods.AuthEnable, new AuthEnableRequest());
        foreach (string caller in (string[])[Nobody, Forger, "ann", "root"])
        {
            await ShowAsync(servers, caller);
            await AskAsync(servers, caller, EtcdMethods.AuthEnable, new AuthEnableRequest());
            await AskAsync(servers, caller, EtcdMethods.UserDelete, new AuthUserDeleteRequest { Name = "root" });
            await AskAsync(servers, caller, EtcdMethods.UserRevokeRole, new AuthUserRevokeRoleRequest { Name = "root", Role = "root" });
            await AskAsync(servers, caller, EtcdMethods.RoleDelete, new AuthRoleDeleteRequest { Role = "root" });
            await AskAsync(servers, caller, EtcdMethods.RoleDelete, new AuthRoleDeleteRequest { Role = "b" });
            await AskAsync(servers, caller, EtcdMethods.UserRevokeRole, new AuthUserRevokeRoleRequest { Name = "ann", Role = "b" });
            await AskAsync(servers, caller, EtcdMethods.UserDelete, new AuthUserDeleteRequest { Name = "eve" });
            await AskAsync(servers, caller, EtcdMethods.UserDelete, new AuthUserDeleteRequest { Name = "bob" });
            await AskAsync(
                servers,
                caller,
                EtcdMethods.UserChangePassword,
                new AuthUserChangePasswordRequest { Name = "bob", Password = "other" });
        }

        await AskAsync(servers, Nobody, EtcdMethods.Authenticate, new AuthenticateRequest { Name = "ann", Password = "wrong" });
        await AskAsync(servers, Nobody, EtcdMethods.Authenticate, new AuthenticateRequest { Name = "eve", Password = "wrong" });
        await AskAsync(servers, Nobody, EtcdMethods.Authenticate, new AuthenticateRequest());
        await AskAsync(servers, "root", EtcdMethods.AuthDisable, new AuthDisableRequest());
        await ShowAsync(servers, Nobody);
    }

    [SkippableFact]
    public async Task Every_request_needs_the_same_permissions()
    {
        await using ServerPair servers = await WithUsersAsync();
        foreach (string caller in (string[])[Nobody, Forger, "ann", "bob", "root"])
        {
            foreach ((string key, string end) in new[]
            {
                ("r", ""), ("w", ""), ("x", ""), ("r", "s"), ("r", "t"), ("q", "s"), ("s", "t"), ("r", "\0"), ("\0", "\0"),
            })
            {
                await AskAsync(servers, caller, EtcdMethods.Range, new RangeRequest { Key = Text(key), RangeEnd = Text(end) });
                await AskAsync(
                    servers,
                    caller,
                    EtcdMethods.Range,
                    new RangeRequest { Key = Text(key), RangeEnd = Text(end), Serializable = true });
                await AskAsync(servers, caller, EtcdMethods.DeleteRange, new DeleteRangeRequest { Key = Text(key), RangeEnd = Text(end) });
                await AskAsync(
                    servers,
                    caller,
                    EtcdMethods.DeleteRange,
                    new DeleteRangeRequest { Key = Text(key), RangeEnd = Text(end), PrevKv = true });
            }

            foreach (string key in (string[])["r", "w", "x", "b"])
            {
                await AskAsync(servers, caller, EtcdMethods.Put, new PutRequest { Key = Text(key), Value = Text(caller) });
                await AskAsync(servers, caller, EtcdMethods.Put, new PutRequest { Key = Text(key), Value = Text(caller), PrevKv = true });
                RequestOp read = new()
                {
                    RequestRange = new RangeRequest { Key = Text(key) },
                }, write = new() { RequestPut = new PutRequest { Key = Text(key) } };
                Compare compare = new() { Key = Text(key), Target = Compare.Types.CompareTarget.Version, Version = 100 };
                foreach (TxnRequest transaction in (TxnRequest[])
                    [
                        new() { Compare = { compare } },
                        new() { Success = { read } },
                        new() { Failure = { read } },
                        new() { Success = { write } },
                        new() { Compare = { compare }, Success = { write } },
                    ])
                {
                    await AskAsync(servers, caller, EtcdMethods.Txn, transaction);
                }

                await WatchAsync(servers, caller, key, "");
                await WatchAsync(servers, caller, key, "s");
                await WatchAsync(servers, caller, key, "xx");
            }
        }
    }

    /// <summary>Without a token, etcd refuses some of this only since 3.4.42.</summary>
    [SkippableFact]
    public async Task Leases_need_the_permission_for_their_keys()
    {
        await using ServerPair servers = await WithUsersAsync();
        foreach (long lease in (long[])[1, 2, 3])
            await AskAsync(servers, "ann", EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = lease, TTL = 1000 });
        await AskAsync(servers, "root", EtcdMethods.Put, new PutRequest { Key = Text("x"), Lease = 1 });
        await AskAsync(servers, "ann", EtcdMethods.Put, new PutRequest { Key = Text("w"), Lease = 2 });
        foreach (long lease in (long[])[1, 2, 3, 404])
        {
            await AskAsync(servers, "ann", EtcdMethods.Put, new PutRequest { Key = Text("b"), Lease = lease });
            await AskAsync(servers, "ann", EtcdMethods.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = lease });
            await AskAsync(servers, "bob", EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = lease });
            await AskAsync(servers, "ann", EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = lease });
        }
    }

    /// <summary>Servers on which ann may read r to s, write w, and do both with b; bob may do nothing.</summary>
    private async Task<ServerPair> WithUsersAsync()
    {
        ServerPair servers = await ServerPair.StartAsync();
        foreach ((string name, string password) in Passwords)
            await AskAsync(servers, Nobody, EtcdMethods.UserAdd, new AuthUserAddRequest { Name = name, Password = password });
        await AskAsync(servers, Nobody, EtcdMethods.RoleAdd, new AuthRoleAddRequest { Name = "a" });
        await GrantAsync(servers, Nobody, "a", "r", "s", Permission.Types.Type.Read);
        await GrantAsync(servers, Nobody, "a", "w", "", Permission.Types.Type.Write);
        await GrantAsync(servers, Nobody, "a", "b", "", Permission.Types.Type.Readwrite);
        await AskAsync(servers, Nobody, EtcdMethods.UserGrantRole, new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await AskAsync(servers, Nobody, EtcdMethods.UserGrantRole, new AuthUserGrantRoleRequest { User = "ann", Role = "a" });
        await AskAsync(servers, Nobody, EtcdMethods.AuthEnable, new AuthEnableRequest());
        return servers;
    }

    private async Task ShowAsync(ServerPair servers, string caller)
    {
        await AskAsync(servers, caller, EtcdMethods.UserList, new AuthUserListRequest());
        await AskAsync(servers, caller, EtcdMethods.RoleList, new AuthRoleListRequest());
        foreach (string name in (string[])["root", "ann", "eve"])
            await AskAsync(servers, caller, EtcdMethods.UserGet, new AuthUserGetRequest { Name = name });
        foreach (string name in (string[])["", "root", "a", "b", "c"])
            await AskAsync(servers, caller, EtcdMethods.RoleGet, new AuthRoleGetRequest { Role = name });
    }

    private Task GrantAsync(ServerPair servers, string caller, string role, string key, string end, Permission.Types.Type type) => AskAsync(
        servers, caller, EtcdMethods.RoleGrantPermission,
        new AuthRoleGrantPermissionRequest
        {
            Name = role,
            Perm = new Permission { Key = Text(key), RangeEnd = Text(end), PermType = type },
        });

    private Task AskAsync(ServerPair servers, string caller, string method, IMessage request) =>
        servers.CompareAsync($"what {method} answers '{caller}' to {request}", async member =>
        {
            GrpcResponse answer = await (await ConnectionOf(member, caller)).CallAsync(method, request.ToByteArray());
            return answer.IsOk
                ? AllowedDifferences.Show(AnswerOf(method).Parser.ParseFrom(answer.Message))
                : $"{answer.Code} {answer.Error}";
        });

    private Task WatchAsync(ServerPair servers, string caller, string key, string end) =>
        servers.CompareAsync($"what '{caller}' hears when it watches {key} to {end}", async member =>
        {
            using GrpcDuplexCall call = (await ConnectionOf(member, caller)).Open(EtcdMethods.Watch);
            WatchCreateRequest create = new() { Key = Text(key), RangeEnd = Text(end), StartRevision = 1000 };
            call.Send(new WatchRequest { CreateRequest = create }.ToByteArray());
            return AllowedDifferences.Show(WatchResponse.Parser.ParseFrom((await call.ReceiveAsync()).ShouldNotBeNull()));
        });

    /// <summary>A connection whose calls have the user's token.</summary>
    private Task<GrpcConnection> ConnectionOf(ClusterMember member, string caller) => _connections.GetOrAdd((member, caller), async _ =>
    {
        if (caller is Nobody) return member.Grpc;
        string token = "wrong.1";
        if (caller is not Forger)
        {
            AuthenticateRequest login = new() { Name = caller, Password = Passwords[caller] };
            GrpcResponse answer = await member.Grpc.CallAsync(EtcdMethods.Authenticate, login.ToByteArray());
            token = AuthenticateResponse.Parser.ParseFrom(answer.Message).Token;
        }

        return new GrpcConnection(new Uri(member.ClientUrl), (EtcdMetadata.Token, token));
    });

    private static MessageDescriptor AnswerOf(string method)
    {
        string[] names = method.Split('/', '.');
        return new[] { AuthReflection.Descriptor, KvReflection.Descriptor, LeaseReflection.Descriptor }
            .SelectMany(file => file.Services).Single(service => service.Name == names[2]).Methods
            .Single(each => each.Name == names[3]).OutputType;
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
