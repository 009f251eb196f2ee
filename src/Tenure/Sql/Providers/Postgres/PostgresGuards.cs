namespace Tenure;

/// <summary>Guards on PostgreSQL, where a transaction shows its token in a setting.</summary>
/// <remarks>A trigger binds everybody, also the table's owner and superusers, whom REVOKE does not bind.</remarks>
internal sealed class PostgresGuards : SqlGuards
{
    private const string Shown = PostgresFenceTable.Shown;
    private const string Checked = $"current_setting('{PostgresFenceTable.Checked}', true)";
    private const string IsBypassed = "current_setting('tenure.bypass', true) = 'on'";

    /// <summary>The table of fences with its schema, in the text that <see cref="Create"/> executes.</summary>
    private const string Fences = "<tenure fences>";

    /// <summary>The same name inside a string constant.</summary>
    private const string QuotedFences = "<quoted tenure fences>";

    /// <summary>The start of an election's tokens is also its <see cref="FenceRow.MembershipPrefix"/>.</summary>
    private const string IsJobOfWriter = $"""
        EXISTS (SELECT FROM {Fences} AS membership WHERE membership.scope = ANY (ARRAY(
            SELECT writer || split_part(shown, '#', 1) FROM unnest(TG_ARGV[1:]) AS writer WHERE writer LIKE '%#')))
        """;

    /// <summary>The setting that says that the transaction has a note of a foreign key's action.</summary>
    private const string HasNotes = "'tenure.foreign_key'";

    private static readonly string[] ColumnTriggers = ["tenure_fence_new_row", "tenure_fence_old_row"];

    private static readonly string[] Triggers =
        ["tenure_fence", "tenure_fence_foreign_key", .. ColumnTriggers, "tenure_fence_truncate"];

    public override string BeginBypass => "SET LOCAL tenure.bypass = on;";

    public override string EndBypass => "SET LOCAL tenure.bypass = off;";

    public override string ReadSchemaChoice =>
        "SELECT 'SET LOCAL search_path = ' || string_agg(quote_ident(name), ', ') "
        + "FROM unnest(current_schemas(false)) AS name";

    /// <summary>The function of all guards. Its arguments are the writers for the message, and the starts of their tokens.</summary>
    /// <remarks>
    /// <para>
    /// It runs after the statement, because the condition inside a statement shows the token only while the statement runs. It
    /// has the rights of its owner, so writers need none on the table of fences. A migration that version 0.1.535
    /// applies replaces it with one that refuses the jobs of a set. Earlier versions name their functions differently.
    /// </para>
    /// <para>
    /// The action of a foreign key, such as ON DELETE CASCADE, is part of a change of the parent table, so the parent's
    /// guard decides. PostgreSQL fires the AFTER trigger of such an action as if a client had sent the statement. Only a
    /// BEFORE trigger sees the query that PostgreSQL has generated, so it leaves a note for the other one. That one may be
    /// skipped, so the note is valid only while the transaction has checked the same token.
    /// </para>
    /// <para>
    /// If actions reach a table by several paths, only the AFTER trigger fires for each. So the note stays until the
    /// next statement at the same depth replaces it. The BEFORE trigger of an earlier version has no argument, and does
    /// not fire for a client's statement, so its note serves only once.
    /// </para>
    /// <para>
    /// A subscription's worker fires the trigger for its first copy and for TRUNCATE. A refusal would stop the replication.
    /// </para>
    /// </remarks>
    private static string Check => $"""
        CREATE OR REPLACE FUNCTION {Fences}_check() RETURNS trigger
        LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $guard$
        DECLARE
            shown text := coalesce(current_setting('{Shown}', true), '');
            notes text := 'tenure.foreign_key_' || TG_RELID || '_' || TG_OP || '_';
            note text := current_setting(notes || pg_trigger_depth(), true);
            stack text;
            is_action boolean;
        BEGIN
            IF TG_WHEN = 'BEFORE' THEN
                GET DIAGNOSTICS stack = PG_CONTEXT;
                is_action := split_part(stack, chr(10), 2) ~ ' WHERE [$][0-9][^ ]* OPERATOR[(]';
                PERFORM set_config({HasNotes}, 'on', true), set_config(
                    notes || (pg_trigger_depth() - is_action::integer), concat(is_action, TG_NARGS, {Checked}), true);
                RETURN NULL;
            ELSIF note = concat(true, 1, {Checked}) THEN
                RETURN NULL;
            ELSIF note = concat(true, 0, {Checked}) THEN
                PERFORM set_config(notes || pg_trigger_depth(), '', true);
                RETURN NULL;
            END IF;
            PERFORM {PostgresFenceTable.MarkOf("shown")} FROM {Fences}
            WHERE scope = split_part(shown, '#', 1) AND token = shown AND (shown ^@ ANY (TG_ARGV[1:]) OR {IsJobOfWriter})
                AND format = {FenceRow.CurrentFormat} AND starts_with(token, scope || '#' || number || '@') FOR SHARE;
            IF FOUND OR {IsBypassed} THEN RETURN NULL; END IF;
            IF EXISTS (SELECT FROM pg_stat_subscription WHERE pid = pg_backend_pid()) THEN RETURN NULL; END IF;
            RAISE insufficient_privilege USING
                MESSAGE = format(
                    '%I accepts only changes with the present token of %s, and this transaction showed %s. %s',
                    TG_TABLE_NAME, TG_ARGV[0], coalesce(quote_literal(nullif(shown, '')), 'no token'),
                    CASE WHEN shown = '' OR shown ^@ ANY (TG_ARGV[1:]) THEN '{TableGuard.Fix}'
                        ELSE 'The guard does not list that writer: declare it, and migrate.' END),
                DETAIL = coalesce(
                    (SELECT CASE number WHEN 0 THEN 'Nobody has raised the fence yet.' ELSE 'The fence was raised to the number ' || number || '.' END
                        FROM {Fences} WHERE scope = split_part(shown, '#', 1)),
                    CASE shown WHEN '' THEN 'The transaction is not fenced.' ELSE 'The token has no fence.' END),
                HINT = 'A script shows its token with SET LOCAL {Shown}. An operator writes after SET LOCAL tenure.bypass = on.';
        END $guard$;
        """;

