using Tenure.Local;

namespace Tenure.Tests.Local;

/// <summary>
/// Which file systems are known to be a disk of this machine. The rows are such as the kernel writes into
/// /proc/self/mountinfo.
/// </summary>
public sealed class MachineDiskTests : IDisposable
{
    private const string Encrypted =
        @"7 1 0:50 / /people/an\040na rw,relatime shared:3 master:1 - ecryptfs /srv/homes/an\040na rw,ecryptfs_cipher=aes";

    private readonly TempFolder _temp = new();

    public void Dispose() => _temp.Dispose();

    [Theory]
    [InlineData("ext4", "/dev/sda1")]
    [InlineData("zfs", "tank/home")]
    [InlineData("ntfs3", "/dev/sdb1")]
    [InlineData("fuseblk", "/dev/sdb1")]
    [InlineData("overlay", "overlay")]
    [InlineData("tmpfs", "none")]
    [InlineData("fuse.fuse-overlayfs", "fuse-overlayfs")]
    public void A_disk_of_this_machine_is_known(string kind, string source) =>
        Stranger($"7 1 0:50 / /data rw - {kind} {source} rw").ShouldBeNull();

    [Theory]
    [InlineData("nfs4", "server:/export")]
    [InlineData("smb3", "//server/share")]
    [InlineData("fuse.sshfs", "user@server:")]
    [InlineData("fuse.glusterfs", "server:/volume")]
    [InlineData("virtiofs", "shared")]
    [InlineData("ocfs2", "/dev/sdc1")]
    [InlineData("somefs", "none")]
    [InlineData("fuse.encfs", "encfs")]
    [InlineData("fuse.mergerfs", "/mnt/one:/mnt/two")]
    public void All_else_is_a_shared_disk(string kind, string source) =>
        Stranger($"7 1 0:50 / /data rw - {kind} {source} rw").ShouldBe(kind);

    [Theory]
    [InlineData("ext4", null)]
    [InlineData("nfs4", "nfs4")]
    public void An_encrypted_directory_is_where_its_source_is(string below, string? stranger)
    {
        Mount mount = Mount.Find(7, ["70 1 0:9 / / rw - nfs server:/ rw", Encrypted]).ShouldNotBeNull();

        mount.ShouldBe(new Mount(7, "ecryptfs", "/srv/homes/an na"));
        MachineDisk.SharedKind(mount, path => path == mount.Source ? new Mount(8, below, "any") : null).ShouldBe(stranger);
        MachineDisk.SharedKind(mount, path => path == mount.Source ? mount : new Mount(8, below, "any"))
            .ShouldBe(stranger, "it hides its own source");
    }

    [SkippableFact]
    public void A_directory_is_where_its_links_lead()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux has /proc.");
        File.CreateSymbolicLink(_temp["link"], "/proc/self");

        MachineDisk.SharedKind(Path.Combine(_temp["link"], "fd")).ShouldBe("proc");
        MachineDisk.SharedKind(_temp["not there yet"]).ShouldBeNull();
    }

    private static string? Stranger(string row) => MachineDisk.SharedKind(Mount.Find(7, [row])!, _ => null);
}
