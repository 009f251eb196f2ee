using System.Data;
using Tenure.EntityFrameworkCore.Tests.Generated;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>Runs programs with and without Tenure, beside a second connection: see docs/dev/verification.md.</summary>
public sealed class InterleavingTests(ITestOutputHelper output)
{
    private const int MaxPrinted = 20;

    [SkippableTheory]
    [InlineData(Product.MariaDbSnapshots, 0, 32)]
    [InlineData(Product.Postgres, 0, 10)]
    [InlineData(Product.Sqlite, 0, 10)]
    public Task A_second_connection_changes_no_result(Product product, int first, int count) => CompareAsync(product, first, count);

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData(Product.MySql, 0, 32)]
    [InlineData(Product.MariaDb, 32, 32)]
    [InlineData(Product.Postgres, 35, 35)]
    public Task Further_programs_have_the_same_results(Product product, int first, int count) => CompareAsync(product, first, count);

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData(Product.Postgres)]
    [InlineData(Product.MySql)]
    [InlineData(Product.MariaDb)]
    [InlineData(Product.MariaDbSnapshots)]
    [InlineData(Product.Sqlite)]
    public Task All_programs_have_the_same_results(Product product) => CompareAsync(product, first: 0, count: 350);

    /// <summary>On MySQL, the catalog is in InnoDB too. Few seeds have such a query first in such a transaction.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public Task A_read_of_the_catalog_takes_no_snapshot() => CompareAsync(
        Product.MySql,
        [new(Seed: 0, Work.Job, Way.BeginTransaction, IsolationLevel.Unspecified, [Statement.Lock, Statement.Sum], IsRefund: false)]);

    private Task CompareAsync(Product product, int first, int count) =>
        CompareAsync(product, (Search.ChosenSeeds() ?? Enumerable.Range(first, count)).Select(seed => Scenario.Generate(product, seed)));

    private async Task CompareAsync(Product product, IEnumerable<Scenario> scenarios)
    {
        await using Stage stage = await Stage.StartAsync(product);
        await using Rival rival = await Rival.ConnectAsync(stage);
        await using Works works = new(stage, stage.Direct);
        await works.StartAsync();
        List<string> differences = [];
        int total = 0, listed = 0, errors = 0;
        foreach (Scenario scenario in scenarios)
        {
            foreach (Timing timing in scenario.Points.SelectMany(point => new Timing[] { new(point, false), new(point, true) }))
            {
                total++;
                Outcome fenced = await new Session(stage, rival, scenario, timing).RunFencedAsync(works);
                if (fenced.Results.Any(char.IsLetter)) errors++;

                // The second connection may have had to wait. Then it also comes later without the fence.
                Timing actual = timing with { Point = fenced.RivalPoint };
                Outcome plain = await new Session(stage, rival, scenario, actual).RunPlainAsync();
                if (fenced == plain) continue;
                bool isListed = stage.CheckTakesSnapshot(scenario.Level)
                    && fenced == await new Session(stage, rival, scenario, actual) { ReadsAtBegin = true }.RunPlainAsync();
                if (isListed) listed++;
                else differences.Add($"{scenario}; {timing}\n  plain  {plain}\n  fenced {fenced}");
            }
        }

        output.WriteLine(
            $"{product}: {total} interleavings, {errors} with an error, {listed} differ as listed, {differences.Count} otherwise");
        if (differences.Count > 0)
            Assert.Fail($"Rerun one with {Search.SeedsVariable}=SEED.\n{string.Join('\n', differences.Take(MaxPrinted))}");
    }
}
