using System.Text;
using Google.Protobuf;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Failures;

/// <summary>Where nobody may find a password, its hash or a token, although a server had them in its hands.</summary>
[Trait("Category", "All")]
public sealed class SecretTests
{
    [SkippableFact]
    public async Task No_secret_is_in_a_log_a_page_or_a_response()
    {
        using TempFolder folder = new();
        await using TenureCluster cluster = await TenureCluster.StartAsync(flags: ["--log-level", "debug", "--ledger", folder["ledger"]]);
        ClusterMember member = cluster.Members[0];
        Client ctl = new(member.ClientUrl, "no prefix");
        foreach (string command in (string[])
        [
            "user add root:Passw0rd-of-root", "user grant-role root root", "user add ann:Passw0rd-of-ann", "auth enable",
        ])
            await ctl.RunAsync(command.Split(' '));
        string token = await LoginAsync(member, "root", "Passw0rd-of-root");
        StringBuilder told = new();
        await CallAsync("user", EtcdMethods.UserAdd, new AuthUserAddRequest { Name = "ann", Password = "Passw0rd-again" });
        await CallAsync(token, EtcdMethods.UserAdd, new AuthUserAddRequest { Name = "ann", Password = "Passw0rd-again" });
        await CallAsync(token, EtcdMethods.UserAdd, new AuthUserAddRequest { Name = new string('x', 1000), Password = "Passw0rd-again" });
        await CallAsync(
            token,
            EtcdMethods.UserChangePassword,
            new AuthUserChangePasswordRequest { Name = "nobody", Password = "Passw0rd-again" });
        await CallAsync(token + "x", EtcdMethods.Put, new PutRequest { Key = ByteString.CopyFromUtf8("a") });
        await CallAsync("", EtcdMethods.Authenticate, new AuthenticateRequest { Name = "ann", Password = "Passw0rd-wrong" });
        await CallAsync(token, EtcdMethods.UserGet, new AuthUserGetRequest { Name = "ann" });
        using HttpClient http = new() { BaseAddress = new Uri(member.ClientUrl) };
        foreach (string page in (string[])["/dashboard/state", "/dashboard/member", "/metrics", "/health", "/version"])
            told.AppendLine(await http.GetStringAsync(page));
        using HttpResponseMessage malformed =
            await http.PostAsync("/v3/auth/user/add", new StringContent("""{"name":"ann","password":"Passw0rd-again","""));
        told.AppendLine(await malformed.Content.ReadAsStringAsync());

        await member.StopAsync();

        told.AppendLine($"{member.Process.Output}").AppendLine($"{member.Process.Errors}")
            .AppendLine(await File.ReadAllTextAsync(folder["ledger"]));
        foreach (string secret in (string[])["Passw0rd", token, "pbkdf2"]) $"{told}".ShouldNotContain(secret);

        async Task CallAsync(string shown, string method, IMessage request)
        {
            using GrpcConnection connection = new(new Uri(member.ClientUrl), (EtcdMetadata.Token, shown));
            GrpcResponse answer = await connection.CallAsync(method, request.ToByteArray());
            told.AppendLine(answer.Error).AppendLine(Encoding.UTF8.GetString(answer.Message));
        }
    }

    private static async Task<string> LoginAsync(ClusterMember member, string name, string password)
    {
        GrpcResponse answer = await member.Grpc.CallAsync(
            EtcdMethods.Authenticate, new AuthenticateRequest { Name = name, Password = password }.ToByteArray());
        return AuthenticateResponse.Parser.ParseFrom(answer.Message).Token;
    }
}
