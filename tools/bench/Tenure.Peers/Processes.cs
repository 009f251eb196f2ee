using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Tenure.Peers;

/// <summary>Signals, with the numbers that Linux gives them.</summary>
internal enum Signal
{
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

internal static partial class Processes
{
    /// <summary>Starts a program with pipes for its input and output.</summary>
    public static Process Start(string program, IEnumerable<string> arguments, bool hideErrors = false) =>
        Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = hideErrors,
        })!;

    /// <summary>Does nothing if the process has exited.</summary>
    public static void Send(int process, Signal signal) => _ = Kill(process, (int)signal);

    /// <summary>Sends a signal to this process. The calling thread executes nothing more before the signal takes effect.</summary>
    public static void Raise(Signal signal) => _ = Raise((int)signal);

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);
}
