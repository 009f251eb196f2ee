using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Releases;

/// <summary>The directory of a member with users, and its backup, under this version.</summary>
public sealed class StoredUserTests : IDisposable
{
    /// <summary>The member's id follows from this address.</summary>
    private const string Peer = "http://127.0.0.1:20941";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Releases => Released.With("users");

    public void Dispose() => _folder.Dispose();

    [SkippableTheory]
    [MemberData(nameof(Releases))]
    public Task Users_keep_their_passwords_and_permissions(string commit) => CheckAsync(new Released(commit).Copy("users", _folder));

    [SkippableTheory]
    [MemberData(nameof(Releases))]
    public async Task A_backup_is_restored_with_its_users(string commit)
    {
        CommandOutput restored = await TenureCommand.RunAsync(
            "restore", new Released(commit)["users.backup"], "--name", "n0", "--data-dir", _folder["restored"],
            "--initial-cluster", $"n0={Peer}", "--initial-advertise-peer-urls", Peer);

        restored.ShouldSucceed();
        await CheckAsync(_folder["restored"]);
    }

    private static async Task CheckAsync(string data)
    {
        using PortLease peers = await PortLease.TakeAsync(new Uri(Peer).Port), clients = PortLease.Take();
        string endpoint = $"http://127.0.0.1:{clients.Number}";
        await using ChildProcess member = TenureCommand.Start(
            "serve",
            "--name",
            "n0",
            "--data-dir",
            data,
            "--initial-cluster",
            $"n0={Peer}",
            "--listen-peer-urls",
            Peer,
            "--listen-client-urls",
            endpoint);
        Client client = new(endpoint, prefix: "\0");
        string[] elector = ["--user", "elector:elector-password"];

        await Eventually.IsTrueAsync(
            "the user reads its key",
            async _ => (await client.OutputOfAsync("", [.. elector, "get", "jobs/last"])).Lines is [_, "8"]);

        (await client.RefusedAsync([.. elector, "get", "secret"])).Error.ShouldContain("permission denied");
        (await client.RunAsync("--user", "root:root-password", "get", "secret")).ShouldBe(["secret", "for root"]);
    }
}
