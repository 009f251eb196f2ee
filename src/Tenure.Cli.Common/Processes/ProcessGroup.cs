using System.Collections;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Tenure.Cli.Processes;

/// <summary>
/// A program with its own session and process group, and everything that it starts. The framework starts children in
/// the group of their parent. The parent could then not kill the group without killing itself.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class ProcessGroup
{
    // The size is larger than on any system. Only the C library knows the contents.
    private const int AttributesLength = 512;
    private const int SignalSetLength = 128;

    private const short SetSignalDefaults = 0x04;
    private const short SetSignalMask = 0x08;

    private ProcessGroup(int leader) => Leader = leader;

    /// <summary>The id of the program's process, which is also the id of the group.</summary>
    public int Leader { get; }

    private static short SetSession => (short)(OperatingSystem.IsMacOS() ? 0x400 : 0x80);

    /// <summary>
    /// Starts a program with the environment and the descriptors of this process. No signal is ignored or blocked in
    /// it.
    /// </summary>
    public static ProcessGroup Start(string program, IEnumerable<string> arguments)
    {
        byte[] attributes = new byte[AttributesLength], signals = new byte[SignalSetLength];
        _ = InitializeAttributes(attributes);
        _ = SetFlags(attributes, (short)(SetSession | SetSignalDefaults | SetSignalMask));
        _ = EmptySignals(signals);
        _ = SetMask(attributes, signals);
        _ = FillSignals(signals);
        _ = SetDefaults(attributes, signals);
        int error = Spawn(out int process, program, 0, attributes, [program, .. arguments, null], Environment());
        _ = DestroyAttributes(attributes);
        return error == 0
            ? new ProcessGroup(process)
            : throw new CommandFailedException($"cannot start '{program}': {Marshal.GetPInvokeErrorMessage(error)}", exitCode: 127);
    }

    public void Send(Signal signal) => _ = Posix.SendToGroup(Leader, signal);

    /// <summary>
    /// Waits for the program to end, and returns its exit code. In the meantime it collects adopted children that have
    /// ended.
    /// </summary>
    public int WaitForLeader()
    {
        while (Posix.Reap(out int process, out int exitCode))
        {
            if (process == Leader) return exitCode;
        }

        throw new InvalidOperationException($"another caller has already waited for process {Leader}");
    }

    private static string?[] Environment() =>
        [
            .. System.Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(variable => $"{variable.Key}={variable.Value}"),
            null,
        ];

    [LibraryImport("libc", EntryPoint = "posix_spawn", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Spawn(
        out int process, string program, nint fileActions, [In] byte[] attributes, string?[] arguments, string?[] environment);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static partial int InitializeAttributes([In, Out] byte[] attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static partial int SetFlags([In, Out] byte[] attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    private static partial int SetMask([In, Out] byte[] attributes, [In] byte[] signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    private static partial int SetDefaults([In, Out] byte[] attributes, [In] byte[] signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static partial int DestroyAttributes([In, Out] byte[] attributes);

    [LibraryImport("libc", EntryPoint = "sigemptyset")]
    private static partial int EmptySignals([In, Out] byte[] signals);

    [LibraryImport("libc", EntryPoint = "sigfillset")]
    private static partial int FillSignals([In, Out] byte[] signals);
}
