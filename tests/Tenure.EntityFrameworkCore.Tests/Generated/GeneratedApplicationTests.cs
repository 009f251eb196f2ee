using System.Collections.Concurrent;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Runs generated applications against real databases: see docs/dev/verification.md.</summary>
public sealed class GeneratedApplicationTests(ITestOutputHelper output)
{
    private const string SeedsVariable = "TENURE_APPLICATIONS";
    private const int UsualCount = 240;
    private const int MaxPrinted = 10;

    /// <summary>Seeds that have shown a bug. A change of the grammar gives them other programs.</summary>
    private static readonly int[] Regressions = [330, 478, 727, 1045, 1641, 10356, 20901, 28852, 28921, 51778, 53514, 64618, 67365];

    [SkippableTheory]
    [Trait("Category", "Liveness")]
    [InlineData(Engine.Postgres)]
    [InlineData(Engine.PgBouncer)]
    [InlineData(Engine.MariaDb)]
    [InlineData(Engine.Sqlite)]
    public async Task Generated_applications_keep_the_guarantees(Engine engine)
    {
        ConcurrentQueue<int> seeds = new(Seeds().Where(seed => Generator.EngineOf(seed) == engine));
        int count = seeds.Count, takeovers = 0;
        Skip.If(count == 0, "No seed is for this engine.");
        ConcurrentQueue<Trial> failed = [];
        await using Server server = await Server.StartAsync(engine);

        // A lane mostly waits, but it is worth its databases only for many trials.
        await Task.WhenAll(Enumerable.Range(1, Math.Min(1 + (count / 50), 6)).Select(number => Task.Run(async () =>
        {
            await using Lane lane = new(server);
            foreach (Place place in Server.PlacesOf(engine)) await lane.CreateAsync($"lane{number}", place);
            while (seeds.TryDequeue(out int seed))
            {
                Trial trial = new(Generator.Generate(seed), lane);
                await trial.RunAsync();
                if (trial.IsTakenOver) Interlocked.Increment(ref takeovers);
                if (!trial.Judge.Violations.IsEmpty) failed.Enqueue(trial);
            }
        })));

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

    private static IEnumerable<int> Seeds()
    {
        if (Environment.GetEnvironmentVariable(SeedsVariable) is not { } range)
            return Enumerable.Range(1, TestRun.Choose(UsualCount, 4000)).Union(Regressions);
        int[] ends = [.. range.Split("..").Select(end => int.TryParse(end, out int seed) ? seed : 0)];
        (ends.Length <= 2 && ends[0] > 0 && ends[0] <= ends[^1]).ShouldBeTrue($"Set {SeedsVariable} to a seed, or a range like 1..9.");
        return Enumerable.Range(ends[0], ends[^1] - ends[0] + 1);
    }

    private static string Describe(IEnumerable<Trial> failed)
    {
        Trial[] trials = [.. failed.OrderBy(trial => trial.Application.Work.Lines.Count())];
        IEnumerable<string> summary = trials.GroupBy(trial => trial.Judge.Violations.First().Check, trial => trial.Application.Seed)
            .Select(seeds => $"{seeds.Key}: seeds {string.Join(' ', seeds)}");
        return $"{string.Join('\n', summary)}\nRerun one with {SeedsVariable}=SEED. The shortest programs follow.\n\n"
            + string.Join("\n\n", trials.Take(MaxPrinted));
    }
}
