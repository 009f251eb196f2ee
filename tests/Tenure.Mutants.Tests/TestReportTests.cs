using Tenure.Mutants.Catalog;
using Tenure.Mutants.Hunting;

namespace Tenure.Mutants.Tests;

/// <summary>Mutants share the test host of their baselines, and each is judged by its own tests.</summary>
public sealed class TestReportTests
{
    private static readonly TestOutcome[] Results = [new("Tests.Fence.Refuses", null), new("Tests.Lease.Expires", "Too early.")];

    [Theory]
    [InlineData("Fence", null, null)]
    [InlineData("lease", null, "Expires")]
    [InlineData("Fence", "the test host crashed", Finding.Hang)]
    public void A_finder_sees_its_own_failures_and_an_aborted_run(string namePart, string? abortion, string? checker) =>
        new TestReport(Results, abortion).FindingOf(new TestsFinder("Tests", namePart)).Checker.ShouldBe(checker);

    [Fact]
    public void A_finder_without_a_test_is_refused_although_other_tests_ran() =>
        Should.Throw<BadInputException>(() => new TestReport(Results, null).FindingOf(new TestsFinder("Tests", "Watch")))
            .Message.ShouldBe("no test of Tests with 'Watch' in its name has run");
}
