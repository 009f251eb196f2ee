using Google.Protobuf;
using Tenure.Server.Tests.Client;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Access;

/// <summary>What a change of its user does to a stream that is open.</summary>
public sealed class OpenStreamTests : UserTest
{
    [Fact]
    public async Task A_password_that_is_set_again_ends_tokens_but_no_streams()
    {
        await AddUsersAsync();
        string token = await LoginAsync("ann", "secret");
        await AsRootAsync(EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = 1, TTL = 600 });
        using GrpcTestCall watch = await WatchAsync("any");
        using GrpcTestCall renewals = Client.Open(EtcdMethods.LeaseKeepAlive, (EtcdMetadata.Token, token));
        await RenewAsync();

        await SetPasswordAsync("secret");
        await AsRootAsync(EtcdMethods.Put, Put("a"));

        (await watch.ReadAsync(WatchResponse.Parser)).Events.ShouldHaveSingleItem();
        await RenewAsync();
        (await StatusOfAsync(token, EtcdMethods.Put, Put("a"))).ShouldBe(EtcdErrors.InvalidAuthToken);

        async Task RenewAsync()
        {
            await renewals.WriteAsync(new LeaseKeepAliveRequest { ID = 1 });
            (await renewals.ReadAsync(LeaseKeepAliveResponse.Parser)).TTL.ShouldBe(600);
        }
    }

    [Fact]
    public async Task Another_password_ends_a_stream_of_watches_with_an_error()
    {
        await AddUsersAsync();
        using GrpcTestCall watch = await WatchAsync("any");

        await SetPasswordAsync("new");
        await AsRootAsync(EtcdMethods.Put, Put("a"));

        (await watch.ReadAsync(WatchResponse.Parser)).CancelReason.ShouldEndWith(EtcdErrors.InvalidAuthToken.Message);
        (await watch.StatusAsync()).ShouldBe(EtcdErrors.InvalidAuthToken);
    }

    [Fact]
    public async Task A_client_in_Go_must_create_a_forbidden_watch_again_because_it_hides_cancellations()
    {
        await AddUsersAsync();
        using GrpcTestCall watch = await WatchAsync("grpc-go/1.59.0");

        await AsRootAsync(EtcdMethods.UserRevokeRole, new AuthUserRevokeRoleRequest { Name = "ann", Role = "a" });
        await AsRootAsync(EtcdMethods.Put, Put("a"));

        (await watch.TryReadAsync(WatchResponse.Parser)).ShouldBeNull();
        (await watch.StatusAsync()).ShouldBe(EtcdErrors.PermissionDenied with { Code = GrpcStatusCode.Unavailable });
    }

    [Fact]
    public async Task A_client_in_Go_learns_where_to_resume_its_quiet_watches()
    {
        await AddUsersAsync();
        Permission reading = new() { Key = Text("z") };
        await AsRootAsync(EtcdMethods.RoleGrantPermission, new AuthRoleGrantPermissionRequest { Name = "a", Perm = reading });
        using GrpcTestCall watch = await WatchAsync("grpc-go/1.59.0");
        await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Text("z") } });
        long created = (await watch.ReadAsync(WatchResponse.Parser)).Header.Revision;
        await AsRootAsync(EtcdMethods.Put, Put("z"));
        (await watch.ReadAsync(WatchResponse.Parser)).Events.ShouldHaveSingleItem();

        await AsRootAsync(EtcdMethods.RoleRevokePermission, new AuthRoleRevokePermissionRequest { Role = "a", Key = Text("z") });
        await AsRootAsync(EtcdMethods.Put, Put("z"));

        WatchResponse position = await watch.ReadAsync(WatchResponse.Parser);
        (position.WatchId, position.Events.Count, position.Canceled).ShouldBe((0, 0, false));
        position.Header.Revision.ShouldBeGreaterThan(created);
    }

    private async Task<GrpcTestCall> WatchAsync(string agent)
    {
        GrpcTestCall watch = Client.Open(EtcdMethods.Watch, (EtcdMetadata.Token, await LoginAsync("ann", "secret")), ("user-agent", agent));
        await watch.WriteAsync(new WatchRequest { CreateRequest = new() { Key = Text("a") } });
        (await watch.ReadAsync(WatchResponse.Parser)).Canceled.ShouldBeFalse();
        return watch;
    }

    private Task SetPasswordAsync(string password) =>
        AsRootAsync(EtcdMethods.UserChangePassword, new AuthUserChangePasswordRequest { Name = "ann", Password = password });

    private async Task AsRootAsync(string method, IMessage request) =>
        (await StatusOfAsync(await LoginAsync("root", "top"), method, request)).ShouldBe(GrpcStatus.Ok);
}
