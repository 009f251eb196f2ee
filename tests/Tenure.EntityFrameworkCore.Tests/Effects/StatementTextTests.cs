namespace Tenure.EntityFrameworkCore.Tests.Effects;

public sealed class StatementTextTests
{
    [Theory]
    [InlineData("-- delete\nSELECT \"update\" FROM t FOR NO KEY UPDATE", false)]
    [InlineData(@"SELECT $$a; b$$, $x$ $$; $x$, E'it\'s; ok', 'a\'", false)]
    [InlineData("SET LOCAL search_path = acme; /* insert */ (SELECT 1)", false)]
    [InlineData("# it's a comment\nSELECT INSERT('it\\'s; ok', 1, 1, '') INTO @text", true)]
    public void A_read_is_a_write_only_with_another_statement(string read, bool hasBackslashEscapes)
    {
        StatementText.Writes(StatementText.CodeOf(read, hasBackslashEscapes)).ShouldBeFalse();

        foreach (string write in (string[])["CALL bill()", "WITH d AS (DELETE FROM t) SELECT 1", "SELECT 1 INTO copy"])
            StatementText.Writes(StatementText.CodeOf($"{read}; {write}", hasBackslashEscapes)).ShouldBeTrue(write);
    }
}