    /// <remarks>
    /// The first function decodes the partition's name in the token. It returns null for a token that is not of the group,
    /// and leaves the decision to <see cref="Check"/>. Each writer calls it, and it reads only that session's setting.
    /// </remarks>
    private static string RowFunctions => $"""
        CREATE OR REPLACE FUNCTION {Fences}_shown_partition(prefix text) RETURNS text
        LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $shown$
        DECLARE
            scope text := split_part(current_setting('{Shown}', true), '#', 1);
        BEGIN
            RETURN CASE WHEN starts_with(scope, prefix) THEN (
                SELECT convert_from(string_agg(
                    CASE WHEN starts_with(part[1], '%') THEN decode(substr(part[1], 2), 'hex') ELSE convert_to(part[1], 'UTF8') END,
                    '' ORDER BY place), 'UTF8')
                FROM regexp_matches(substr(scope, length(prefix) + 1), '%..|[^%]+', 'g') WITH ORDINALITY AS parts (part, place)) END;
        END $shown$;
        GRANT EXECUTE ON FUNCTION {Fences}_shown_partition(text) TO PUBLIC;
        CREATE OR REPLACE FUNCTION {Fences}_row_guard() RETURNS trigger LANGUAGE plpgsql AS $guard$
        BEGIN
            IF {IsBypassed} THEN RETURN NULL; END IF;
            RAISE insufficient_privilege USING MESSAGE = format(
                '%I accepts only changes of the rows of the partition whose token was shown, and this transaction showed ''%s''. %s',
                TG_TABLE_NAME, current_setting('{Shown}', true), 'Check the value of the partition column.');
        END $guard$;
        """;

    /// <remarks>The functions must not trust a writer's search path, so the migration writes the schema of the fences into them.</remarks>
    public override string Create(TableGuard guard) => $"""
        DO $migration$ DECLARE fences text := {Qualified(guard.Fences)};
        BEGIN EXECUTE replace(replace($statements$
        {Drop(guard.Table)}
        {Check}
        CREATE TRIGGER tenure_fence AFTER {string.Join(" OR ", guard.Events)} OR TRUNCATE ON {guard.Table}
            FOR EACH STATEMENT WHEN (({IsChecked(guard)}) IS NOT TRUE)
            EXECUTE FUNCTION {Fences}_check({Arguments(guard)});
        ALTER TABLE {guard.Table} ENABLE ALWAYS TRIGGER tenure_fence;
        CREATE TRIGGER tenure_fence_foreign_key BEFORE UPDATE OR DELETE ON {guard.Table}
            FOR EACH STATEMENT WHEN (pg_trigger_depth() > 0 OR current_setting({HasNotes}, true) = 'on')
            EXECUTE FUNCTION {Fences}_check('lasting note');
        ALTER TABLE {guard.Table} ENABLE ALWAYS TRIGGER tenure_fence_foreign_key;
        {(guard.Writers.Any(writer => writer.Column is not null) ? RowTriggers(guard) : "")}
        $statements$, '{Fences}', fences), '{QuotedFences}', replace(fences, '''', '''''')); END $migration$;
        """;

