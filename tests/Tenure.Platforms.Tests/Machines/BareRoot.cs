using System.Globalization;
using System.Runtime.InteropServices;

namespace Tenure.Platforms.Tests;

/// <summary>
/// A minimal container: a read-only root without tzdata, ICU, a shell, a home or <c>/tmp</c>. The program is process 1,
/// and its user has no name. Only <c>/data</c> is writable. The command is the native one if the run has built it.
/// </summary>
public sealed class BareRoot : Machine
{
    private const string Libraries = "/lib/x86_64-linux-gnu";
    private const string Loader = "/lib64/ld-linux-x86-64.so.2";

    /// <summary>A change of the user clears the signal at the parent's death, so it is set again, and chroot comes last.</summary>
    private const string Enter = """
        set -e
        root=$1 dotnet=$2 service=$3 command=$4 data=$5
        shift 5
        chown 1654:1654 "$data"
        chmod -R a+rX "$root"
        mount --bind -o ro "$root" "$root"
        mount --bind -o ro "$dotnet" "$root/dotnet"
        mount --bind -o ro "$service" "$root/service"
        mount --bind -o ro "$command" "$root/command"
        mount --bind "$data" "$root/data"
        mount --bind /dev/null "$root/dev/null"
        mount --bind /dev/urandom "$root/dev/urandom"
        mount -t proc proc "$root/proc"
        cd "$root"
        exec setpriv --reuid 1654 --regid 1654 --clear-groups --inh-caps +sys_chroot --ambient-caps +sys_chroot --pdeathsig KILL "$@"
        """;

    private static readonly string[] LibraryNames =
    [
        "libc.so.6", "libm.so.6", "libdl.so.2", "libpthread.so.0", "librt.so.1", "libgcc_s.so.1", "libstdc++.so.6",
        "libssl.so.3", "libcrypto.so.3",
    ];

    private static readonly string[] Folders = ["dotnet", "service", "command", "data", "dev", "etc", "proc"];

    private static readonly string[] FilesOfContainerRuntime = ["dev/null", "dev/urandom", "etc/resolv.conf"];

    private static readonly string Dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));

    private readonly TempFolder _root = new();

    public override string[] CommandOf(string assembly)
    {
        string file = assembly == Service ? $"/service/{Path.GetFileName(Service)}" : $"/command/{Path.GetFileName(TenureCommand.File)}";
        return Path.GetExtension(file) == ".dll" ? ["/dotnet/dotnet", file] : [file];
    }

    public override string PathOf(string name) => $"/data/{name}";

    /// <summary>Copies a file of this machine into the root, as a line of a Dockerfile would.</summary>
    public void Copy(string source, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root.FullName + target)!);
        File.Copy(source, _root.FullName + target);
    }

    /// <summary>The process of the test is the parent outside the container, which passes no signal on.</summary>
    public override void Send(ChildProcess process, Signal signal) =>
        Signals.Send(int.Parse(File.ReadAllText($"/proc/{process.Id}/task/{process.Id}/children"), CultureInfo.InvariantCulture), signal);

    public override Task DisposeAsync()
    {
        _root.Dispose();
        return base.DisposeAsync();
    }

    protected override async Task<string[]> PrepareAsync(string[] variables)
    {
        if (!Directory.Exists(_root["proc"])) await FillAsync();
        return
        [
            "unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", Enter, "enter",
            _root.FullName, Dotnet, AppContext.BaseDirectory, Path.GetDirectoryName(TenureCommand.File)!, Data.FullName,
            "env", "-i", .. variables, "/usr/sbin/chroot", ".",
        ];
    }

    private async Task FillAsync()
    {
        Installed.Require(
            Environment.IsPrivilegedProcess && File.Exists($"{Libraries}/libssl.so.3")
                && (await Command.RunAsync("unshare", ["--mount", "--pid", "--fork", "--mount-proc", "true"])).ExitCode == 0,
            "A container needs root with the right to create namespaces, on Debian for x64.");
        Copy(Loader, Loader);
        foreach (string name in LibraryNames) Copy($"{Libraries}/{name}", $"{Libraries}/{name}");
        foreach (string name in Folders) Directory.CreateDirectory(_root[name]);
        foreach (string name in FilesOfContainerRuntime) await File.WriteAllBytesAsync(_root[name], []);
    }
}
