using System.Diagnostics;
using System.Text.Json;
using System.Xml.Linq;
using Tenure.Mutants.Compilation;
using Tenure.Mutants.Catalog;
using Tenure.TestRunner;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// Runs tests against a mutant. It copies the built test project, replaces one assembly, and runs the tests in a
/// <see cref="TestTarget"/>.
/// </summary>
internal static class TestHunt
{
    private const string Host = "Tenure.Mutants.dll";

    /// <summary>The watchdog waits longer than the tests: they wait up to three minutes before they fail.</summary>
    private static readonly TimeSpan MaxTimePerTest = TimeSpan.FromMinutes(5);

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
            // The tests look for their files beside the program that runs them.
            File.Copy(typeof(TestHunt).Assembly.Location, Path.Combine(folder, Host));
            return Test(CommandOf(finders, folder, stopsAtFailure));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static ProcessStartInfo CommandOf(TestsFinder[] finders, string folder, bool stopsAtFailure)
    {
        string project = finders[0].Project;
        string[] arguments =
        [
            "exec", "--runtimeconfig", $"{folder}/{project}.runtimeconfig.json", "--depsfile", $"{folder}/{project}.deps.json",
            $"{folder}/{Host}", TestTarget.Word, project, $"{stopsAtFailure}", .. finders.Select(finder => finder.NamePart),
        ];
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder };
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        // The tests must find the mutant in their usual size, and the native command does not contain it.
        start.Environment.Remove("TENURE_LONG");
        start.Environment.Remove("TENURE_NATIVE");
        XDocument settings = XDocument.Load(SourceTree.PathOf("tests/usual.runsettings"));
        foreach (XElement variable in settings.Descendants("EnvironmentVariables").Elements())
            start.Environment[variable.Name.LocalName] = variable.Value;
        return start;
    }

    private static TestReport Test(ProcessStartInfo start)
    {
        using TemporaryFolders temporary = new();
        temporary.AddTo(start.Environment);
        using Process host = Process.Start(start)!;
        try
        {
            return WatchAsync(host).Result;
        }
        finally
        {
            host.Kill(entireProcessTree: true);
            host.WaitForExit();
        }
    }

    private static async Task<TestReport> WatchAsync(Process host)
    {
        List<TestOutcome> outcomes = [];
        using CancellationTokenSource watchdog = new(MaxTimePerTest);
        Task<string> errors = host.StandardError.ReadToEndAsync(watchdog.Token);
        try
        {
            while (await host.StandardOutput.ReadLineAsync(watchdog.Token).ConfigureAwait(false) is { } line)
            {
                if (line == TestTarget.EndLine) return new TestReport(outcomes, abortion: null);
                if (!line.StartsWith(TestTarget.OutcomeLine, StringComparison.Ordinal)) continue;
                outcomes.Add(JsonSerializer.Deserialize<TestOutcome>(line[TestTarget.OutcomeLine.Length..])!);
                watchdog.CancelAfter(MaxTimePerTest);
            }

            return new TestReport(outcomes, $"the test host crashed: {await errors.ConfigureAwait(false)}");
        }
        catch (OperationCanceledException)
        {
            return new TestReport(outcomes, $"no test ended for {MaxTimePerTest.TotalMinutes} minutes");
        }
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (string folder in Directory.GetDirectories(from)) Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
    }
}
