using System.Diagnostics;
using Tenure.Simulator.Tests.Stories;
using Xunit.Abstractions;

namespace Tenure.Simulator.Tests;

/// <summary>The periods that a job owes over hours to years.</summary>
public sealed class StorySeedTests(ITestOutputHelper output) : SeedSuite(finder: null, firstSeeds: 100)
{
    private const string Variable = "TENURE_STORIES";

    /// <summary>So many of the shortest stories of each kind of finding are printed.</summary>
    private const int MaxNarrated = 5;

    private protected override ulong[] KnownSeeds =>
    [
        543, 750, 812, 1440, 2180, 2918, 100_259, 100_960, 101_022, 200_054, 200_959, 202_204, 202_814, 210_790, 211_161, 212_304, 214_300,
        215_595, 218_319, 233_021, 303_742,
    ];

    private protected override string[] Situations =>
    [
        "deployment", "rollback", "rename", "disabling", "job undeclared", "copy", "schedule deployed", "schedule edited", "outage",
        "store outage", "long failure", "crash after a commit", "tenant returns", "resume", "run now", "follow the advice",
        "missed tick runs", "listed tick runs", "paused tick runs", "third attempt waits", "range in doubt is refused",
        "listed without a run: Owed", "listed without a run: Substitute", "second tick of a period skipped",
        "Degraded: the job has a listed tick", "Degraded: the job is failing", "Degraded: a run hangs",
        "Degraded: the job has an unusable schedule", "Healthy with a plain job's failed tick",
    ];

    /// <summary>The variable has a range, such as <c>1..10000</c>, or one seed, whose story is then printed.</summary>
    [Fact]
    [Trait("Category", "All")]
    public void The_chosen_stories_have_no_finding()
    {
        ulong[] ends = [.. (Environment.GetEnvironmentVariable(Variable) ?? "101..1000").Split("..").Select(ulong.Parse)];
        long began = Stopwatch.GetTimestamp();
        List<SimulationResult> failed = [];
        for (ulong seed = ends[0]; seed <= ends[^1]; seed++)
        {
            if (JobStory.Run(seed, ends.Length == 1 ? output.WriteLine : null) is { Violation: not null } result) failed.Add(result);
        }

        output.WriteLine($"{ends[^1] - ends[0] + 1} stories in {Stopwatch.GetElapsedTime(began).TotalSeconds:0} s");
        foreach (var alike in failed.Where(_ => ends.Length > 1).GroupBy(result => result.Violation!.Checker))
        {
            output.WriteLine($"{alike.Key} in {alike.Count()} stories: {string.Join(' ', alike.Select(result => result.Seed).Take(20))}");
            foreach (SimulationResult result in alike.OrderBy(result => result.Events).Take(MaxNarrated))
            {
                output.WriteLine($"{Variable}={result.Seed}");
                JobStory.Run(result.Seed, output.WriteLine);
            }
        }

        failed.Count.ShouldBe(0);
    }

    private protected override SimulationResult Run(ulong seed) => JobStory.Run(seed);
}
