using System.Collections.Concurrent;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Runs generated applications against real databases: see docs/dev/verification.md.</summary>
public sealed class GeneratedApplicationTests(ITestOutputHelper output)
{
    private const int UsualCount = 240;
    private const int MaxPrinted = 10;

    /// <summary>Seeds that have shown a bug. A change of the grammar gives them other programs.</summary>
    private static readonly int[] Regressions = [330, 478, 727, 1045, 1641, 10356, 20901, 28852, 28921, 51778, 53514, 64618, 67365, 142930];

    [SkippableTheory]
    [Trait("Category", "Liveness")]
    [InlineData(Engine.Postgres)]
    [InlineData(Engine.PgBouncer)]
    [InlineData(Engine.MariaDb)]
    [InlineData(Engine.Sqlite)]
    public async Task Generated_applications_keep_the_guarantees(Engine engine)
    {
        int[] seeds = [.. Seeds().Where(seed => Generator.EngineOf(seed) == engine)];
        int count = seeds.Length, takeovers = 0;
        ConcurrentQueue<Trial> failed = [];

        await Search.RunAsync(engine, seeds, (lane, place) => lane.CreateLedgerAsync(place), async (lane, seed) =>
        {
            Trial trial = new(Generator.Generate(seed), lane);
            await trial.RunAsync();
            if (trial.IsTakenOver) Interlocked.Increment(ref takeovers);
            if (!trial.Judge.Violations.IsEmpty) failed.Enqueue(trial);
        });

        output.WriteLine($"{engine}: {count} applications, {takeovers} takeovers, {failed.Count} with a violation");
        if (!failed.IsEmpty) Assert.Fail(Describe(failed));
    }

    [Fact]
    public void The_usual_seeds_use_every_rule()
    {
        IEnumerable<string> used = Enumerable.Range(1, UsualCount)
            .SelectMany(seed => Generator.Generate(seed).Work.Blocks).SelectMany(block => block.Body).Select(step => step.Text);

        Grammar.Rules.Select(rule => rule.Text).Except(used).ShouldBeEmpty();
    }

    private static IEnumerable<int> Seeds() =>
        Search.ChosenSeeds() ?? Enumerable.Range(1, TestRun.Choose(UsualCount, 4000)).Union(Regressions);

    private static string Describe(IEnumerable<Trial> failed)
    {
        Trial[] trials = [.. failed.OrderBy(trial => trial.Application.Work.Lines.Count())];
        IEnumerable<string> summary = trials.GroupBy(trial => trial.Judge.Violations.First().Check, trial => trial.Application.Seed)
            .Select(seeds => $"{seeds.Key}: seeds {string.Join(' ', seeds)}");
        return $"{string.Join('\n', summary)}\nRerun one with {Search.SeedsVariable}=SEED. The shortest programs follow.\n\n"
            + string.Join("\n\n", trials.Take(MaxPrinted));
    }
}
