using System.Collections.Concurrent;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>Compares generated jobs of <c>AddTenure</c> with the same programs without Tenure: see docs/dev/verification.md.</summary>
public sealed class RegisteredJobTests(ITestOutputHelper output)
{
    private const int UsualCount = 90;
    private const int MaxShrunkPerCheck = 2;

    [SkippableTheory]
    [Trait("Category", "Liveness")]
    [InlineData(Engine.Postgres)]
    [InlineData(Engine.MariaDb)]
    [InlineData(Engine.Sqlite)]
    public Task Registered_jobs_have_the_result_of_their_program(Engine engine) =>
        SearchAsync(engine, Search.ChosenSeeds() ?? Enumerable.Range(1, UsualCount));

    [SkippableTheory]
    [Trait("Category", "All")]
    [Trait("Category", "Liveness")]
    [InlineData(Engine.Postgres)]
    [InlineData(Engine.MariaDb)]
    [InlineData(Engine.Sqlite)]
    public Task Further_programs_have_their_result(Engine engine) =>
        SearchAsync(engine, Enumerable.Range(UsualCount + 1, TestRun.Choose(180, 4000)));

    [SkippableFact]
    [Trait("Category", "All")]
    [Trait("Category", "Liveness")]
    public Task The_programs_of_MariaDB_have_their_result_on_MySQL()
    {
        IEnumerable<int> seeds = Search.ChosenSeeds() ?? Enumerable.Range(1, TestRun.Choose(UsualCount, 3000));
        return SearchAsync(
            Engine.MariaDb, seeds.Where(seed => !PlanGenerator.Generate(seed).Root.All.Any(MayWaitForItsGap)), Server.StartMySqlAsync);

        // On MySQL, an insertion that a savepoint has undone locks the table's end, so a handler would wait for its caller.
        static bool MayWaitForItsGap(Step step) => Is(step, "transaction")
            && step.All.Any(inner => Is(inner, "savepoint, rolled back"))
            && step.All.Any(inner => Is(inner, "use ") || Is(inner, "transactions of two"));

        static bool Is(Step step, string kind) => step.Text.StartsWith(kind, StringComparison.Ordinal);
    }

    private async Task SearchAsync(Engine engine, IEnumerable<int> all, Func<Task<Server>>? start = null)
    {
        // Neighbours with the same setup share a host.
        Plan[] plans = [.. all.Select(PlanGenerator.Generate).Concat(Search.ChosenSeeds() is null ? Regressions.All : [])
            .Where(plan => plan.Setup.Engine == engine).OrderBy(plan => $"{plan.Setup}")];
        ConcurrentQueue<(string Check, int Seed)> failed = [];
        ConcurrentQueue<string> shrunk = [];
        ConcurrentDictionary<string, int> outcomes = [];

        await Search.RunAsync(engine, [.. Enumerable.Range(0, plans.Length)], Books.CreateAsync, async (lane, index) =>
        {
            // A lane may be left with a lock, and each further trial would wait for its deadline.
            if (failed.Any(other => other.Check == "stalled")) return;
            PlanTrial trial = await PlanTrial.RunAsync(plans[index], lane);
            outcomes.AddOrUpdate(OutcomeOf(trial), 1, (_, count) => count + 1);
            if (trial.FailedCheck is not { } check) return;
            bool isPrinted = failed.Count(other => other.Check == check) < MaxShrunkPerCheck;
            failed.Enqueue((check, trial.Plan.Seed));
            if (isPrinted) shrunk.Enqueue($"{await trial.ShrinkAsync()}");
        }, start);

        output.WriteLine($"{engine}: {outcomes.Values.Sum()} programs, {failed.Count} with a violation");
        foreach ((string outcome, int count) in outcomes.OrderBy(each => each.Key)) output.WriteLine($"    {outcome}: {count}");
        IEnumerable<string> summary = failed.GroupBy(each => each.Check, each => each.Seed)
            .Select(group => $"{group.Key}: seeds {string.Join(' ', group.Order())}");
        string advice = $"Rerun one with {Search.SeedsVariable}=SEED. Shrunk programs follow.";
        if (!failed.IsEmpty) Assert.Fail(string.Join("\n\n", [.. summary, advice, .. shrunk]));
    }

    private static string OutcomeOf(PlanTrial trial)
    {
        string fault = trial.Attempts.Any(attempt => attempt.AtTakeover is not null) ? "a takeover"
            : trial.Attempts.Any(attempt => attempt.IsDisturbed) ? "another fault" : "no fault";
        string end = trial.Attempts.Any(attempt => attempt.Error is null) ? "succeeded" : "failed";
        return $"{(trial.Plan.IsAtomic ? "atomic" : "plain")}, {fault}, {end}";
    }
}
