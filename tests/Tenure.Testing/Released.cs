using System.Reflection;
using System.Runtime.Loader;

namespace Tenure.Testing;

/// <summary>An earlier release: its command, and what its users have on their disks.</summary>
/// <param name="Commit">Its commit, as tests/Released names it.</param>
public sealed record Released(string Commit)
{
    /// <summary>The one from which a running cluster is upgraded to this version.</summary>
    public static Released Previous { get; } =
        new(File.ReadAllText(Path.Combine(SourceTree.Root, "tests", "Released", "upgrade-from")).Trim());

    /// <summary>Version 0.1.878, whose backups name no end of a log.</summary>
    public static Released Version878 { get; } = new("8227fb2");

    /// <summary>Version 0.1.1212, whose atomic jobs skipped missed ticks. It stored no applications, reserves or whole jobs.</summary>
    public static Released Version1212 { get; } = new("adccc3f4");

    /// <summary>The commit whose data tools/release/keep-release.sh is keeping; null in a run of the tests.</summary>
    public static string? Keeping { get; } = Environment.GetEnvironmentVariable("TENURE_KEEP");

    /// <summary>All whose data is kept, for a theory.</summary>
    public static TheoryData<string> All => With(".");

    /// <summary>The command's assembly; the test is skipped where it is not built.</summary>
    public string Command
    {
        get
        {
            Installed.Listed("release");
            string assembly = Path.Combine(SourceTree.Root, "artifacts", "releases", Commit, "tenure.dll");
            Installed.Require(
                File.Exists(assembly),
                $"The command of {Commit} is not built: ./test all builds it where the clone's history reaches back to "
                + "that commit, and so does tools/release/get-release.sh.");
            return assembly;
        }
    }

    /// <summary>The path of something that was kept.</summary>
    public string this[string name] => Path.Combine(SourceTree.Root, "tests", "Released", Commit, name);

    /// <summary>The releases that already stored this file or folder, for a theory.</summary>
    public static TheoryData<string> With(string name) =>
    [
        .. Directory.GetDirectories(Path.Combine(SourceTree.Root, "tests", "Released"))
            .Where(folder => Path.Exists(Path.Combine(folder, name)))
            .Select(folder => Path.GetFileName(folder)),
    ];

    /// <summary>Copies a folder that was kept, to be used as its owner would.</summary>
    public string Copy(string name, TempFolder into)
    {
        foreach (string file in Directory.GetFiles(this[name], "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(into[name], Path.GetRelativePath(this[name], file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        return into[name];
    }

    /// <summary>
    /// Returns the type of the same name in tests/Tenure.PreviousRelease, which is compiled against this release and runs on
    /// its libraries.
    /// </summary>
    public Type Load(Type type)
    {
        Commit.ShouldBe(Previous.Commit, "only the previous release has programs");
        Libraries libraries = new(Path.GetDirectoryName(Command)!);
        string programs = Path.Combine(SourceTree.Root, "artifacts", "releases", $"{Commit}.programs", "Tenure.PreviousRelease.dll");
        Installed.Require(File.Exists(programs), $"The programs of {Commit} are not built: tools/release/build-previous.sh does that.");
        return libraries.LoadFromAssemblyPath(programs).GetType(type.FullName!, throwOnError: true)!;
    }

    /// <summary>Only Tenure is loaded again, so that a program shares the types of the framework and the drivers with its test.</summary>
    private sealed class Libraries(string folder) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            string name = $"{assemblyName.Name}.dll", file = Path.Combine(folder, name);
            bool isOfTenure = name.StartsWith("Tenure.", StringComparison.Ordinal);
            bool isOfTest = File.Exists(Path.Combine(AppContext.BaseDirectory, name));
            return File.Exists(file) && (isOfTenure || !isOfTest) ? LoadFromAssemblyPath(file) : null;
        }
    }
}
