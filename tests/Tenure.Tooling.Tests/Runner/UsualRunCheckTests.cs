using Tenure.TestRunner;

namespace Tenure.Tooling.Tests.Runner;

/// <summary>The check of the usual run, on a stand-in for the repository.</summary>
public sealed class UsualRunCheckTests : IDisposable
{
    private readonly TempFolder _root = new();

    public UsualRunCheckTests()
    {
        Directory.CreateDirectory(_root["docs/dev"]);
        Directory.CreateDirectory(_root["tests/mutants"]);
        WritePage("## One leader\n\n| `One_leads_at_a_time` | `A_token_is_always_higher` |");
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public void A_test_of_a_promise_that_has_not_run_is_named()
    {
        Failures(Passed("One_leads_at_a_time"), Passed("A_token_is_always_higher")).ShouldBeEmpty();
        Failures(Passed("One_leads_at_a_time"))
            .ShouldBe(["docs/dev/promise-tests.md names A_token_is_always_higher, which ./test has not run."]);
        Failures(Passed("One_leads_at_a_time"), Passed("A_token_is_always_higher") with { Outcome = Outcome.Skipped })
            .ShouldHaveSingleItem();
    }

    [Fact]
    public void A_promise_without_a_test_is_named()
    {
        WritePage("## One leader\n\n`One_leads_at_a_time`\n\n## No gaps\n\nTrust us.");

        Failures(Passed("One_leads_at_a_time")).ShouldBe(["\"No gaps\" in docs/dev/promise-tests.md names no test."]);
    }

    [Theory]
    [InlineData(9, 0)]
    [InlineData(8, 1)]
    public void At_most_one_of_ten_mutants_lacks_its_finder(int covered, int failures)
    {
        WritePage("");
        for (int i = 0; i < covered; i++) File.WriteAllText(_root[$"tests/mutants/{i}.mutant"], "finder: tests Lease.Tests one_leads");
        File.WriteAllText(_root["tests/mutants/elsewhere.mutant"], "finder: tests Store.Tests One_leads");

        Failures(Passed("One_leads_at_a_time"))
            .ShouldBe(Enumerable.Repeat("Only ./test all has the finders of:\nelsewhere", failures));
    }

    private static TestResult Passed(string method) => new("Lease.Tests", "Leases", method, $"Leases.{method}", Outcome.Passed);

    private void WritePage(string promises) => File.WriteAllText(_root["docs/dev/promise-tests.md"], $"# Guarantees\n\n{promises}");

    private IEnumerable<string> Failures(params TestResult[] results) =>
        new UsualRunCheck(_root.FullName, results, countsSkipped: false)
            .Run(TextWriter.Null).Where(result => result.Outcome == Outcome.Failed).Select(result => result.Message);
}