    public override string Drop(string table) => Drop(table, Triggers);

    public override string ReleaseColumns(string table) => Drop(table, ColumnTriggers);

    public override string Restore(TableGuard guard) => $"""
        DO $restore$ BEGIN IF EXISTS ({FindTable(guard)}) AND NOT EXISTS ({Find(guard, "DELETE")}) THEN
        {Create(guard)}
        END IF; END $restore$;
        """;

    public override string FindTable(TableGuard guard) => Lines([
        $"SELECT 1 FROM pg_class WHERE oid = to_regclass({Quote(guard.Table)}) AND relkind IN ('r', 'p')",
        .. guard.Columns.Select(column =>
            $"AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = pg_class.oid AND attname = {Quote(column)})")]);

    /// <remarks>The trigger for TRUNCATE shows that the guard has a partition column, whatever a model says.</remarks>
    public override string Find(TableGuard guard, string change) => $"""
        SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass({Quote(guard.Table)}) AND tgname = 'tenure_fence' AND tgenabled IN ('O', 'A')
            AND pg_get_triggerdef(oid) LIKE '% {change} OR %'
            AND (SELECT NOT bool_or(tgname = 'tenure_fence_truncate') OR {ColumnTriggers.Length} = count(*) FILTER (
                    WHERE tgname IN ({string.Join(", ", ColumnTriggers.Select(Quote))}) AND tgenabled IN ('O', 'A'))
                FROM pg_trigger AS part WHERE part.tgrelid = pg_trigger.tgrelid)
        """;

    private static string Drop(string table, string[] triggers) =>
        Lines(triggers.Select(trigger => $"DROP TRIGGER IF EXISTS {trigger} ON {table};"));

    /// <remarks>PostgreSQL compiles a trigger's condition for each statement, so it compares only with constants.</remarks>
    private static string IsChecked(TableGuard guard) =>
        string.Join(" OR ", TokenStarts(guard).Select(start => $"starts_with({Checked}, '{QuotedFences} {start}')"));

    private static IEnumerable<string> TokenStarts(TableGuard guard) =>
        guard.Writers.Select(writer => writer.IsGroup ? writer.Key : $"{writer.Key}#");

    private static string Arguments(TableGuard guard)
    {
        IEnumerable<string> names = guard.Writers.Select(writer =>
            $"{(writer.IsGroup ? "a partition of" : "the election")} '{Uri.EscapeDataString(writer.Name)}'");
        return string.Join(", ", TokenStarts(guard).Prepend(string.Join(" or ", names)).Select(Quote));
    }

    /// <remarks>The comparisons are in the triggers, where they follow a renamed column.</remarks>
    private static string RowTriggers(TableGuard guard) => $"""
        {RowFunctions}
        CREATE TRIGGER tenure_fence_new_row AFTER {(guard.AllowsInserts ? "" : "INSERT OR ")}UPDATE ON {guard.Table} FOR EACH ROW
            WHEN ({IsForeign(guard, "new")}) EXECUTE FUNCTION {Fences}_row_guard();
        CREATE TRIGGER tenure_fence_old_row AFTER UPDATE OR DELETE ON {guard.Table} FOR EACH ROW
            WHEN ({IsForeign(guard, "old")}) EXECUTE FUNCTION {Fences}_row_guard();
        CREATE TRIGGER tenure_fence_truncate BEFORE TRUNCATE ON {guard.Table} FOR EACH STATEMENT EXECUTE FUNCTION {Fences}_row_guard();
        """;

    private static string IsForeign(TableGuard guard, string row) => string.Join(
        " OR ",
        from writer in guard.Writers
        where writer.Column is not null
        select $"{Fences}_shown_partition('{writer.Key}') <> coalesce(CAST({row}.{writer.Column} AS text), '') COLLATE \"C\"");

    /// <summary>An expression for a table's name with the schema in which the session finds it, or would create it.</summary>
    private static string Qualified(string name) => name.Contains('.', StringComparison.Ordinal)
        ? $"'{name}'"
        : $"coalesce((SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = to_regclass('{name}')), "
            + $"quote_ident(current_schema())) || '.{name}'";
}
