using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;

namespace Tenure.Local;

/// <summary>A mounted file system: one row of /proc/self/mountinfo, in the format of proc_pid_mountinfo(5).</summary>
/// <param name="Id">The kernel's id of the mount.</param>
/// <param name="Kind">The type of the file system, such as <c>ext4</c> or <c>fuse.sshfs</c>.</param>
/// <param name="Source">A device, a server's address, or the directory that this mount shows.</param>
internal sealed partial record Mount(int Id, string Kind, string Source)
{
    private const int OnlyItsPath = 0x200000;
    private const int CloseOnExec = 0x80000;

    /// <summary>
    /// Returns the mount that contains a directory, or null if the system does not report it. We query the kernel with a
    /// handle and not with the path, because a path may contain links, and one mount can hide another.
    /// </summary>
    public static Mount? Of(string directory)
    {
        if (!OperatingSystem.IsLinux()) return null;
        using SafeFileHandle handle = new(Open(directory, OnlyItsPath | CloseOnExec), ownsHandle: true);
        if (handle.IsInvalid) return null;
        try
        {
            string? id = File.ReadLines($"/proc/self/fdinfo/{handle.DangerousGetHandle()}")
                .FirstOrDefault(line => line.StartsWith("mnt_id:", StringComparison.Ordinal));
            return id is null
                ? null
                : Find(int.Parse(id.AsSpan(id.IndexOf(':') + 1), CultureInfo.InvariantCulture), File.ReadLines("/proc/self/mountinfo"));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// Finds the row with this id. The type and the source follow after a hyphen, and the number of fields before the
    /// hyphen varies.
    /// </summary>
    public static Mount? Find(int id, IEnumerable<string> rows)
    {
        string start = string.Create(CultureInfo.InvariantCulture, $"{id} ");
        return rows.FirstOrDefault(row => row.StartsWith(start, StringComparison.Ordinal))?.Split(" - ", 2) is [_, var device]
            && device.Split(' ') is [var kind, var source, ..]
            ? new Mount(id, Plain(kind), Plain(source))
            : null;
    }

    /// <summary>Decodes a field. The kernel writes a character that would end the field as three octal digits.</summary>
    private static string Plain(string field) =>
        Escape().Replace(field, escape => ((char)Convert.ToInt32(escape.Groups[1].Value, 8)).ToString());

    [GeneratedRegex(@"\\([0-7]{3})")]
    private static partial Regex Escape();

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
