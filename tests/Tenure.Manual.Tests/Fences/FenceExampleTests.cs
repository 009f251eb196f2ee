namespace Tenure.Manual.Tests.Fences;

/// <summary>Each C# example of the pages on fences is code that a test runs, in the project that has its server.</summary>
public sealed class FenceExampleTests
{
    private const string Here = "tests/Tenure.Manual.Tests/Fences", OfContexts = "tests/Tenure.EntityFrameworkCore.Tests";

    [Theory]
    [InlineData("src/Tenure.EntityFrameworkCore/README.md", $"{Here}/ContextPageTests.cs")]
    [InlineData("docs/fences/entity-framework.md", $"{Here}/ContextPageTests.cs")]
    [InlineData("docs/fences/sql.md", $"{Here}/DapperPageTests.cs", $"{OfContexts}/Application/MartenJobTests.cs",
        $"{OfContexts}/Application/RunBoundaryTests.cs")]
    [InlineData("docs/fences/guards.md", $"{Here}/OutboxPageTests.cs")]
    [InlineData("docs/fences/relay.md", $"{Here}/OutboxPageTests.cs", "samples/OutboxService/Relay.cs")]
    [InlineData("docs/reference/tables.md", $"{Here}/TablesPageTests.cs")]
    [InlineData(
        "docs/fences/other.md",
        $"{Here}/OtherFencesPageTests.cs",
        "tests/Tenure.AspNetCore.Tests/HttpPageTests.cs",
        "tests/Tenure.Objects.Tests/ObjectsPageTests.cs",
        "tests/Tenure.Tests/Fences/FencedKeysSuite.Page.cs",
        "tests/Tenure.Tests/Fences/FencePagesTests.cs")]
    [InlineData(
        "docs/reference/fences.md",
        $"{OfContexts}/DependencyTests.cs",
        $"{OfContexts}/Effects/FrameworkTransactionTests.cs",
        $"{OfContexts}/Guards/GuardModelTests.cs",
        "tests/Tenure.Manual.Tests/EntityFrameworkPageTests.cs",
        "tests/Tenure.Sql.Tests/ManualTests.cs")]
    public void Every_example_is_code_that_a_test_runs(string page, params string[] files) =>
        new ManualPage(page).ShouldHaveItsCodeIn(files);
}
