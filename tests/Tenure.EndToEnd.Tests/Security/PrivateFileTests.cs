using System.Runtime.Versioning;
using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Security;

/// <summary>No other user of the machine can read a member's data.</summary>
[UnsupportedOSPlatform("windows")]
[Trait("Category", "All")]
public sealed class PrivateFileTests
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    [Fact]
    public async Task Everything_that_a_member_a_backup_and_a_restore_create_is_private_whatever_the_umask()
    {
        using TempFolder folder = new();
        using PortLease clients = PortLease.Take(), secure = PortLease.Take(), peers = PortLease.Take();
        string url = $"http://127.0.0.1:{clients.Number}", peer = $"http://127.0.0.1:{peers.Number}";
        await using ChildProcess member = WithoutUmask(
            "serve", "--data-dir", folder["new/data"], "--auto-tls", "--listen-client-urls", $"{url},https://127.0.0.1:{secure.Number}",
            "--advertise-client-urls", url, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer);
        await Eventually.IsTrueAsync(
            "the member takes a snapshot",
            async _ => (await new Client(url, "no prefix").OutputOfAsync("", "defrag")).ExitCode == 0);

        foreach (string[] command in (string[][])
        [
            ["backup", url, folder["backup"]], ["restore", folder["backup"], "--data-dir", folder["copy/data"]],
        ])
        {
            await using ChildProcess process = WithoutUmask(command);
            (await process.WaitForExitAsync()).ShouldBe(0, $"{process.Errors}");
        }

        NotPrivateIn(folder.FullName).ShouldAllBe(path => Path.GetFileName(path) == "cert.pem");
    }

    [Fact]
    public async Task A_member_makes_its_readable_files_private_and_leaves_the_operators_as_they_are()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        ClusterMember member = cluster.Members[0];
        await member.StopAsync();
        string notes = Path.Combine(member.DataFolder, "notes.txt");
        await File.WriteAllTextAsync(notes, "the operator's");
        (await Command.RunAsync("chmod", ["-R", "go+rX", member.DataFolder])).ShouldSucceed();

        await member.RestartAsync();
        await cluster.UntilHealthyAsync();
        await new Client(member.ClientUrl, "no prefix").RunAsync("defrag");

        string[] open = [.. NotPrivateIn(member.DataFolder)];
        open.ShouldContain(notes);
        open.ShouldAllBe(path => !path.EndsWith(".wal") && !path.EndsWith(".snap") && !path.EndsWith("lock"));
    }

    private static IEnumerable<string> NotPrivateIn(string directory) =>
        Directory.GetFileSystemEntries(directory, "*", SearchOption.AllDirectories)
            .Where(path => (File.GetUnixFileMode(path) & ~Owner) != 0);

    private static ChildProcess WithoutUmask(params string[] arguments) =>
        ChildProcess.Start("sh", ["-c", "umask 0; exec \"$@\"", "sh", TenureCommand.Program, TenureCommand.File, .. arguments]);
}
