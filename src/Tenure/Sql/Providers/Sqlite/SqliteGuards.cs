namespace Tenure;

/// <summary>Guards on SQLite, where a connection shows its token through <see cref="SqliteSession"/>.</summary>
/// <remarks>
/// SQL alone has no state that belongs to a connection, so a bypass is a row, which other connections do not see before a commit.
/// It expires, in case somebody commits it.
/// </remarks>
internal sealed class SqliteGuards : SqlGuards
{
    private const string Shown = $"{SqliteSession.Function}()";

    public override string BeginBypass => $"{CreateBypass("")}\nINSERT INTO tenure_bypass DEFAULT VALUES;";

    public override string EndBypass => "DELETE FROM tenure_bypass;";

    public override string Create(TableGuard guard)
    {
        SqlName table = SqlName.Parse(guard.Table);
        return Lines([CreateBypass(table.Schema), Drop(guard.Table), .. guard.Events.Select(change => Trigger(guard, table, change))]);
    }

    public override string Drop(string table)
    {
        SqlName name = SqlName.Parse(table);
        return Lines(TableGuard.AllEvents.Select(change => $"DROP TRIGGER IF EXISTS {name.Schema}{name.Trigger(change)};"));
    }

    public override string FindTable(TableGuard guard)
    {
        SqlName table = SqlName.Parse(guard.Table);
        string name = Quote(table.Text);
        return Lines([
            $"SELECT 1 FROM {table.Schema}sqlite_master WHERE type = 'table' AND name = {name} COLLATE NOCASE",
            .. guard.Columns.Select(column =>
                $"AND {Quote(column)} COLLATE NOCASE IN (SELECT name FROM pragma_table_xinfo({name}))")]);
    }

    public override string Find(TableGuard guard, string change)
    {
        SqlName table = SqlName.Parse(guard.Table);
        return $"SELECT 1 FROM {table.Schema}sqlite_master "
            + $"WHERE name = '{table.Trigger(change)}' COLLATE NOCASE AND tbl_name = {Quote(table.Text)} COLLATE NOCASE";
    }

    private static string CreateBypass(string schema) =>
        $"CREATE TABLE IF NOT EXISTS {schema}tenure_bypass (since TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP);";

    /// <remarks>A trigger sees only the tables of its own file, and must not name that file.</remarks>
    private static string Trigger(TableGuard guard, SqlName table, string change) => $"""
        CREATE TRIGGER {table.Schema}{table.Trigger(change)} BEFORE {change} ON {table.Written}
        WHEN NOT EXISTS (
            SELECT 1 FROM {SqlName.Parse(guard.Fences).Written} AS fence
            WHERE scope = substr({Shown}, 1, instr({Shown}, '#') - 1) AND format = {FenceRow.CurrentFormat}
                AND instr(token, scope || '#' || number || char(64)) = 1
                AND ({string.Join(" OR ", guard.Writers.Select(writer => IsShown(writer, change)).Concat(IsJob(guard)))}))
        BEGIN
            SELECT RAISE(ABORT, {Quote(guard.Refusal)})
            WHERE NOT EXISTS (SELECT 1 FROM tenure_bypass WHERE since > datetime('now', '-10 minutes'));
        END;
        """;

    private static IEnumerable<string> IsJob(TableGuard guard) => guard.MembershipPrefixes.Select(prefix => $"""
        (instr({Shown}, token || ' ') = 1
            AND EXISTS (SELECT 1 FROM {SqlName.Parse(guard.Fences).Written} WHERE scope = '{prefix}' || fence.scope))
        """);

    private static string IsShown(GuardWriter writer, string change)
    {
        if (!writer.IsGroup) return $"{Shown} = token || {Quote($" {writer.Name}")}";
        string start = $"token || {Quote($" {GroupScope.Of(writer.Name, "")}")}";
        if (writer.Column is null) return $"instr({Shown}, {start}) = 1";
        string[] rows = change switch { "INSERT" => ["NEW"], "DELETE" => ["OLD"], _ => ["OLD", "NEW"] };
        return string.Join(" AND ", rows.Select(row => $"{Shown} = {start} || {row}.{SqlName.Parse(writer.Column).Written}"));
    }
}
