using System.Data;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private const string Apple = "INTO items (id, name, price) VALUES (1, 'apple', 15)";

    private static Use[] Statements =>
    [
        Script("statement ends with a semicolon and a comment", $"{Raise}; -- for all items"),
        Script("statement ends in a comment", $"{Raise} -- for all items"),
        Script("statement follows comments", $"-- BEGIN of the nightly run\n/* SET prices; COMMIT */ {Raise}"),
        Script("statement has keywords in a text", "INSERT INTO notes (body) VALUES ('x; SET a = 1; SAVEPOINT b; ROW_COUNT(); it''s')"),
        Script("statement has SET on a line of its own", "update items\nset price = case when id = 1 then 1 else 2 end"),
        Script("statement has keywords as aliases", Number("SELECT count(*) AS changes FROM items temp WHERE temp.price > 0")),
        Script("statement copies rows", "INSERT INTO notes (body) SELECT name FROM items ORDER BY id"),
        Script("statement fires a trigger", "INSERT INTO links VALUES (1)", Number(CountNotes)),
        Script("statement has a recursive query",
            Number("WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 3) SELECT i FROM n")),
        Script("statement returns deleted rows", Text("DELETE FROM parts WHERE id = 3 RETURNING name")),
        Script("statement writes in a common table expression",
            Number("WITH gone AS (DELETE FROM parts RETURNING id) SELECT count(*) FROM gone")).On(Pg),
        Script("statement upserts", $"INSERT {Apple} ON CONFLICT (id) DO UPDATE SET price = excluded.price").On(Pg | Lite),
        Script("statement ignores a conflict", $"INSERT {Apple} ON CONFLICT DO NOTHING").On(Pg | Lite),
        Script("statement updates a duplicate key", $"INSERT {Apple} ON DUPLICATE KEY UPDATE price = VALUES(price)").On(Maria),
        Script("statement replaces", $"REPLACE {Apple}").On(Maria | Lite),
        Script("statement merges", "MERGE INTO items i USING parts p ON p.id = i.id WHEN MATCHED THEN UPDATE SET price = p.itemid").On(Pg),
        Script("statement updates a join", "UPDATE items i JOIN parts p ON p.id = i.id SET i.price = p.itemid").On(Maria),
        Script("statement keeps its rows at a conflict", Try("INSERT OR FAIL INTO items VALUES (4, 'dates', 1, 0), (5, 'apple', 1, 0)"))
            .On(Lite)
            .AtomicMayRefuse(),
        Script("statement rolls back at a conflict", NoteA, Try($"INSERT OR ROLLBACK {Apple}"), NoteB).On(Lite).AtomicMayRefuse(),
        Script("statements of one command fail half way", Try($"{NoteA}; {Duplicate}; {NoteB}")).AtomicMayRefuse(Pg),
        Script("statement is a block", "DO $$ BEGIN UPDATE items SET price = 1; EXCEPTION WHEN others THEN NULL; END $$").On(Pg),
        Script("statement is a compound", $"BEGIN NOT ATOMIC DECLARE n int; SET n = 2; {Raise} WHERE id = n; END").On(Maria),
        Script("statement notifies", "NOTIFY prices", Number("SELECT count(*) FROM pg_notify('prices', 'a')")).On(Pg),
        Script("statement has a cursor", Begin, $"DECLARE names CURSOR FOR {Names}", Text("FETCH 2 FROM names"), "CLOSE names", Commit)
            .On(Pg),
        Script("cursor ends with its transaction",
            Begin, $"DECLARE n CURSOR FOR {Names}", Commit, Begin, $"DECLARE n CURSOR FOR {Sum}", Commit)
            .On(Pg).AtomicMayRefuse(),
        Script("table is created", "CREATE TABLE IF NOT EXISTS scratch (id integer)", "INSERT INTO scratch VALUES (1)")
            .AtomicMayRefuse(Maria),
        Script("table is created from a query", "CREATE TABLE scratch AS SELECT id FROM items").AtomicMayRefuse(Maria),
        Script("table is indexed and dropped",
            "CREATE TABLE scratch (id integer)", "CREATE INDEX ids ON scratch (id)", "DROP TABLE scratch")
            .AtomicMayRefuse(Maria),
        Script("table is truncated", "TRUNCATE TABLE parts", NoteA).On(Pg | Maria).AtomicMayRefuse(Maria),
        Script("table is locked in a transaction", Begin, "LOCK TABLE items IN EXCLUSIVE MODE", Raise, Commit).On(Pg),
        Script("materialized view is refreshed", "REFRESH MATERIALIZED VIEW prices").On(Pg),
        Script("index is created concurrently", "CREATE INDEX CONCURRENTLY by_price ON items (price)", "DROP INDEX CONCURRENTLY by_price")
            .On(Pg).AnyRunMayRefuse(),
        Script("ANALYZE", "ANALYZE items").On(Pg | Lite),
        Script("ANALYZE TABLE", Text("ANALYZE TABLE items")).On(Maria).AtomicMayRefuse(),
        Script("REINDEX", "REINDEX TABLE parts").On(Pg),
        Script("VACUUM of a table", "VACUUM (ANALYZE) parts").On(Pg).AtomicMayRefuse(),
        Script("VACUUM of a table after a comment", "-- nightly\nVACUUM parts").On(Pg).AtomicMayRefuse(),
        Script("VACUUM of the file", "DELETE FROM parts", "VACUUM").On(Lite).AtomicMayRefuse(),
        Script("VACUUM of the file after a comment", "/* nightly */ vacuum;").On(Lite).AtomicMayRefuse(),
        Script("VACUUM in a command with a write", "DELETE FROM parts; VACUUM").On(Lite).AnyRunMayRefuse(),
    ];

    private static Use[] RawTransactions =>
    [
        Script("raw BEGIN and COMMIT", "BEGIN", NoteA, "COMMIT").AnyRunMayRefuse(),
        Script("raw BEGIN and ROLLBACK", "BEGIN", NoteA, "ROLLBACK", NoteB).AnyRunMayRefuse(),
        Script("raw transaction in one command", $"BEGIN; {NoteA}; {NoteB}; COMMIT").AnyRunMayRefuse(),
        Script("raw rollback in one command", $"BEGIN; {NoteA}; ROLLBACK; {NoteB}").AnyRunMayRefuse(),
        Script("raw START TRANSACTION", "START TRANSACTION", NoteA, "ROLLBACK").On(Pg | Maria).AnyRunMayRefuse(),
        Script("raw BEGIN IMMEDIATE", "BEGIN IMMEDIATE", NoteA, "END").On(Lite).AnyRunMayRefuse(),
        Script("raw autocommit is off", "SET autocommit = 0", NoteA, "ROLLBACK", NoteB, "COMMIT").On(Maria).AnyRunMayRefuse(),
        Script("raw savepoint", Begin, NoteA, "SAVEPOINT s", NoteB, "ROLLBACK TO SAVEPOINT s", NoteC, Commit).AtomicMayRefuse(),
        Script("raw savepoint in short", Begin, "savepoint s;", NoteA, "rollback to s;", NoteB, Commit).AtomicMayRefuse(),
        Script("raw savepoint is released", Begin, "SAVEPOINT s", NoteA, "RELEASE SAVEPOINT s", Commit).AtomicMayRefuse(),
        Script("raw savepoint is quoted", Begin, "SAVEPOINT \"a b\"", NoteA, "ROLLBACK TO \"a b\"", Commit).On(Pg | Lite).AtomicMayRefuse(),
        Script("raw savepoint has backticks", Begin, "SAVEPOINT `s`", NoteA, "ROLLBACK WORK TO s", Commit).On(Maria).AtomicMayRefuse(),
        Script("raw savepoint follows a comment", Begin, "/* item */ SAVEPOINT s", NoteA, "ROLLBACK TO s", Commit).AtomicMayRefuse(),
        Script("raw savepoint shares a command", Begin, $"SAVEPOINT s; {NoteA}", "ROLLBACK TO s", NoteB, Commit).AtomicMayRefuse(),
        Script("raw savepoint is within a command", Begin, $"SAVEPOINT s; {NoteA}; ROLLBACK TO s; {NoteB}", Commit).AtomicMayRefuse(),
        Script("raw savepoint cures an error", Begin, NoteA, "SAVEPOINT s", Try(Duplicate), "ROLLBACK TO s", Commit).AtomicMayRefuse(),
        Script("raw savepoint is the transaction", "SAVEPOINT s", NoteA, "ROLLBACK TO s", "RELEASE s").On(Lite).AnyRunMayRefuse(),
        Script("raw isolation level of a transaction",
            Begin, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", Text("SHOW transaction_isolation"), NoteA, Commit)
            .On(Pg).AnyRunMayRefuse(),
        Script("raw isolation level of the next transaction", "SET TRANSACTION ISOLATION LEVEL READ COMMITTED", NoteA).On(Maria)
            .AtomicMayRefuse(),
        Script("raw read-only transaction", Begin, "SET TRANSACTION READ ONLY", Text(Names), Commit, NoteA).On(Pg).AtomicMayRefuse(),
        Script("raw constraints are immediate", Begin, "SET CONSTRAINTS ALL IMMEDIATE", Try("INSERT INTO links VALUES (9)"), Rollback)
            .On(Pg).AtomicMayRefuse(),
    ];

    private static Use[] Routines =>
    [
        Script("procedure writes", "CALL add_note('a')", Number(CountNotes)).On(Pg | Maria),
        Script("procedure is rolled back", Begin, "CALL add_note('a')", Rollback).On(Pg | Maria),
        Script("procedure fails", "CALL fail()").On(Pg | Maria).Throws(),
        Script("procedure's error is caught", NoteA, Try("CALL fail()"), NoteB).On(Pg | Maria).AtomicMayRefuse(Pg),
        Script("procedure commits", "CALL commit_each()").On(Pg | Maria).AnyRunMayRefuse(),
        Script("procedure rolls back", NoteC, "CALL roll_back()").On(Pg | Maria).AnyRunMayRefuse(),
        Script("procedure records its failure", Try("CALL note_and_fail()")).On(Maria).AnyRunMayRefuse(),
        Script("block commits", $"DO $$ BEGIN {NoteA}; COMMIT; {NoteB}; END $$").On(Pg).AnyRunMayRefuse(),
        Script("function reads", Raise, Number("SELECT total_price()")).On(Pg | Maria),
        Script("function writes", Number("SELECT noted('a')"), Number(CountNotes)).On(Pg | Maria),
        Of("procedure is called by its name", c =>
            c.Sql.ExecuteAsync("add_note", new { body = "a" }, commandType: CommandType.StoredProcedure))
            .On(Pg | Maria),
        Of("procedure has an output parameter", async c =>
        {
            DynamicParameters parameters = new();
            parameters.Add("total", dbType: DbType.Int32, direction: ParameterDirection.Output);
            await c.Sql.ExecuteAsync("count_items", parameters, commandType: CommandType.StoredProcedure);
            return parameters.Get<int>("total");
        }).On(Pg | Maria),
        Of("procedure has two results", async c => await (await c.OpenAsync()).Command("CALL two_lists()").RowsAsync()).On(Maria),
    ];
}
