using System.Net.Sockets;
using System.Text;
using Tenure.Local;

namespace Tenure;

/// <summary>The directory for elections on this machine. Processes that use the same directory compete.</summary>
public sealed class LocalOptions : IServiceOptions
{
    /// <summary>
    /// The directory. By default it is <c>tenure</c> in <c>$XDG_STATE_HOME</c>, or in <c>~/.local/state</c> if that
    /// variable is not set; on Windows it is in the local application data. If the directory does not exist, it is
    /// created, accessible only to its owner.
    /// </summary>
    /// <remarks>
    /// The directory must be on a disk of this machine, and must survive a restart, because it keeps the token numbers
    /// rising. For this reason the default is not <c>$XDG_RUNTIME_DIR</c>, which is empty after each login.
    /// </remarks>
    public string Directory { get; set; } = DefaultDirectory();

    /// <summary>
    /// Confirms that no other machine uses the directory; by default false. Without this option, the library refuses a
    /// directory on a file system that may not be a disk of this machine, such as a network share or a folder of a
    /// virtual machine's host.
    /// </summary>
    public bool OnlyThisMachine { get; set; }

    string IServiceOptions.Service => "local";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(Directory, value => Directory = value).Check(DirectoryProblem),
        Setting.Switch(OnlyThisMachine, value => OnlyThisMachine = value),
    ];

    internal IElectionBackend Connect(ElectionContext context)
    {
        if (!Socket.OSSupportsUnixDomainSockets) throw LocalErrors.NoSockets();
        ElectionFolder folder = new(Path.GetFullPath(Directory), context.Name, DurableFiles.Instance, OnlyThisMachine)
        {
            Check = context.IsShortLived ? context.Family.Share(() => new ElectionFolder.DiskCheck()) : null,
        };
        return new LocalElectionBackend(context, folder, MachineClock.Instance);
    }

    private static string? DirectoryProblem(string? directory)
    {
        if (string.IsNullOrWhiteSpace(directory))
            return "set a directory. A default exists only if XDG_STATE_HOME or a home directory is known";
        if (directory.Any(char.IsControl)) return $"'{directory}' must not contain control characters";
        if (Encoding.UTF8.GetByteCount(Path.GetFullPath(directory)) <= ElectionFolder.MaxDirectoryBytes) return null;
        return $"'{directory}' must have at most {ElectionFolder.MaxDirectoryBytes} bytes as a full path, "
            + "because sockets in it need a short path";
    }

    private static string DefaultDirectory()
    {
        if (OperatingSystem.IsWindows())
            return Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData), "tenure");
        if (Environment.GetEnvironmentVariable("XDG_STATE_HOME") is { } state && Path.IsPathRooted(state))
            return Path.Combine(state, "tenure");
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return home.Length == 0 ? "" : Path.Combine(home, ".local", "state", "tenure");
    }
}
