namespace Tenure.Testing;

/// <summary>A file system of 40 MiB in place of a folder, with the folder's files.</summary>
public sealed class SmallDisk : IAsyncDisposable
{
    private readonly string _folder;

    private SmallDisk(string folder) => _folder = folder;

    private string Ballast => Path.Combine(_folder, "ballast");

    /// <summary>Skips the test where the system does not let us mount a file system.</summary>
    public static async Task<SmallDisk> MountAsync(string folder)
    {
        string moved = folder + ".moved";
        Directory.Move(folder, moved);
        Directory.CreateDirectory(folder);
        CommandOutput mounted = await Command.RunAsync("mount", ["-t", "tmpfs", "-o", "size=40m,nr_inodes=500", "tmpfs", folder]);
        Skip.If(mounted.ExitCode != 0, $"this machine cannot mount a file system: {mounted.ErrorText}");
        foreach (string file in Directory.GetFiles(moved)) File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        return new SmallDisk(folder);
    }

    /// <summary>Leaves no byte.</summary>
    public void Fill()
    {
        using FileStream ballast = new(Ballast, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        byte[] page = new byte[4096];
        try
        {
            while (true) ballast.Write(page);
        }
        catch (IOException)
        {
            // That was the last page.
        }
    }

    /// <summary>Leaves the bytes, but no room for another file.</summary>
    public void UseUpInodes()
    {
        try
        {
            for (int i = 0; ; i++) File.Create($"{Ballast} {i}").Dispose();
        }
        catch (IOException)
        {
            // That was the last inode.
        }
    }

    public void MakeSpace() => Array.ForEach(Directory.GetFiles(_folder, "ballast*"), File.Delete);

    /// <summary>The member may still use its files, and they vanish when it has ended.</summary>
    public async ValueTask DisposeAsync() => (await Command.RunAsync("umount", ["--lazy", _folder])).ShouldSucceed();
}
