using System.Runtime.InteropServices;

namespace Tenure.Cli.Processes;

/// <summary>The owner and the type of a file, which the framework does not report. Only Linux is supported.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly partial struct FileStatus
{
    private const int WorkingDirectory = -100;
    private const uint TypeAndOwner = 0x1 | 0x8 | 0x10;
    private const int TypeMask = 0xF000, RegularFile = 0x8000;

    // The layout of struct statx is the same on all architectures, unlike that of struct stat.
    [FieldOffset(20)] private readonly uint _user;
    [FieldOffset(24)] private readonly uint _group;
    [FieldOffset(28)] private readonly ushort _mode;

    public bool IsRegularFile => (_mode & TypeMask) == RegularFile;

    public bool BelongsToRoot => _user == 0;

    /// <summary>Follows symbolic links. Returns null if there is no such file, or if the system does not report it.</summary>
    public static FileStatus? Of(string path)
    {
        try
        {
            return OperatingSystem.IsLinux()
                && Status(WorkingDirectory, path, flags: 0, TypeAndOwner, out FileStatus status) == 0 ? status : null;
        }
        catch (EntryPointNotFoundException)
        {
            // musl has the function since version 1.2.5.
            return null;
        }
    }

    /// <summary>Gives another file the user and the group of this one. It follows no symbolic link.</summary>
    /// <exception cref="IOException">The system refuses.</exception>
    public void CopyOwnerTo(string path)
    {
        if (ChangeOwner(path, _user, _group) != 0)
            throw new IOException($"cannot give '{path}' to user {_user}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(int directory, string path, int flags, uint mask, out FileStatus status);

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);
}
