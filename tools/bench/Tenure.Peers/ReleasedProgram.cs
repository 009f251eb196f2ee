namespace Tenure.Peers;

/// <summary>A temporary copy of this program, in which Tenure's assemblies are those of a release.</summary>
internal sealed class ReleasedProgram : IDisposable
{
    private readonly DirectoryInfo _folder;

    /// <param name="release">A folder that tools/release/get-release.sh has made.</param>
    public ReleasedProgram(string release)
    {
        if (!File.Exists(Path.Combine(release, "Tenure.Elections.dll")))
            throw new InvalidOperationException($"'{release}' has no release. Build one with tools/release/get-release.sh.");
        Name = new DirectoryInfo(release).Name;
        _folder = Directory.CreateTempSubdirectory("tenure-peers-");
        string[] files =
            [.. Directory.GetFiles(AppContext.BaseDirectory), .. Directory.GetFiles(release, "Tenure.*.dll")];
        foreach (string file in files) File.Copy(file, CopyOf(file), overwrite: true);
    }

    public string Name { get; }

    public string Assembly => CopyOf(typeof(ReleasedProgram).Assembly.Location);

    public void Dispose() => _folder.Delete(recursive: true);

    private string CopyOf(string file) => Path.Combine(_folder.FullName, Path.GetFileName(file));
}
