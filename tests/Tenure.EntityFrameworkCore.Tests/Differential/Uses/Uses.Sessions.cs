using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private const string Stage = "CREATE TEMPORARY TABLE IF NOT EXISTS staged (body varchar(40))";
    private const string FillStage = "INSERT INTO staged VALUES ('a')";
    private const string BookStage = "INSERT INTO notes (body) SELECT body FROM staged";
    private const string Tenant = "SELECT coalesce(current_setting('app.tenant', true), '')";
    private const string CountLocks = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = 4711";
    private const string DeleteApple = "DELETE FROM items WHERE id = 1";

    private static Use[] Sessions =>
    [
        Script("temporary table stages an import", Stage, FillStage, BookStage).AtomicMayRefuse(),
        Script("temporary table ends with its connection", Stage, FillStage, BookStage, Reopen, Stage, FillStage, BookStage)
            .AtomicMayRefuse(),
        Script("temporary table is dropped", $"{Stage}; {FillStage}; {BookStage}; DROP TABLE staged").AtomicMayRefuse(),
        Script("temporary table hides a table", "CREATE TEMPORARY TABLE notes (body text)", NoteA, Reopen, NoteB).AtomicMayRefuse(),
        Script("temporary table from a query", "CREATE TEMP TABLE t AS SELECT * FROM items", Reopen, "CREATE TEMP TABLE t AS SELECT 1")
            .On(Pg | Lite).AtomicMayRefuse(),
        Script("temporary table by SELECT INTO", "SELECT id INTO TEMP t FROM items", Reopen, "SELECT id INTO TEMP t FROM parts")
            .On(Pg).AtomicMayRefuse(),
        Script("temporary table by its schema", "CREATE TABLE temp.t (id)", Reopen, "CREATE TABLE temp.t (id)").On(Lite).AtomicMayRefuse(),
        Script("temporary table ends at the commit",
            Begin, $"{Stage} ON COMMIT DROP", FillStage, BookStage, Commit, Begin, $"{Stage} ON COMMIT DROP", FillStage, BookStage, Commit)
            .On(Pg).AtomicMayRefuse(),
        Script("SET lasts for the connection", "SET app.tenant = 'acme'", Text(Tenant), Reopen, Text(Tenant)).On(Pg).AtomicMayRefuse(),
        Script("SET is reset", "SET app.tenant = 'acme'", "RESET ALL", Text(Tenant)).On(Pg).AtomicMayRefuse(),
        Script("SET of the search path", "SET search_path = acme, public", Raise, Reopen, Raise).On(Pg).AtomicMayRefuse(),
        Script("SET of the time zone", "SET TIME ZONE 'Asia/Tokyo'", NoteA, Text("SHOW timezone"), Reopen, Text("SHOW timezone"))
            .On(Pg).AtomicMayRefuse(),
        Script("SET of a role", "SET ROLE pg_read_all_data", Text(Names), Reopen, NoteA).On(Pg).AnyRunMayRefuse(),
        Script("SET of a timeout in the same command", $"SET statement_timeout = '9s'; {Raise}", Reopen, Text("SHOW statement_timeout"))
            .On(Pg).AtomicMayRefuse(),
        Script("SET by set_config", Text("SELECT set_config('app.tenant', 'acme', false)"), Text(Tenant), Reopen, Text(Tenant))
            .On(Pg).AtomicMayRefuse(),
        Script("SET LOCAL ends with its transaction", Begin, "SET LOCAL app.tenant = 'acme'", Text(Tenant), Commit, Text(Tenant))
            .On(Pg).AtomicMayRefuse(),
        Script("SET LOCAL by set_config", Begin, Text("SELECT set_config('app.tenant', 'acme', true)"), Commit, Text(Tenant))
            .On(Pg).AtomicMayRefuse(),
        Script("SET LOCAL ends with its command", $"SET LOCAL app.tenant = 'acme'; {Raise}", Text(Tenant)).On(Pg).AtomicMayRefuse(),
        Script("SET of the session's isolation level",
            "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE",
            "INSERT INTO notes (body) VALUES (current_setting('transaction_isolation'))").On(Pg).AtomicMayRefuse(),
        Script("SET of a read-only session", "SET default_transaction_read_only = on", Text(Names), Reopen, NoteA).On(Pg).AtomicMayRefuse(),
        Script("SET SESSION TRANSACTION", "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED", NoteA, Text("SELECT @@tx_isolation"))
            .On(Maria).AtomicMayRefuse(),
        Script("SET of the SQL mode", "SET sql_mode = ''", "UPDATE items SET price = 'x'", Reopen, Try("UPDATE items SET price = 'y'"))
            .On(Maria).AtomicMayRefuse(),
        Script("SET of foreign key checks", "SET foreign_key_checks = 0", DeleteApple, Reopen, "DELETE FROM items WHERE id = 2")
            .On(Maria).AtomicMayRefuse(),
        Script("SET for one statement", $"SET STATEMENT max_statement_time = 50 FOR {Raise}").On(Maria),
        Script("user variable", "SET @id = 2", $"{Raise} WHERE id = @id", Reopen, Number("SELECT @id IS NULL")).On(Maria).AtomicMayRefuse(),
        Script("user variable by SELECT INTO", "SELECT max(id) INTO @id FROM items", Reopen, Number("SELECT @id IS NULL"))
            .On(Maria).AtomicMayRefuse(),
        Script("user variable in an expression", "UPDATE items SET price = (@n := coalesce(@n, 0) + 1) ORDER BY id", Reopen,
            Number("SELECT @n IS NULL")).On(Maria).AtomicMayRefuse(),
        Script("system variables are read", Number("SELECT @@foreign_key_checks"), Text("SELECT @@sql_mode")).On(Maria),
        Script("setting is read", Text("SHOW search_path"), Text("SELECT current_setting('timezone')")).On(Pg),
        Script("PREPARE", $"PREPARE p AS {Raise}", "EXECUTE p", "DEALLOCATE p").On(Pg).AtomicMayRefuse(),
        Script("PREPARE from a text", $"PREPARE p FROM '{Raise}'", "EXECUTE p", Reopen, Try("EXECUTE p")).On(Maria).AtomicMayRefuse(),
        Script("LISTEN", "LISTEN prices", Text("SELECT pg_listening_channels()")).On(Pg).AtomicMayRefuse(),
        Script("DISCARD ALL", NoteA, "DISCARD ALL", NoteB).On(Pg).AnyRunMayRefuse(),
        Script("cursor outlasts its transaction", $"DECLARE n CURSOR WITH HOLD FOR {Names}", Text("FETCH n"), Reopen, Try("FETCH n"))
            .On(Pg).AtomicMayRefuse(),
        Script("LOCK TABLES", "LOCK TABLES items WRITE", Raise, "UNLOCK TABLES").On(Maria).AnyRunMayRefuse(),
        Script("advisory lock of a session", "SELECT pg_advisory_lock(4711)", Raise, "SELECT pg_advisory_unlock(4711)", Number(CountLocks))
            .On(Pg).AtomicMayRefuse(),
        Script("advisory lock of a transaction", Begin, "SELECT pg_advisory_xact_lock(4711)", Raise, Number(CountLocks), Commit).On(Pg),
        Script("named lock", Number("SELECT GET_LOCK('import', 0)"), Raise, Number("SELECT RELEASE_LOCK('import')"))
            .On(Maria).AtomicMayRefuse(),
        Of("advisory lock excludes a second connection", async c =>
        {
            string take = c.Site.Choose("SELECT pg_try_advisory_lock(4711)", "SELECT GET_LOCK('import', 0)", "");
            bool first = await (await c.OpenAsync()).ExecuteScalarAsync<bool>(take);
            bool second = await c.ByInterface.ExecuteScalarAsync<bool>(take);
            await c.Sql.ExecuteAsync(c.Site.Choose("SELECT pg_advisory_unlock(4711)", "SELECT RELEASE_LOCK('import')", ""));
            return (first, second);
        }).On(Pg | Maria).AtomicMayRefuse(),
        Of("error of a session's statement is ignored", async c =>
        {
            await c.OpenAsync();
            Exception? ignored = await Record.ExceptionAsync(async () => Setup.SetTenant(c.Site, c.Sql));
            return (ignored is null, await c.Sql.ExecuteAsync(RaiseForTenant(c)));
        }).AtomicMayRefuse(),
        Script("PRAGMA is read", Number("PRAGMA foreign_keys"), Text("PRAGMA journal_mode"), Number("PRAGMA table_info(items)")).On(Lite),
        Script("PRAGMA checks the file", Text("PRAGMA integrity_check"), Text("PRAGMA foreign_key_check")).On(Lite),
        Script("PRAGMA turns foreign keys off", "PRAGMA foreign_keys = OFF", DeleteApple, "PRAGMA foreign_keys = ON")
            .On(Lite).AtomicMayRefuse(),
        Script("PRAGMA turns foreign keys off in brackets", "pragma main.foreign_keys(0);", DeleteApple).On(Lite).AtomicMayRefuse(),
        Script("PRAGMA shares a command with a write", $"PRAGMA foreign_keys = OFF; {DeleteApple}").On(Lite).AnyRunMayRefuse(),
        Script("PRAGMA ends with its connection", "PRAGMA ignore_check_constraints = ON", Reopen, Try("UPDATE items SET price = -1"))
            .On(Lite).AtomicMayRefuse(),
        Script("PRAGMA defers foreign keys",
            Begin, "PRAGMA defer_foreign_keys = ON", NoteA, Commit, Try("INSERT INTO parts VALUES (9, 9, '')"))
            .On(Lite).AtomicMayRefuse(),
        Script("PRAGMAs tune a connection", "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL", NoteA, Number("PRAGMA synchronous"))
            .On(Lite).AtomicMayRefuse(),
        Script("PRAGMA makes a connection read-only", "PRAGMA query_only = ON", Text(Names), Reopen, NoteA).On(Lite).AtomicMayRefuse(),
        Script("PRAGMA checkpoints", NoteA, Number("PRAGMA wal_checkpoint(TRUNCATE)")).On(Lite).AtomicMayRefuse(),
        Script("PRAGMA optimizes", "PRAGMA optimize").On(Lite).AtomicMayRefuse(),
        Script("ATTACH", "ATTACH ':memory:' AS side", "CREATE TABLE side.t AS SELECT id FROM items", "DETACH side")
            .On(Lite).AtomicMayRefuse(),
    ];

    /// <summary>These read what the session's last statement has left, so a statement of Tenure in between changes their result.</summary>
    private static Use[] LastStatement =>
    [
        Script("changes() in the next command", Raise, Number("SELECT changes()")).On(Lite).AnyRunMayRefuse(),
        Script("changes() in the same command", Number($"{Raise}; SELECT changes()")).On(Lite),
        Script("changes() in a transaction", Begin, Raise, Number("SELECT changes()"), Commit).On(Lite),
        Script("changes() is stored", Raise, "INSERT INTO notes (body) VALUES (changes())").On(Lite).AnyRunMayRefuse(),
        Script("total_changes()", Raise, NoteA, Number("SELECT total_changes()")).On(Lite).AnyRunMayRefuse(),
        Script("last_insert_rowid() in the next command", NoteA, Text("SELECT body FROM notes WHERE id = last_insert_rowid()")).On(Lite),
        Script("last_insert_rowid() is stored", NoteA, "UPDATE notes SET body = 'new' WHERE id = last_insert_rowid()").On(Lite),
        Script("ROW_COUNT() in the next command", Raise, Number("SELECT ROW_COUNT()")).On(Maria).AnyRunMayRefuse(),
        Script("ROW_COUNT() in the same command", Number($"{Raise}; SELECT ROW_COUNT()")).On(Maria),
        Script("ROW_COUNT() in a transaction", Begin, Raise, Number("SELECT ROW_COUNT()"), Commit).On(Maria).AnyRunMayRefuse(),
        Script("FOUND_ROWS() in the next command", Text("SELECT SQL_CALC_FOUND_ROWS name FROM items ORDER BY id LIMIT 1"),
            Number("SELECT FOUND_ROWS()")).On(Maria).AnyRunMayRefuse(),
        Script("warnings are shown", $"INSERT IGNORE {Apple}", Text("SHOW WARNINGS")).On(Maria).AnyRunMayRefuse(),
        Script("warnings are counted", $"INSERT IGNORE {Apple}", Number("SELECT @@warning_count")).On(Maria).AnyRunMayRefuse(),
        Script("LAST_INSERT_ID() in the next command", NoteA, Text("SELECT body FROM notes WHERE id = LAST_INSERT_ID()")).On(Maria),
        Script("LAST_INSERT_ID() is stored", NoteA, "UPDATE notes SET body = 'new' WHERE id = LAST_INSERT_ID()").On(Maria),
        Script("LAST_INSERT_ID() as a counter", "UPDATE items SET price = LAST_INSERT_ID(price + 1) WHERE id = 1",
            Number("SELECT LAST_INSERT_ID()")).On(Maria),
        Script("lastval() in the next command", NoteA, Text("SELECT body FROM notes WHERE id = lastval()")).On(Pg),
        Script("currval() is stored", NoteA, "UPDATE notes SET body = 'new' WHERE id = currval('notes_id_seq')").On(Pg),
        Of("last key belongs to its connection", async c =>
        {
            await (await c.OpenAsync()).NoteAsync("order");
            await c.Db.NoteAsync("log");
            string last = c.Site.Choose("lastval()", "LAST_INSERT_ID()", "last_insert_rowid()");
            return await c.Sql.ExecuteScalarAsync<string>($"SELECT body FROM notes WHERE id = {last}");
        }).AtomicMayRefuse(),
    ];
}
