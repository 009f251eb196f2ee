using System.Diagnostics;

namespace Tenure.Local;

/// <summary>
/// The monotonic clock that all processes of one machine share. So one process can write a time into a file, and
/// another can compare it. Such a time means nothing after a restart, and a container with its own time namespace sees
/// another clock. So whoever writes a time also writes the boot and the namespace.
/// </summary>
/// <param name="Boot">The id of the machine's present boot, or the container's own; empty if the system has none.</param>
/// <param name="TimeNamespace">The time namespace of the process; empty if there is only one.</param>
internal sealed record MachineClock(string Boot, string TimeNamespace)
{
    public static readonly MachineClock Instance = new(ReadBoot(), ReadTimeNamespace());

    /// <summary>The time since an origin that all processes share.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(startingTimestamp: 0);

    private static string ReadBoot()
    {
        const string Boot = "/proc/sys/kernel/random/boot_id";
        return File.Exists(Boot) ? File.ReadAllText(Boot).Trim() : "";
    }

    private static string ReadTimeNamespace() =>
        OperatingSystem.IsLinux() ? new FileInfo("/proc/self/ns/time").LinkTarget ?? "" : "";
}
