using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Tenure.TestRunner;

/// <summary>Runs <c>dotnet test</c> on a built project, and keeps its output and report in artifacts/tests.</summary>
/// <param name="settings">The .runsettings file that selects the tests.</param>
internal sealed partial class DotnetTest(string settings, CancellationToken cancellationToken)
{
    private const string Results = "artifacts/tests";

    /// <summary>How many lines of the output explain an aborted run.</summary>
    private const int TailLines = 12;

    /// <summary>A process that a test has left running may keep the output open.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(30);

    private int _repetitions;

    public bool IsUsual => Path.GetFileName(settings) == "usual.runsettings";

    public bool IsLong => Path.GetFileName(settings) == "long.runsettings";

    /// <param name="testEnded">Receives the line that <c>dotnet test</c> prints for each test.</param>
    public async Task<IReadOnlyList<TestResult>> RunAsync(TestProject project, Action<string> testEnded)
    {
        IReadOnlyList<TestResult> results = await RunAsync(project, project.Name, [], testEnded);
        return results.Count > 0 ? results : [TestResult.Aborted(project.Name, "No test was found.")];
    }

    /// <summary>Runs one test method again. There is no result if its trait says that it is about liveness.</summary>
    public Task<IReadOnlyList<TestResult>> RepeatAsync(TestResult test) => RunAsync(
        new TestProject(test.Project),
        $"{test.Project}.repeated-{++_repetitions}",
        ["--filter", $"FullyQualifiedName={test.Class}.{test.Method}&Category!=Liveness"],
        _ => { });

    private async Task<IReadOnlyList<TestResult>> RunAsync(
        TestProject project, string name, string[] options, Action<string> testEnded)
    {
        string log = $"{Results}/{name}.log", report = $"{Results}/{name}.trx";
        string[] arguments =
        [
            // Tests that only compute would take both cores from a test that must renew a real lease in time.
            "-n", project.IsCpuBound ? "10" : "0",
            "dotnet", "test", $"artifacts/bin/{project.Name}/release/{project.Name}.dll", "--settings", settings,
            "--logger", $"trx;LogFileName={name}.trx", "--logger", "console;verbosity=normal",
            // A test that hangs is named and ended, so that the other projects still report. With a low priority, a test
            // may wait long for a core. In the long run, one test runs all contracts of a sample.
            "--blame-hang-timeout", project.IsCpuBound || IsLong ? "45m" : "15m", "--blame-hang-dump-type", "none",
            "--results-directory", Results, .. options,
        ];
        Directory.CreateDirectory(Results);
        ProcessStartInfo start = new("nice", arguments);
        if (project.IsCpuBound)
        {
            // They allocate much and hold no lease, so they can collect garbage seldom, in longer pauses.
            start.Environment["DOTNET_gcConcurrent"] = "0";
            start.Environment["DOTNET_GCgen0size"] = "4000000";
        }

        int exitCode = await RunProcessAsync(start, log, testEnded);

        List<TestResult> results = File.Exists(report) ? [.. TrxReport.Read(project.Name, report)] : [];
        string[] output = [.. File.ReadLines(log).Where(line => line.Trim() != "" && !TestEnded().IsMatch(line))];
        // A crash is a failure of its own. Otherwise the repetition of another test that failed could hide it.
        string[] abortion = [.. output.SkipWhile(line => !Abortion().IsMatch(line))];
        if (abortion.Length > 0)
            results.Add(TestResult.Aborted(project.Name, string.Join('\n', [abortion[0], .. abortion[1..].TakeLast(TailLines - 1)])));
        else if (exitCode != 0 && !results.Any(result => result.Outcome == Outcome.Failed))
            results.Add(TestResult.Aborted(project.Name, string.Join('\n', output.TakeLast(TailLines))));
        return results;
    }

    private async Task<int> RunProcessAsync(ProcessStartInfo start, string logFile, Action<string> testEnded)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using TemporaryFolders folders = new();
        folders.AddTo(start.Environment);
        start.Environment["DOTNET_CLI_UI_LANGUAGE"] = "en";
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;

        using TextWriter log = TextWriter.Synchronized(new StreamWriter(logFile) { AutoFlush = true });
        using Process process = Process.Start(start)!;
        process.StandardInput.Close();
        using CancellationTokenSource drained = new();
        Task copying = Task.WhenAll(CopyAsync(process.StandardOutput), CopyAsync(process.StandardError));
        using (cancellationToken.Register(() => process.Kill(entireProcessTree: true)))
            await process.WaitForExitAsync(CancellationToken.None);
        drained.CancelAfter(DrainTimeout);
        await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        cancellationToken.ThrowIfCancellationRequested();
        return process.ExitCode;

        async Task CopyAsync(StreamReader output)
        {
            while (await output.ReadLineAsync(drained.Token) is { } line)
            {
                await log.WriteLineAsync(line);
                if (TestEnded().IsMatch(line)) testEnded(line.Trim());
            }
        }
    }

    [GeneratedRegex(@"^  (Passed|Failed|Skipped) \w+\.")]
    private static partial Regex TestEnded();

    [GeneratedRegex(@"^The active test run was aborted|^\[xUnit\.net [\d:.]+\].*(Cleanup Failure|FATAL ERROR|Catastrophic failure)")]
    private static partial Regex Abortion();
}
