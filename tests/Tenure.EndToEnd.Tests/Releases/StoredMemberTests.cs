using System.Text.Json.Nodes;
using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Releases;

/// <summary>The directory of a member with users or lease checkpoints, and its backup, under this version.</summary>
public sealed class StoredMemberTests : IDisposable
{
    /// <summary>The member's id follows from this address.</summary>
    private const string Peer = "http://127.0.0.1:20941";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Releases => Released.With("users");

    public static TheoryData<string> Checkpoints => Released.With("checkpoints");

    public void Dispose() => _folder.Dispose();

    [SkippableTheory]
    [MemberData(nameof(Releases))]
    public Task Users_keep_their_passwords_and_permissions(string commit) =>
        ServeAsync(new Released(commit).Copy("users", _folder), CheckUsersAsync);

    [SkippableTheory]
    [MemberData(nameof(Releases))]
    public async Task A_backup_is_restored_with_its_users(string commit) =>
        await ServeAsync(await RestoreAsync(new Released(commit)["users.backup"]), CheckUsersAsync);

    /// <summary>The lease of 1,000 s had run for 15 s at the snapshot, and for 30 s at the end of the log.</summary>
    [SkippableTheory]
    [MemberData(nameof(Checkpoints))]
    public Task A_lease_continues_from_its_checkpoint(string commit) => ServeAsync(
        new Released(commit).Copy("checkpoints", _folder),
        async client => (await ReadLeaseAsync(client, "ttl")).ShouldBeInRange(1, 980),
        "--feature-gates=LeaseCheckpoint=true");

    [SkippableTheory]
    [MemberData(nameof(Checkpoints))]
    public async Task A_backup_with_checkpoints_is_restored_with_its_lease(string commit) => await ServeAsync(
        await RestoreAsync(new Released(commit)["checkpoints.backup"]),
        async client => (await ReadLeaseAsync(client, "granted-ttl")).ShouldBe(1000));

    private async Task<string> RestoreAsync(string backup)
    {
        CommandOutput restored = await TenureCommand.RunAsync(
            "restore", backup, "--name", "n0", "--data-dir", _folder["restored"],
            "--initial-cluster", $"n0={Peer}", "--initial-advertise-peer-urls", Peer);
        restored.ShouldSucceed();
        return _folder["restored"];
    }

    private static async Task ServeAsync(string data, Func<Client, Task> check, params string[] options)
    {
        using PortLease peers = await PortLease.TakeAsync(new Uri(Peer).Port), clients = PortLease.Take();
        string endpoint = $"http://127.0.0.1:{clients.Number}";
        await using ChildProcess member = TenureCommand.Start(
        [
            "serve", "--name", "n0", "--data-dir", data, "--initial-cluster", $"n0={Peer}",
            "--listen-peer-urls", Peer, "--listen-client-urls", endpoint, .. options,
        ]);
        await check(new Client(endpoint, prefix: "\0"));
    }

    private static async Task<int> ReadLeaseAsync(Client client, string field)
    {
        await Eventually.IsTrueAsync(
            "the member serves", async _ => (await client.OutputOfAsync("", "get", "first")).ExitCode == 0);
        string lease = (await client.RunAsync("lease", "list"))[^1];
        string json = string.Concat(await client.RunAsync("lease", "timetolive", lease, "--write-out", "json"));
        return (int)JsonNode.Parse(json)![field]!;
    }

    private static async Task CheckUsersAsync(Client client)
    {
        string[] elector = ["--user", "elector:elector-password"];

        await Eventually.IsTrueAsync(
            "the user reads its key",
            async _ => (await client.OutputOfAsync("", [.. elector, "get", "jobs/last"])).Lines is [_, "8"]);

        (await client.RefusedAsync([.. elector, "get", "secret"])).Error.ShouldContain("permission denied");
        (await client.RunAsync("--user", "root:root-password", "get", "secret")).ShouldBe(["secret", "for root"]);
    }
}
