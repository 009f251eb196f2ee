using Tenure.TestRunner;

namespace Tenure.Tooling.Tests.Runner;

public sealed class ResumptionTests : IDisposable
{
    private const string Project = "Store.Tests";

    private readonly TempFolder _records = new();

    public void Dispose() => _records.Dispose();

    [Fact]
    public async Task Tests_that_passed_earlier_count_as_skipped_and_name_their_commit()
    {
        await RunAsync("abc1234", Outcome.Passed, Outcome.Skipped);

        TestResult result = (await RunAsync("def5678", Outcome.Failed)).ShouldHaveSingleItem();

        (result.Outcome, result.Message).ShouldBe((Outcome.Skipped, "passed earlier, at commit abc1234"));
    }

    [Fact]
    public async Task A_project_runs_again_after_a_failure_or_if_all_its_tests_were_skipped()
    {
        await RunAsync("abc1234", Outcome.Passed, Outcome.Failed);
        await RunAsync("abc1234", Outcome.Skipped);

        (await RunAsync("abc1234", Outcome.Passed)).ShouldHaveSingleItem().Outcome.ShouldBe(Outcome.Passed);
    }

    [Theory]
    [InlineData("")]
    [InlineData("abc1234 1")]
    [InlineData("abc1234 -1\n")]
    public async Task A_project_with_a_damaged_record_runs_again(string record)
    {
        File.WriteAllText(_records[Project], record);

        (await RunAsync("abc1234", Outcome.Passed)).ShouldHaveSingleItem().Outcome.ShouldBe(Outcome.Passed);
    }

    private Task<IReadOnlyList<TestResult>> RunAsync(string commit, params Outcome[] outcomes)
    {
        IReadOnlyList<TestResult> results = [.. outcomes.Select(outcome => new TestResult(Project, "A", "b", "A.b", outcome))];
        return new Resumption(new PassedParts(_records.FullName, commit), (_, _) => Task.FromResult(results))
            .RunAsync(new TestProject(Project), _ => { });
    }
}
