using System.IO.Compression;
using System.Xml.Linq;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>A package that <c>./pack</c> has made.</summary>
/// <param name="path">The path of the package's file.</param>
internal sealed class Package(string path)
{
    private static readonly Lazy<Task> Libraries = new(() => PackAsync("libraries", "--no-build"));
    private static readonly Lazy<Task<IReadOnlyList<Package>>> All = new(PackAllAsync);

    private readonly Lazy<Dictionary<string, string>> _files = new(() => Read(path));

    /// <summary>The folder with all packages.</summary>
    public static string Folder { get; } = System.IO.Path.Combine(SourceTree.Root, "artifacts", "packages");

    public string Path => path;

    /// <summary>The name of the package's file.</summary>
    public string Name => System.IO.Path.GetFileName(Path);

    /// <summary>The files in the package by their names. Each byte of a file is one character of its text.</summary>
    public IReadOnlyDictionary<string, string> Files => _files.Value;

    public string Id => Metadata("id").Value;

    public string Version => Metadata("version").Value;

    /// <summary>Whether a project can refer to the package.</summary>
    public bool IsLibrary => Files.Keys.Any(file => file.StartsWith("lib/", StringComparison.Ordinal));

    /// <summary>Returns an element of the package's manifest.</summary>
    public XElement Metadata(string name)
    {
        string manifest = Files.Single(file => file.Key.EndsWith(".nuspec", StringComparison.Ordinal)).Value;
        return XDocument.Parse(manifest[manifest.IndexOf('<')..]).Descendants().First(element => element.Name.LocalName == name);
    }

    /// <summary>Builds all packages from the compiled assemblies, once for all tests.</summary>
    public static Task<IReadOnlyList<Package>> BuildAllAsync() => All.Value;

    /// <summary>Builds those of the libraries and the template, which need no native compiler.</summary>
    public static Task BuildLibrariesAsync() => Libraries.Value;

    private static async Task<IReadOnlyList<Package>> PackAllAsync()
    {
        Installed.Listed("packages");
        await PackAsync("--no-build");
        return [.. Directory.GetFiles(Folder, "*.nupkg").Select(file => new Package(file))];
    }

    private static async Task PackAsync(params string[] arguments) =>
        (await Command.RunAsync(System.IO.Path.Combine(SourceTree.Root, "pack"), arguments, within: TimeSpan.FromMinutes(10)))
            .ShouldSucceed();

    private static Dictionary<string, string> Read(string file)
    {
        using ZipArchive archive = ZipFile.OpenRead(file);
        return archive.Entries.ToDictionary(entry => entry.FullName, entry =>
        {
            using var reader = new StreamReader(entry.Open(), System.Text.Encoding.Latin1);
            return reader.ReadToEnd();
        });
    }
}
