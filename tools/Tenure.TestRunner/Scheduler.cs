using System.Collections.Concurrent;
using System.Diagnostics;

namespace Tenure.TestRunner;

/// <summary>Runs projects side by side, and shows the progress.</summary>
internal sealed class Scheduler(
    Func<TestProject, Action<string>, Task<IReadOnlyList<TestResult>>> runProject, TextWriter output)
{
    /// <summary>Projects with real servers wait for much of their time. The CPU-bound ones use what they leave.</summary>
    private const int WaitingProjectsAtOnce = 3;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentQueue<TestResult> _results = [];

    /// <summary>The running projects, each with the number of its tests that have ended.</summary>
    private readonly ConcurrentDictionary<string, int> _running = [];

    private int _finished;

    /// <param name="prepared">Ends when the servers and packages are ready. The CPU-bound projects need neither.</param>
    public async Task<IReadOnlyList<TestResult>> RunAsync(IReadOnlyList<TestProject> projects, Task prepared)
    {
        await using Timer progress = new(_ => ShowProgress(projects.Count), null, ProgressInterval, ProgressInterval);
        // The longest projects start first, so that none of them is left to run alone at the end.
        TestProject[] longestFirst = [.. projects.OrderByDescending(project => project.Seconds)];
        ConcurrentQueue<TestProject> computing = new(longestFirst.Where(project => project.IsCpuBound));
        ConcurrentQueue<TestProject> waiting = new(longestFirst.Where(project => !project.IsCpuBound));
        // A lane that has run out of waiting projects helps with the others, or they would end the run on one core.
        IEnumerable<Task> lanes = Enumerable.Range(0, WaitingProjectsAtOnce)
            .Select(_ => RunLaneAsync(computing, after: RunLaneAsync(waiting, after: prepared)));
        await Task.WhenAll([.. lanes, RunLaneAsync(computing, after: Task.CompletedTask)]);
        return [.. _results];
    }

    private async Task RunLaneAsync(ConcurrentQueue<TestProject> projects, Task after)
    {
        await after;
        while (projects.TryDequeue(out TestProject? project)) await RunProjectAsync(project);
    }

    private async Task RunProjectAsync(TestProject project)
    {
        TimeSpan began = _clock.Elapsed;
        _running[project.Name] = 0;
        IReadOnlyList<TestResult> results = await runProject(project, line =>
        {
            _running[project.Name]++;
            if (line.StartsWith("Failed", StringComparison.Ordinal)) Show(line);
        });
        _running.TryRemove(project.Name, out _);
        Interlocked.Increment(ref _finished);

        foreach (TestResult result in results) _results.Enqueue(result);
        IEnumerable<string> skips = results.Where(result => result.Outcome == Outcome.Skipped)
            .CountBy(result => result.Message)
            .Select(reason => $"\n    skipped {reason.Value}: {reason.Key}");
        double seconds = (_clock.Elapsed - began).TotalSeconds;
        Show($"{project.Name}: {new Summary(results).Counts}, in {seconds:0} s{string.Concat(skips)}");
    }

    private void ShowProgress(int projects) => Show(
        $"{_finished} of {projects} projects are done. Tests so far: "
        + string.Join(", ", _running.Select(project => $"{project.Key} {project.Value}").Order()));

    private void Show(string line) =>
        output.WriteLine($"[{(int)_clock.Elapsed.TotalMinutes:00}:{_clock.Elapsed.Seconds:00}] {line}");
}
