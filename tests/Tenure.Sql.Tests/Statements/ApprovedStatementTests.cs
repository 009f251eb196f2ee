using System.Globalization;

namespace Tenure.Sql.Tests;

/// <summary>
/// The text of each statement, in DATABASE.sql. Releases run beside each other, and must agree on tables, locks and marks. So a
/// change is made on purpose: run these tests with TENURE_APPROVE=1, and read the difference before you commit it.
/// </summary>
public sealed class ApprovedStatementTests
{
    public static TheoryData<string> Files => [.. StatementCatalog.Databases, StatementCatalog.Common];

    [Theory]
    [MemberData(nameof(Files))]
    public void The_statements_are_the_approved_ones(string database)
    {
        string approved = $"tests/Tenure.Sql.Tests/Statements/{database}.sql";
        string path = Path.Combine(SourceTree.Root, approved);
        string actual = StatementCatalog.Describe(database);
        if (Environment.GetEnvironmentVariable("TENURE_APPROVE") == "1") File.WriteAllText(path, actual);

        actual.ShouldBe(File.ReadAllText(path), $"{approved} differs. If you mean it, run with TENURE_APPROVE=1.");
    }

    /// <summary>Swedish, for example, has a decimal comma and a minus sign that is not ASCII.</summary>
    [Fact]
    public async Task The_statements_do_not_depend_on_the_culture()
    {
        CultureInfo culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        culture.NumberFormat.NegativeSign = "\u2212";

        string[] actual = await Task.Run(() =>
        {
            CultureInfo.CurrentCulture = culture;
            return StatementCatalog.Rebuild();
        });

        actual.ShouldBe(StatementCatalog.Rebuild());
    }
}
