using System.Collections.Frozen;

namespace Tenure.Local;

/// <summary>
/// Determines whether a directory is on a disk that only this machine uses. Processes of two machines share neither sockets
/// nor a clock, and may see each other's writes late.
/// </summary>
internal static class MachineDisk
{
    private const int DeepestStack = 8;

    private static readonly FrozenSet<string> Disks = FrozenSet.Create(
        StringComparer.Ordinal,
        "ext2",
        "ext3",
        "ext4",
        "xfs",
        "btrfs",
        "bcachefs",
        "f2fs",
        "zfs",
        "fuse.zfs",
        "jfs",
        "nilfs2",
        "reiserfs",
        "reiser4",
        "ufs",
        "minix",
        "zonefs",
        "vfat", "msdos", "exfat", "ntfs", "ntfs3", "fuseblk", "fuse.ntfs-3g", "fuse.exfat", "hfs", "hfsplus", "apfs", "udf", "iso9660",
        "jffs2", "ubifs", "yaffs2", "squashfs", "erofs", "cramfs", "romfs", "tmpfs", "ramfs", "rootfs", "devtmpfs",
        // Only one machine mounts each of these, whatever is below it.
        "overlay", "overlayfs", "aufs", "fuse.fuse-overlayfs", "simfs", "vzfs", "lxfs", "wslfs");

    /// <summary>
    /// File systems that show another directory, for example encrypted or merged. The file system of that directory
    /// decides.
    /// </summary>
    private static readonly FrozenSet<string> Views = FrozenSet.Create(
        StringComparer.Ordinal,
        "ecryptfs",
        "shiftfs",
        "fuse.gocryptfs",
        "fuse.encfs",
        "fuse.cryfs",
        "fuse.securefs",
        "fuse.bindfs",
        "fuse.mergerfs",
        "fuse.unionfs",
        "fuse.unionfs-fuse");

    /// <summary>Returns null if the directory is on a disk of this machine, and otherwise the name of the file system.</summary>
    /// <param name="directory">The directory. If it does not exist, the directory in which it would be created decides.</param>
    public static string? SharedKind(string directory)
    {
        string there = directory;
        while (!Directory.Exists(there) && Path.GetDirectoryName(there) is { } parent) there = parent;
        return Mount.Of(there) is { } mount ? SharedKind(mount, Mount.Of, DeepestStack) : SharedKindByDrive(there);
    }

    /// <inheritdoc cref="SharedKind(string)"/>
    /// <param name="mount">The mount that contains the directory.</param>
    /// <param name="below">Returns the mount that contains another directory.</param>
    /// <param name="depth">How many nested views to follow.</param>
    public static string? SharedKind(Mount mount, Func<string, Mount?> below, int depth = DeepestStack)
    {
        if (Disks.Contains(mount.Kind)) return null;
        if (!Views.Contains(mount.Kind) || depth == 0 || !Path.IsPathRooted(mount.Source)) return mount.Kind;
        Mount? source = below(mount.Source);
        // A view that is mounted over its own source hides the source. The parent directory is on the same disk.
        if (source?.Id == mount.Id) source = below(Path.GetDirectoryName(mount.Source) ?? mount.Source);
        return source is null || source.Id == mount.Id ? mount.Kind : SharedKind(source, below, depth - 1);
    }

    /// <summary>Uses the framework's information on systems without a list of mounts.</summary>
    private static string? SharedKindByDrive(string directory)
    {
        DriveInfo drive = new(directory);
        return drive.DriveType is DriveType.Network or DriveType.Unknown or DriveType.NoRootDirectory ? drive.DriveFormat : null;
    }
}
