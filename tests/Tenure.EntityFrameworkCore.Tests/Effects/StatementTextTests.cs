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

    [Theory]
    [InlineData("INSERT INTO public.\"Order Lines\" VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1", "Order_Lines")]
    [InlineData("WITH d AS (DELETE FROM ONLY a RETURNING *) MERGE INTO b USING d ON true", "a b")]
    [InlineData("INSERT OR REPLACE INTO [a] VALUES ('UPDATE c'); TRUNCATE TABLE b; SELECT 1 FROM d FOR UPDATE OF d", "a b")]
    public void A_write_names_its_tables(string text, string tables) =>
        string.Join(' ', StatementText.TargetsOf(StatementText.CodeOf(text, hasBackslashEscapes: false))).ShouldBe(tables);

    [Theory]
    [InlineData("UPDATE temperatures SET locked = true WHERE a = @a", "")]
    [InlineData("SET search_path TO acme, public", "Setting search_path")]
    [InlineData("SET SESSION a = 1, @@b = 2, @c = 3", "Variable c, Setting a, Setting b")]
    [InlineData("SET LOCAL app.tenant = 'a'", "local Setting app_tenant")]
    [InlineData("SELECT set_config('app.tenant', @id, false)", "Setting app_tenant")]
    [InlineData("SELECT set_config('app.tenant', @id, true)", "local Setting app_tenant")]
    [InlineData("RESET app.tenant", "Reset app_tenant")]
    [InlineData("SELECT max(id) INTO @last FROM t", "Variable last")]
    [InlineData("CREATE TEMP TABLE IF NOT EXISTS \"Staged\" (id int) ON COMMIT DROP", "local Creation Staged")]
    [InlineData("SELECT * INTO TEMPORARY staged FROM t", "Creation staged")]
    [InlineData("DROP TABLE IF EXISTS a, b", "Removal a, Removal b")]
    [InlineData("SELECT pg_try_advisory_lock(1)", "Creation lock")]
    [InlineData("SELECT pg_advisory_xact_lock(1)", "")]
    [InlineData("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE", "Unknown")]
    [InlineData("PRAGMA foreign_keys(0)", "Unknown")]
    [InlineData("PRAGMA table_info(t)", "")]
    [InlineData("LISTEN orders", "Unknown")]
    public void A_statement_shows_what_it_leaves_in_its_session(string text, string changes)
    {
        string statement = StatementText.StatementsOf(StatementText.CodeOf(text, hasBackslashEscapes: false)).Single();

        IEnumerable<string> found = SessionChange.In(statement, text, hasLocalSettings: true)
            .Select(each => $"{(each.IsLocal ? "local" : "")} {each.Kind} {each.Name}".Trim());

        string.Join(", ", found).ShouldBe(changes);
    }

    [Fact]
    public void A_quotation_has_no_secret_and_no_control_character() =>
        StatementText.Quote(StatementText.CodeOf("SET \"key\" =\n\u001b'secret' -- secret", hasBackslashEscapes: false))
            .ShouldBe("\"SET key = '…'\"");
}
