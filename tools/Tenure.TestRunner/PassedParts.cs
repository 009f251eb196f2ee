using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Tenure.TestRunner;

/// <summary>
/// The parts of a long run that have passed, so that it can be resumed. A part is a test project or a mutant. Each has
/// a file of its own, because several processes write here. Tenure.Mutants compiles this file too.
/// </summary>
/// <param name="commit">The commit that this run tests.</param>
internal sealed class PassedParts(string folder, string commit)
{
    /// <summary><c>./test long</c> deletes the records of its parts, unless it resumes.</summary>
    /// <param name="kind">"projects" or "mutants".</param>
    public static PassedParts Open(string root, string kind) =>
        new(Path.Combine(root, "artifacts/passed", kind), CommitOf(root) ?? "unknown");

    /// <summary>Returns null if the part has to run, also if an interruption has left half of its record.</summary>
    public PassedPart? Find(string name)
    {
        string file = Path.Combine(folder, name);
        return File.Exists(file)
            && File.ReadAllText(file).Split(' ', '\n') is [var passedAt, var count, ""]
            && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out int tests)
                ? new PassedPart(passedAt, tests)
                : null;
    }

    public void Add(string name, int tests = 1)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, name), $"{commit} {tests}\n");
    }

    private static string? CommitOf(string root)
    {
        ProcessStartInfo start = new("git", ["-C", root, "describe", "--always", "--dirty", "--exclude=*"]);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        try
        {
            using Process git = Process.Start(start)!;
            return git.StandardOutput.ReadLine();
        }
        catch (Win32Exception)
        {
            // The tests also run without git.
            return null;
        }
    }
}

/// <summary>A part that an earlier run has recorded.</summary>
/// <param name="Commit">Ends with "-dirty" if there were uncommitted changes.</param>
/// <param name="Tests">How many of its tests passed.</param>
internal sealed record PassedPart(string Commit, int Tests)
{
    public string SkipReason => $"passed earlier, at commit {Commit}";
}
