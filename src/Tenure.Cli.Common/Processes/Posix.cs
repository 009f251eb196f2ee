using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tenure.Cli.Processes;

/// <summary>The signals that we send, with their numbers on Linux. <see cref="Posix"/> translates them for macOS.</summary>
internal enum Signal
{
    HangUp = 1,
    Interrupt = 2,
    Quit = 3,
    Kill = 9,
    User1 = 10,
    User2 = 12,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
    WindowChange = 28,
}

/// <summary>
/// System functions that the framework does not offer: signals to other processes, sessions, the end of other
/// processes, and locks that child processes share.
/// </summary>
internal static partial class Posix
{
    private const int SetFileDescriptorFlags = 2;
    private const int CloseOnExec = 1;
    private const int SetParentDeathSignal = 1;
    private const int SetDumpable = 4;
    private const nint DefaultEffect = 0;
    private const int SetChildSubreaper = 36;
    private const int SetStatusFlags = 4;
    private const int WriteOnly = 1;
    private const int NotPermitted = 1;
    private const int Interrupted = 4;
    private const int LockExclusively = 2;
    private const int DoNotWait = 4;
    private const uint OwnerReadsAndWrites = 0b110_000_000;

    /// <summary>The user of this process. Many containers have users without a name, so the number is used then.</summary>
    public static string UserName => Environment.UserName is { Length: > 0 } name ? name : $"{EffectiveUser()}";

    /// <summary>Creates the error of a command that cannot work without these functions.</summary>
    public static CommandFailedException NotOnWindows(string command, string feature) =>
        new(
            $"{command} needs {feature}, so it does not run on Windows; start the same command in WSL or in a Linux container",
            Cli.ExitCode.WrongUsage);

    /// <summary>Sends a signal. Returns false if the process no longer exists.</summary>
    public static bool Send(int process, Signal signal) => Kill(process, Number(signal)) == 0;

    /// <summary>Whether the process exists, and this one may not signal it. Signal 0 only checks the permission.</summary>
    public static bool RefusesSignals(int process) => Kill(process, 0) != 0 && Marshal.GetLastPInvokeError() == NotPermitted;

    /// <summary>
    /// Ends this process with a signal, regardless of handlers in this process. It prevents the core dump that some
    /// signals cause, because the process has not crashed. The method returns if the signal does not end the process.
    /// </summary>
    /// <param name="signal">The signal's number on this system.</param>
    public static void EndSelf(int signal)
    {
        if (OperatingSystem.IsLinux()) _ = ProcessControl(SetDumpable, 0);
        _ = SetHandler(signal, DefaultEffect);
        _ = Raise(signal); // To the calling thread, so that it cannot exit first.
    }

