namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>The list of uses, and the words that it is written in. Each other file of this folder has one kind.</summary>
internal static partial class Uses
{
    private const Engines Pg = Engines.Postgres;
    private const Engines Maria = Engines.MariaDb;
    private const Engines Lite = Engines.Sqlite;

    private const string Names = "SELECT name FROM items ORDER BY id";
    private const string Sum = "SELECT sum(price) FROM items";
    private const string CountNotes = "SELECT count(*) FROM notes";
    private const string Raise = "UPDATE items SET price = price + 1";
    private const string NoteA = "INSERT INTO notes (body) VALUES ('a')";
    private const string NoteB = "INSERT INTO notes (body) VALUES ('b')";
    private const string NoteC = "INSERT INTO notes (body) VALUES ('c')";
    private const string Duplicate = "INSERT INTO items (id, name, price) VALUES (4, 'apple', 1)";
    private const string Returning = "INSERT INTO notes (body) VALUES ('a'), ('b') RETURNING body";

    public static IEnumerable<Use> All => ((Use[])
    [
        .. Commands, .. Readers, .. OfDapper, .. Queries, .. Saves, .. Transactions, .. ContextTransactions, .. Scopes,
        .. DriverObjects, .. Registrations, .. Statements, .. RawTransactions, .. Routines, .. Sessions, .. LastStatement,
    ]).SelectMany(use => use.Expand());

    private static Step Begin => new(Verb.Begin);

    private static Step Commit => new(Verb.Commit);

    private static Step Rollback => new(Verb.Rollback);

    private static Step Reopen => new(Verb.Reopen);

    private static Use Of<T>(string name, Func<Code, Task<T>> run) => new(name, async code => Outcome.Show(await run(code)));

    private static Use Of(string name, Func<Code, Task> run) => new(name, async code =>
    {
        await run(code);
        return "nothing";
    });

    private static Use Sync<T>(string name, Func<Code, T> run) => new(name, async code => Outcome.Show(run(code)));

    private static Use Script(string name, params Step[] steps) => new(name, _ => throw new NotSupportedException()) { Steps = steps };

    private static Step Try(string sql) => new(Verb.Try, sql);

    private static Step Number(string sql) => new(Verb.ReadNumbers, sql);

    private static Step Text(string sql) => new(Verb.ReadTexts, sql);

    private static Task<string> CatchAsync(Func<Task> action) => Code.CatchAsync(action);

    private static Item Dates() => new() { Id = 4, Name = "dates", Price = 40 };

    private static Item SecondApple() => new() { Id = 5, Name = "apple" };

    /// <summary>An application's own error.</summary>
    private sealed class OutOfStockException() : Exception("The item is out of stock.");
}
