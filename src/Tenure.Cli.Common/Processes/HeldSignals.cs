using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Tenure.Cli.Processes;

/// <summary>
/// Receives signals one at a time, with their sender, which the framework does not report. The signals must be blocked
/// in every thread of the process from its beginning, so the parent starts the process in this way.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal static partial class HeldSignals
{
    // The size is larger than on any system. Only the C library knows the contents.
    private const int SignalSetLength = 128;
    private const int SignalInfoLength = 128;

    // The position of the sender in siginfo_t: after three numbers, aligned like a pointer.
    private static readonly int SenderOffset = IntPtr.Size == 8 ? 16 : 12;

    private static int BlockThese => OperatingSystem.IsMacOS() ? 1 : 0;

    private static int BlockExactly => OperatingSystem.IsMacOS() ? 3 : 2;

    /// <summary>Starts a program that will receive these signals with <see cref="Take"/>.</summary>
    public static Process Start(ProcessStartInfo info, IEnumerable<Signal> signals)
    {
        byte[] former = new byte[SignalSetLength];
        _ = ChangeMask(BlockThese, SetOf(signals), former); // A child inherits the signal mask of the thread that starts it.
        try
        {
            return Process.Start(info)!;
        }
        finally
        {
            _ = ChangeMask(BlockExactly, former, null);
        }
    }

    /// <summary>
    /// Waits for the next of the signals, and returns its sender. The sender is 0 if it is outside this container. macOS
    /// does not report the sender, so there we assume that it is the parent.
    /// </summary>
    public static Signal Take(IReadOnlyCollection<Signal> signals, out int sender)
    {
        byte[] set = SetOf(signals), info = new byte[SignalInfoLength];
        int number;
        do
        {
            // Another signal, such as the end of a child, may interrupt this call.
            if (OperatingSystem.IsMacOS()) _ = Wait(set, out number);
            else number = WaitForInfo(set, info);
        }
        while (number <= 0);

        sender = OperatingSystem.IsMacOS() ? Posix.Parent() : BitConverter.ToInt32(info, SenderOffset);
        return signals.First(signal => Posix.Number(signal) == number);
    }

    /// <summary>
    /// Whether a process is a service manager, which starts and ends all other processes and may send signals to all of
    /// them. This is the first process, or systemd, including a user's own systemd.
    /// </summary>
    public static bool IsServiceManager(int process)
    {
        if (process <= 1) return true;
        try
        {
            return File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/comm")).Trim() == "systemd";
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static byte[] SetOf(IEnumerable<Signal> signals)
    {
        byte[] set = new byte[SignalSetLength];
        _ = Empty(set);
        foreach (Signal signal in signals) _ = Add(set, Posix.Number(signal));
        return set;
    }

    [LibraryImport("libc", EntryPoint = "sigprocmask")]
    private static partial int ChangeMask(int how, [In] byte[] signals, [In, Out] byte[]? former);

    [LibraryImport("libc", EntryPoint = "sigwaitinfo")]
    private static partial int WaitForInfo([In] byte[] signals, [In, Out] byte[] info);

    [LibraryImport("libc", EntryPoint = "sigwait")]
    private static partial int Wait([In] byte[] signals, out int number);

    [LibraryImport("libc", EntryPoint = "sigemptyset")]
    private static partial int Empty([In, Out] byte[] signals);

    [LibraryImport("libc", EntryPoint = "sigaddset")]
    private static partial int Add([In, Out] byte[] signals, int signal);
}
