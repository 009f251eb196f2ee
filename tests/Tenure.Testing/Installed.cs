namespace Tenure.Testing;

/// <summary>What a test needs from the machine. Without it a test is skipped, except in CI, where that is a failure.</summary>
public static class Installed
{
    private static readonly bool IsCI = Environment.GetEnvironmentVariable("CI") == "true";

    /// <summary>The needs that only <c>./test all</c> meets. It is empty in that run.</summary>
    private static readonly string[] Withheld = (Environment.GetEnvironmentVariable("TENURE_WITHHELD") ?? "").Split(' ');

    /// <summary>The program of that name, which the Debian package brings.</summary>
    public static string Program(string name, string package)
    {
        Listed(package);
        string? found = Find(name);
        Require(found is not null, $"{name} is not installed; the Debian package {package} has it.");
        return found!;
    }

    /// <summary>A file that the Debian package brings.</summary>
    public static string FileOf(string package, string path)
    {
        Listed(package);
        Require(File.Exists(path), $"{path} is not installed; the Debian package {package} has it.");
        return path;
    }

    /// <summary>The program of that name, installed, or in artifacts/NAME/bin, where a script of tools/servers unpacks it.</summary>
    public static string Unpacked(string name, string script)
    {
        Listed(script);
        // Tests run from a folder somewhere below artifacts.
        DirectoryInfo? artifacts = new(AppContext.BaseDirectory);
        while (artifacts is not null && artifacts.Name != "artifacts") artifacts = artifacts.Parent;
        string unpacked = Path.Combine(artifacts?.FullName ?? "", name, "bin", name);
        string? found = Find(name) ?? (File.Exists(unpacked) ? unpacked : null);
        Require(found is not null, $"{name} is neither installed nor unpacked; tools/servers/{script} artifacts unpacks it.");
        return found!;
    }

    /// <summary>Fails a test of the usual run that would pass here, but not on a fresh machine.</summary>
    /// <param name="need">A package, a script, <c>release</c> or <c>packages</c>, as needs.txt names it.</param>
    public static void Listed(string need)
    {
        if (Withheld.Contains(need))
        {
            throw new InvalidOperationException(
                $"Only ./test all provides {need}. Give this test [Trait(\"Category\", \"All\")], or change needs.txt.");
        }
    }

    /// <summary>Skips the test when the condition does not hold, and fails it in CI.</summary>
    public static void Require(bool condition, string reason)
    {
        if (!condition && IsCI)
            throw new InvalidOperationException(reason);
        Skip.IfNot(condition, reason);
    }

    private static string? Find(string name) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists);
}