    /// <summary>Whether a terminal can send signals to this process.</summary>
    public static bool HasTerminal()
    {
        try
        {
            using SafeFileHandle terminal = File.OpenHandle("/dev/tty");
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Sends a signal to every process of a group. Returns false if the group is empty.</summary>
    public static bool SendToGroup(int group, Signal signal) => Kill(-group, Number(signal)) == 0;

    /// <summary>
    /// Stops this process until somebody continues it. The signal goes to the calling thread, so the method cannot
    /// return too early. If the signal went to the process, another thread might receive it while this one continues.
    /// </summary>
    public static void StopSelf() => _ = Raise(Number(Signal.Stop));

    /// <summary>
    /// Reads from a pipe and repeats the call after an interruption. A signal, such as the end of an adopted child,
    /// interrupts the framework's pipes with an exception.
    /// </summary>
    public static T Uninterrupted<T>(Func<T> read)
    {
        while (true)
        {
            try
            {
                return read();
            }
            catch (IOException exception) when (exception.InnerException is SocketException { NativeErrorCode: Interrupted })
            {
                // Nothing was read, so nothing is lost.
            }
        }
    }

    /// <summary>Gives this process its own session and group, so that signals from the terminal do not reach it.</summary>
    public static void StartSession()
    {
        if (SetSession() < 0) throw new CommandFailedException($"cannot create a session: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Closes a file descriptor in all programs that this process starts.</summary>
    public static void KeepFromChildren(int descriptor) => _ = FileControl(descriptor, SetFileDescriptorFlags, CloseOnExec);

    /// <summary>Leaves a file descriptor open in all programs that this process starts.</summary>
    public static void PassToChildren(int descriptor) => _ = FileControl(descriptor, SetFileDescriptorFlags, 0);

    /// <summary>Makes writes to a full pipe fail. Otherwise they would wait for a reader that may have stopped forever.</summary>
    public static void NeverWaitToWrite(int descriptor) =>
        _ = FileControl(descriptor, SetStatusFlags, WriteOnly | (OperatingSystem.IsMacOS() ? 0x4 : 0x800));

    /// <summary>
    /// Asks the kernel to kill this process when the thread that started it ends. This also works while this process is
    /// stopped. Only Linux supports it.
    /// </summary>
    public static void DieWithParent()
    {
        if (OperatingSystem.IsLinux()) _ = ProcessControl(SetParentDeathSignal, (nuint)Signal.Kill);
    }

    /// <summary>
    /// Makes this process the parent of descendants whose own parent has ended, so that it learns of their end, too.
    /// Only Linux supports it.
    /// </summary>
    public static void AdoptOrphans()
    {
        if (OperatingSystem.IsLinux()) _ = ProcessControl(SetChildSubreaper, 1);
    }

    /// <summary>
    /// Waits until a child has ended, and returns its id and exit code. Returns false if there is no such child.
    /// </summary>
    /// <param name="only">The child to wait for; by default any.</param>
    public static bool Reap(out int child, out int exitCode, int only = -1)
    {
        int status;
        do child = Wait(only, out status, 0);
        while (child < 0 && Marshal.GetLastPInvokeError() == Interrupted);
        int signal = status & 0x7f;
        exitCode = signal == 0 ? (status >> 8) & 0xff : Cli.ExitCode.EndedBy(signal);
        return child > 0;
    }

    /// <summary>Opens a file and creates it if necessary. Programs that this process starts inherit the descriptor.</summary>
    public static int OpenForChildren(string path) =>
        Create(path, OwnerReadsAndWrites) is var descriptor and >= 0 ? descriptor : throw Incident(path);

    /// <summary>
    /// Locks a file until every process with the descriptor has ended. Returns false if the file is already locked and
    /// the caller does not want to wait.
    /// </summary>
    public static bool Lock(int descriptor, string path, bool waits)
    {
        while (Lock(descriptor, waits ? LockExclusively : LockExclusively | DoNotWait) != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            if (error == WouldBlock) return false;
            if (error != Interrupted) throw Incident(path);
        }

        return true;
    }

    private static int WouldBlock => OperatingSystem.IsMacOS() ? 35 : 11;

    private static IOException Incident(string path) => new($"'{path}': {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>The signal's number on this system.</summary>
    public static int Number(Signal signal) => (signal, OperatingSystem.IsMacOS()) switch
    {
        (Signal.Stop, true) => 17,
        (Signal.Continue, true) => 19,
        (Signal.User1, true) => 30,
        (Signal.User2, true) => 31,
        _ => (int)signal,
    };

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint EffectiveUser();

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int process, int signal);

    /// <summary>Returns how many file descriptors this process may have.</summary>
    public static int MaxOpenFiles() => OperatingSystem.IsWindows() ? int.MaxValue : DescriptorTableSize();

    [LibraryImport("libc", EntryPoint = "getdtablesize")]
    private static partial int DescriptorTableSize();

    /// <summary>Returns the process that started or adopted this one.</summary>
    [LibraryImport("libc", EntryPoint = "getppid")]
    public static partial int Parent();

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);

    [LibraryImport("libc", EntryPoint = "setsid", SetLastError = true)]
    private static partial int SetSession();

    /// <summary>
    /// The function is variadic, which .NET cannot declare. Apple Silicon reads a variadic argument from the stack, where
    /// the ninth parameter is, and all other systems read it like the third. So the argument is passed in both places.
    /// </summary>
    private static int FileControl(int descriptor, int command, int argument) =>
        FileControl(descriptor, command, argument, 0, 0, 0, 0, 0, argument);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int FileControl(
        int descriptor, int command, nint argument, nint x3, nint x4, nint x5, nint x6, nint x7, nint argumentOnStack);

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    private static partial int Wait(int process, out int status, int options);

    [LibraryImport("libc", EntryPoint = "creat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Create(string path, uint mode);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(int descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int ProcessControl(int option, nuint argument);
}
