using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Services;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Access;

/// <summary>A test on a server with users: `root`, and `ann`, who may read and write keys that begin with `a`.</summary>
public abstract class UserTest : ServiceTest
{
    private protected async Task<GrpcOutcome> CallAsync(string token, string path, IMessage request) =>
        await Client.SendAsync(
            path,
            GrpcTestClient.Frame(request),
            message => message.Headers.TryAddWithoutValidation(EtcdMetadata.Token, token));

    private protected async Task<GrpcStatus> StatusOfAsync(string token, string path, IMessage request) =>
        (await CallAsync(token, path, request)).Status;

    private protected async Task<string> LoginAsync(string name, string password) => (await Client.CallAsync(
        EtcdMethods.Authenticate, new AuthenticateRequest { Name = name, Password = password }, AuthenticateResponse.Parser)).Token;

    private protected Task EnableAsync() => Client.CallAsync(EtcdMethods.AuthEnable, new AuthEnableRequest(), AuthEnableResponse.Parser);

    private protected async Task AddUsersAsync()
    {
        await AddCheapUserAsync("root", "top");
        await GrantAsync("root", "root");
        await AddCheapUserAsync("ann", "secret");
        await Client.CallAsync(EtcdMethods.RoleAdd, new AuthRoleAddRequest { Name = "a" }, AuthRoleAddResponse.Parser);
        await Client.CallAsync(EtcdMethods.RoleGrantPermission, Grant("a", "a", "b"), AuthRoleGrantPermissionResponse.Parser);
        await GrantAsync("ann", "a");
        await EnableAsync();
    }

    private protected Task AddUserAsync(string name, string password) =>
        Client.CallAsync(EtcdMethods.UserAdd, new AuthUserAddRequest { Name = name, Password = password }, AuthUserAddResponse.Parser);

    private protected Task GrantAsync(string user, string role) =>
        Client.CallAsync(
            EtcdMethods.UserGrantRole,
            new AuthUserGrantRoleRequest { User = user, Role = role },
            AuthUserGrantRoleResponse.Parser);

    private protected static AuthRoleGrantPermissionRequest Grant(string role, string key, string end) => new()
    {
        Name = role,
        Perm = new Permission { Key = Text(key), RangeEnd = Text(end), PermType = Permission.Types.Type.Readwrite },
    };

    private protected static PutRequest Put(string key) => new() { Key = Text(key), Value = Text("v") };

    private protected static StringContent Json(string text) => new(text, Encoding.UTF8, "application/json");

    /// <summary>A stored hash names its cost. With the server's own, each user and login takes half a second.</summary>
    private async Task AddCheapUserAsync(string name, string password)
    {
        byte[] salt = new byte[16], hash = Rfc2898DeriveBytes.Pbkdf2(password, salt, 1, HashAlgorithmName.SHA512, 32);
        string stored = $"$pbkdf2-sha512$i=1${Convert.ToBase64String(salt)}${Convert.ToBase64String(hash)}";
        Store.AccessCommand add = new(Store.AccessAction.AddUser)
        {
            User = Store.Bytes.Utf8(name),
            Secret = new Store.Secret(Store.Bytes.Utf8(stored)),
        };
        await Server.Node.ProposeAsync(add, CancellationToken.None);
    }
}
