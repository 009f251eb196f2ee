namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>The tables, rows and routines that each use finds.</summary>
internal static class Schema
{
    /// <summary>A use may create this table, with one column.</summary>
    public const string Scratch = "scratch";

    public const string Reset = """
        DELETE FROM links; DELETE FROM notes; DELETE FROM parts; DELETE FROM items;
        INSERT INTO items (id, name, price) VALUES (1, 'apple', 10), (2, 'bread', 20), (3, 'cheese', 30);
        INSERT INTO parts VALUES (1, 1, 'peel'), (2, 1, 'core'), (3, 2, 'crust')
        """;

    public const string Read = """
        SELECT 'item', id, name, price, version FROM items ORDER BY id;
        SELECT 'part', id, itemid, name FROM parts ORDER BY id;
        SELECT 'note', row_number() OVER (ORDER BY id), body FROM notes ORDER BY id;
        SELECT 'link', itemid FROM links ORDER BY itemid
        """;

    private static readonly string[] OfPostgres =
    [
        "CREATE PROCEDURE add_note(body text) LANGUAGE sql AS $$ INSERT INTO notes (body) VALUES (body) $$",
        "CREATE PROCEDURE count_items(OUT total int) LANGUAGE sql AS $$ SELECT count(*)::int FROM items $$",
        "CREATE PROCEDURE commit_each() LANGUAGE plpgsql AS $$ BEGIN CALL add_note('a'); COMMIT; CALL add_note('b'); COMMIT; END $$",
        "CREATE PROCEDURE roll_back() LANGUAGE plpgsql AS $$ BEGIN CALL add_note('a'); ROLLBACK; CALL add_note('b'); END $$",
        "CREATE PROCEDURE fail() LANGUAGE plpgsql AS $$ BEGIN RAISE 'out of stock'; END $$",
        "CREATE FUNCTION noted(body text) RETURNS int LANGUAGE sql AS $$ INSERT INTO notes (body) VALUES (body) RETURNING 1 $$",
        "CREATE FUNCTION total_price() RETURNS bigint STABLE LANGUAGE sql AS $$ SELECT sum(price) FROM items $$",
        "CREATE FUNCTION on_link() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN CALL add_note('linked'); RETURN NEW; END $$",
        "CREATE TRIGGER on_link AFTER INSERT ON links FOR EACH ROW EXECUTE FUNCTION on_link()",
        "CREATE MATERIALIZED VIEW prices AS SELECT 1 AS price",
        "CREATE SCHEMA acme; CREATE VIEW acme.items AS SELECT * FROM public.items WHERE id = 1",
    ];

    private static readonly string[] OfMariaDb =
    [
        "CREATE PROCEDURE add_note(body text) INSERT INTO notes (body) VALUES (body)",
        "CREATE PROCEDURE count_items(OUT total int) SELECT count(*) INTO total FROM items",
        "CREATE PROCEDURE commit_each() BEGIN START TRANSACTION; CALL add_note('a'); COMMIT; CALL add_note('b'); COMMIT; END",
        "CREATE PROCEDURE roll_back() BEGIN START TRANSACTION; CALL add_note('a'); ROLLBACK; CALL add_note('b'); END",
        "CREATE PROCEDURE fail() SIGNAL SQLSTATE '45000'",
        "CREATE PROCEDURE note_and_fail() BEGIN CALL add_note('failed'); CALL fail(); END",
        "CREATE PROCEDURE two_lists() BEGIN SELECT name FROM items ORDER BY id; SELECT name FROM parts ORDER BY id; END",
        "CREATE FUNCTION noted(body text) RETURNS int MODIFIES SQL DATA BEGIN INSERT INTO notes (body) VALUES (body); RETURN 1; END",
        "CREATE FUNCTION total_price() RETURNS bigint READS SQL DATA RETURN (SELECT sum(price) FROM items)",
        "CREATE TRIGGER on_link AFTER INSERT ON links FOR EACH ROW INSERT INTO notes (body) VALUES ('linked')",
    ];

    private static readonly string[] OfSqlite =
        ["CREATE TRIGGER on_link AFTER INSERT ON links BEGIN INSERT INTO notes (body) VALUES ('linked'); END"];

    public static string[] Create(Engines engine, string keyType) =>
    [
        "CREATE TABLE items (id integer PRIMARY KEY, name varchar(40) NOT NULL UNIQUE, price integer NOT NULL CHECK (price >= 0), "
            + "version integer NOT NULL DEFAULT 0)",
        "CREATE TABLE parts (id integer PRIMARY KEY, itemid integer NOT NULL, name varchar(40) NOT NULL, "
            + "FOREIGN KEY (itemid) REFERENCES items (id) ON DELETE CASCADE)",
        $"CREATE TABLE notes (id {keyType} PRIMARY KEY, body varchar(100))",
        "CREATE TABLE links (itemid integer, FOREIGN KEY (itemid) REFERENCES items (id)"
            + (engine == Engines.MariaDb ? ")" : " DEFERRABLE INITIALLY DEFERRED)"),
        "CREATE VIEW cheap_items AS SELECT * FROM items WHERE price < 25",
        .. engine switch { Engines.Postgres => OfPostgres, Engines.MariaDb => OfMariaDb, _ => OfSqlite },
    ];

    /// <summary>Waits for each transaction that has written.</summary>
    public static string WaitForWriters(Engines engine) => engine switch
    {
        Engines.Postgres => "DO $$ BEGIN LOCK items, parts, notes IN SHARE MODE; END $$",
        Engines.MariaDb => "SELECT count(*) INTO @n FROM items FOR UPDATE; SELECT count(*) INTO @n FROM notes FOR UPDATE",
        _ => "BEGIN IMMEDIATE; COMMIT",
    };

    /// <summary>Selects the statements that end the other sessions, or at least those with a transaction.</summary>
    public static string EndWriters(Engines engine) => engine == Engines.Postgres
        ? "SELECT format('SELECT pg_terminate_backend(%s)', pid) FROM pg_stat_activity WHERE state LIKE 'idle in transaction%'"
        : "SELECT concat('KILL ', id) FROM information_schema.processlist WHERE db = database() AND id <> connection_id()";

    public static string ListTables(Engines engine) => engine switch
    {
        Engines.Postgres => "SELECT relname::text FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'",
        Engines.MariaDb => "SHOW TABLES",
        _ => "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'",
    };
}
