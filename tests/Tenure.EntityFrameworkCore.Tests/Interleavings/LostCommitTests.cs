using Tenure.EntityFrameworkCore.Tests.Generated;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>Runs programs with and without Tenure, and loses the request or the response of each commit.</summary>
public sealed class LostCommitTests(ITestOutputHelper output)
{
    private static readonly string EachBatchOnce = string.Join(' ', Enumerable.Range(1, Billing.Batches));

    [SkippableFact]
    public Task A_lost_commit_changes_no_result() =>
        CompareAsync(Product.Postgres, program => program is { Commit: 2, Way: Way.ExecuteFenced or Way.ExecuteOnce, Progress: Progress.Tracked });

    [SkippableFact]
    [Trait("Category", "All")]
    public Task Further_programs_have_the_same_results() =>
        CompareAsync(Product.MariaDb, program => program is { Commit: 2, Progress: not Progress.TrackedAndCleared });

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData(Product.Postgres)]
    [InlineData(Product.MySql)]
    [InlineData(Product.MariaDb)]
    [InlineData(Product.MariaDbSnapshots)]
    public Task All_programs_have_the_same_results(Product product) => CompareAsync(product, _ => true);

    private async Task CompareAsync(Product product, Func<LostCommit, bool> isChosen)
    {
        await using Stage stage = await Stage.StartAsync(product);
        await using Works works = new(stage, stage.Lane.Relayed[Place.Main]);
        await works.StartAsync();
        List<string> differences = [];
        LostCommit[] programs = [.. LostCommit.All.Where(isChosen)];
        foreach (LostCommit program in programs)
        {
            Billing plain = new(stage, program, fenced: null), fenced = null!;
            string plainRows = await plain.RunAsync(), fencedRows = "";
            works.Retries = program.Retries;
            await works.RunAsync(program.Way == Way.ExecuteOnce ? Work.JobOfSet : Work.Leader, async running =>
                fencedRows = await (fenced = new(stage, program, running)).RunAsync());

            // EF Core alone skips a batch whose request was lost, if it still tracks the progress. Tenure need not.
            bool hasRightRows = fencedRows == plainRows || fencedRows == EachBatchOnce;
            // The manual lists this difference: ExecuteFencedAsync does not repeat a commit whose outcome is unknown.
            bool hasRightErrors = fenced.Errors == plain.Errors || (program.Way == Way.ExecuteFenced && fenced.Errors == 1);
            if (!hasRightRows || !hasRightErrors)
                differences.Add($"{program}\n  plain  {plainRows}, {plain.Errors} errors\n  fenced {fencedRows}, {fenced.Errors} errors");
        }

        string summary = $"{product}: {programs.Length} lost commits, {differences.Count} differ";
        output.WriteLine(summary);
        if (differences.Count > 0) Assert.Fail($"{summary}\n{string.Join('\n', differences)}");
    }
}
