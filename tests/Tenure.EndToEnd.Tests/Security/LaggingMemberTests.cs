using System.Net;
using Google.Protobuf;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Security;

/// <summary>Permissions at members that have missed changes of the rules, or have no quorum.</summary>
[Trait("Category", "All")]
public sealed class LaggingMemberTests : IDisposable
{
    private const string Root = "root:top";

    private static readonly ByteString Key = ByteString.CopyFromUtf8("secret");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task A_member_that_was_down_when_users_were_enabled_reports_only_its_status()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        ClusterMember late = cluster.Members[2];
        await Ctl(late).RunAsync("put", "secret", "value");
        // A member knows at its start only what is in its snapshot.
        await Ctl(late).RunAsync("defrag");
        await late.StopAsync();
        await EnableUsersAsync(cluster.Members[0]);
        foreach (ClusterMember other in cluster.Members.Take(2)) await other.KillAsync();
        await late.RestartAsync();
        await Eventually.HasAsync("the member listens", late.StatusAsync);

        string[] methods = [.. typeof(EtcdMethods).GetFields().Select(field => field.GetValue(null)).OfType<string>()
            .Where(path => !path.StartsWith("/grpc.", StringComparison.Ordinal))];
        GrpcResponse[] answers =
            await Task.WhenAll(methods.Select(method => late.Grpc.CallAsync(method, RequestFor(method).ToByteArray())));

        methods.Where((_, i) => answers[i].IsOk || answers[i].Message.Length > 0)
            .ShouldBe([EtcdMethods.MemberList, EtcdMethods.Status], ignoreOrder: true);
        using HttpClient http = new() { BaseAddress = new Uri(late.ClientUrl) };
        using HttpResponseMessage json = await http.PostAsync(
            "/v3/kv/range", new StringContent($$"""{"key":"{{Key.ToBase64()}}","serializable":true}"""));
        json.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        foreach (string page in (string[])["/metrics", "/livez", "/health?serializable=true", "/dashboard/state"])
            await http.GetStringAsync(page);
        (await AsRootAsync("doctor", cluster.Endpoints)).Text.ShouldContain("nobody leads: 1 of 3 voters respond");

        CommandOutput refused = await AsRootAsync("backup", late.ClientUrl, _folder["backup"]);
        refused.ExitCode.ShouldBe(1, refused.ErrorText);
        refused.ErrorText.ShouldContain("use another member, or stop this one and save its data with 'tenure backup DATA-DIR FILE'");
        await late.StopAsync();
        (await TenureCommand.RunAsync("backup", late.DataFolder, _folder["backup"])).Text.ShouldStartWith("saved");
    }

    [SkippableFact]
    public async Task The_last_member_of_a_cluster_still_checks_passwords_and_gives_root_a_backup()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        ClusterMember last = cluster.Members[0];
        await Ctl(last).RunAsync("put", "secret", "value");
        await EnableUsersAsync(last);
        foreach (ClusterMember other in cluster.Members.Skip(1)) await other.KillAsync();

        CommandOutput backup = await AsRootAsync("backup", last.ClientUrl, _folder["backup"]);

        backup.ShouldSucceed();
        (await Ctl(last).RunAsync("--user", Root, "get", "secret", "--consistency", "s")).ShouldBe(["secret", "value"]);
        (await last.Grpc.CallAsync(EtcdMethods.Snapshot, [])).Error.ShouldBe(EtcdErrors.UserEmpty.Message);
        (await last.Grpc.CallAsync(EtcdMethods.Authenticate, RequestFor(EtcdMethods.Authenticate).ToByteArray())).Error
            .ShouldBe(EtcdErrors.AuthFailed.Message);
    }

    [SkippableFact]
    public async Task A_restarted_member_with_all_keys_in_its_log_names_the_way_to_a_backup()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 2));
        ClusterMember last = cluster.Members[0];
        await Ctl(last).RunAsync("put", "secret", "value");
        foreach (ClusterMember member in cluster.Members) await member.KillAsync();
        await last.RestartAsync();
        await Eventually.HasAsync("the member listens", last.StatusAsync);

        (await TenureCommand.RunAsync("backup", last.ClientUrl, _folder["backup"])).ErrorText
            .ShouldContain("'tenure backup DATA-DIR FILE'");

        await last.StopAsync();
        (await TenureCommand.RunAsync("backup", last.DataFolder, _folder["backup"])).Text.ShouldContain("at revision 2 ");
    }

    /// <summary>A valid request where an empty one would be refused for being empty.</summary>
    private static IMessage RequestFor(string method) => method switch
    {
        EtcdMethods.Range or EtcdMethods.RangeStream => new RangeRequest { Key = Key, Serializable = true },
        EtcdMethods.Txn =>
            new TxnRequest { Success = { new RequestOp { RequestRange = new RangeRequest { Key = Key, Serializable = true } } } },
        EtcdMethods.Watch => new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key, StartRevision = 1 } },
        EtcdMethods.Authenticate => new AuthenticateRequest { Name = "root", Password = "wrong" },
        _ => new StatusRequest(),
    };

    private static Client Ctl(ClusterMember member) => new(member.ClientUrl, "no prefix");

    private static async Task EnableUsersAsync(ClusterMember through)
    {
        foreach (string command in (string[])[$"user add {Root}", "user grant-role root root", "auth enable"])
            await Ctl(through).RunAsync(command.Split(' '));
    }

    private static Task<CommandOutput> AsRootAsync(params string[] arguments) =>
        Command.RunAsync(
            TenureCommand.Program,
            [TenureCommand.File, .. arguments],
            environment: new Dictionary<string, string> { ["ETCDCTL_USER"] = Root });
}
