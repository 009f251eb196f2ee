using System.Diagnostics;
using Tenure.Mutants.Compilation;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// Runs tests against a mutant. It copies the built test project, replaces one assembly, and runs the tests in the
/// usual way.
/// </summary>
internal static class TestHunt
{
    private const string Report = "report.trx";

    /// <param name="finders">They all name the same test project.</param>
    /// <param name="stopsAtFailure">One failure finds a mutant, and each further test might wait for its deadline.</param>
    public static TestReport Run(TestsFinder[] finders, ProductAssembly mutated, bool stopsAtFailure)
    {
        string built = SourceTree.OutputOf(finders[0].Project);
        if (!Directory.Exists(built)) throw new BadInputException($"there is no test project {finders[0].Project}");
        string folder = SourceTree.PathOf($"artifacts/mutants/{Path.GetRandomFileName()}");
        try
        {
            Copy(built, folder);
            File.WriteAllBytes(Path.Combine(folder, mutated.Name + ".dll"), mutated.Image);
            return Test(finders, folder, stopsAtFailure);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static TestReport Test(TestsFinder[] finders, string folder, bool stopsAtFailure)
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
        start.Environment["DOTNET_CLI_UI_LANGUAGE"] = "en";
        // The watchdog waits longer than the tests: they wait up to three minutes before they fail.
        string[] arguments =
        [
            "test", Path.Combine(folder, finders[0].Project + ".dll"),
            "--filter", string.Join('|', finders.Select(finder => "FullyQualifiedName~" + finder.NamePart)),
            "--settings", SourceTree.PathOf("tests/usual.runsettings"),
            "--logger", $"trx;LogFileName={Report}", "--results-directory", folder,
            "--blame-hang-timeout", "5m", "--blame-hang-dump-type", "none",
            // Otherwise xunit computes the rows of all theories before it applies the filter.
            "--", "xUnit.PreEnumerateTheories=false", $"xUnit.StopOnFail={stopsAtFailure}",
        ];
        foreach (string argument in arguments) start.ArgumentList.Add(argument);
        using Process test = Process.Start(start)!;
        Task<string> errors = test.StandardError.ReadToEndAsync();
        string output = test.StandardOutput.ReadToEnd() + errors.Result;
        test.WaitForExit();
        return TestReport.Read(Path.Combine(folder, Report), test.ExitCode, output);
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (string folder in Directory.GetDirectories(from)) Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
    }
}
