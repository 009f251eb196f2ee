using System.Diagnostics;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Tenure.Mutants.Compilation;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// Runs tests against a mutant. It copies the built test project, replaces one assembly, and runs the tests in the
/// usual way.
/// </summary>
internal static partial class TestHunt
{
    private const string Report = "report.trx";

    public static Finding Run(TestsFinder finder, string name, ProductAssembly mutated)
    {
        string built = SourceTree.OutputOf(finder.Project);
        if (!Directory.Exists(built)) throw new BadInputException($"there is no test project {finder.Project}");
        string folder = SourceTree.PathOf($"artifacts/mutants/{name}-{Environment.ProcessId}");
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        try
        {
            Copy(built, folder);
            File.WriteAllBytes(Path.Combine(folder, mutated.Name + ".dll"), mutated.Image);
            return Test(finder, folder);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static Finding Test(TestsFinder finder, string folder)
    {
        var start = new ProcessStartInfo("dotnet")
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder,
        };
        // The tests of the usual run must find the mutant, and the native command does not contain it.
        start.Environment.Remove("TENURE_LONG");
        start.Environment.Remove("TENURE_NATIVE");
        // The watchdog waits longer than the tests: they wait up to three minutes before they fail.
        string[] arguments =
        [
            "test", Path.Combine(folder, finder.Project + ".dll"), "--filter", "FullyQualifiedName~" + finder.NamePart,
            "--settings", SourceTree.PathOf("tests/usual.runsettings"),
            "--logger", $"trx;LogFileName={Report}", "--results-directory", folder,
            "--blame-hang-timeout", "5m", "--blame-hang-dump-type", "none",
        ];
        foreach (string argument in arguments) start.ArgumentList.Add(argument);
        using Process test = Process.Start(start)!;
        test.BeginErrorReadLine();
        string output = test.StandardOutput.ReadToEnd();
        test.WaitForExit();

        string report = Path.Combine(folder, Report);
        (string Test, bool Failed, string Text)[] results = File.Exists(report) ? [.. Results(report)] : [];
        if (results.FirstOrDefault(result => result.Failed) is { Failed: true } first) return new Finding(first.Test, null, 1, first.Text);
        if (test.ExitCode != 0) return new Finding(Finding.Hang, null, 1, output);
        return results.Length > 0
            ? Finding.Nothing(1)
            : throw new BadInputException($"no test of {finder.Project} has '{finder.NamePart}' in its name");
    }

    private static IEnumerable<(string Test, bool Failed, string Text)> Results(string report) =>
        from result in XDocument.Load(report).Descendants()
        where result.Name.LocalName == "UnitTestResult"
        let outcome = result.Attribute("outcome")!.Value
        where outcome != "NotExecuted"
        let text = result.Descendants().FirstOrDefault(element => element.Name.LocalName == "Message")
        select (ShortName(result.Attribute("testName")!.Value), outcome == "Failed", ShouldlyPreamble().Replace(text?.Value ?? "", ""));

    /// <summary>Removes the namespace and the class from a test's name. The arguments stay; they may contain dots.</summary>
    private static string ShortName(string test)
    {
        int arguments = test.IndexOf('(', StringComparison.Ordinal);
        return arguments < 0 ? test.Split('.')[^1] : test[..arguments].Split('.')[^1] + test[arguments..];
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (string folder in Directory.GetDirectories(from)) Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
    }

    /// <summary>Matches Shouldly's preamble, which would push the reason of a failure out of the report's line.</summary>
    [GeneratedRegex(@"^Shouldly\.\w+ : (Shouldly uses your source code.*\n)?")]
    private static partial Regex ShouldlyPreamble();
}
