namespace Tenure.Kubernetes.Tests;

public sealed class LeaseNameTests
{
    [Theory]
    [InlineData("nightly-report.eu", "nightly-report.eu")]
    [InlineData("Report", "report-tenure-b6ce788d9786917c9d19adaa0d904213")]
    [InlineData("statement:Acme GmbH", "statement-acme-gmbh-tenure-84c285672eb1dbb12a5673d0e135c58b")]
    [InlineData("выборы", "tenure-ac684dd2cf25df84ea57fd8113785a9a")]
    public void The_name_of_an_elections_Lease_never_changes(string election, string lease) =>
        ObjectNames.LeaseOf(election).ShouldBe(lease);
}
