namespace Tenure.Platforms.Tests;

/// <summary>Linux on arm64, emulated for each process. The order of memory accesses remains the stricter one of x64.</summary>
public sealed class Qemu() : OtherRuntime("linux-arm64")
{
    /// <summary>Gives programs for arm64 to the emulator. A user namespace has its own table for that since Linux 6.7.</summary>
    private const string Register = """
        mount -t binfmt_misc none /proc/sys/fs/binfmt_misc &&
        printf '%s' ":arm64:M:18:\xb7\x00::$0:" >/proc/sys/fs/binfmt_misc/register && exec "$@"
        """;

    private bool _emulatesChildren;

    private static string Emulator => Installed.Program("qemu-aarch64", "qemu-user");

    private static string[] Namespace => ["unshare", "--map-root-user", "--mount", "sh", "-c", Register, Emulator];

    /// <summary>Lets the programs that start from now on start others. Skips the test if the kernel does not allow that.</summary>
    public async Task EmulateChildrenAsync()
    {
        _emulatesChildren = (await Command.RunAsync(Namespace[0], [.. Namespace[1..], "true"])).ExitCode == 0;
        Skip.IfNot(_emulatesChildren, "This kernel has no binfmt_misc in user namespaces.");
    }

    protected override Task<string[]> PrepareAsync(string[] variables) => Task.FromResult<string[]>(
    [
        .. _emulatesChildren ? Namespace : [],
        "env", $"DOTNET_ROOT_ARM64={Dotnet}", $"QEMU_LD_PREFIX={Root}", .. variables, Emulator,
    ]);
}
