using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary><see cref="MariaDbSnapshots"/> has <c>innodb_snapshot_isolation</c>, which is the default since 11.6.2.</summary>
public enum Product { Postgres, MySql, MariaDb, MariaDbSnapshots, Sqlite }

/// <summary>A server with one database, in which one program runs at a time.</summary>
internal sealed class Stage(Product product, Server server) : IAsyncDisposable
{
    /// <summary>
    /// Each run has its own range of keys. Deleted rows would keep their locks or not, depending on when InnoDB purges them.
    /// </summary>
    public const int KeysPerRun = 100;

    public const string PlainNotes = "notes";

    private int _lastKey;
    private int _ticks;

    public Product Product => product;

    public Lane Lane { get; } = new(server, "bank");

    public Endpoint Direct => Lane.Direct[Place.Main];

    /// <summary>Prepares and reads the rows, and asks the server who waits.</summary>
    public DbConnection Observer { get; private set; } = null!;

    public static async Task<Stage> StartAsync(Product product)
    {
        Server server = await (product switch
        {
            Product.Postgres => Server.StartAsync(Engine.Postgres),
            Product.Sqlite => Server.StartAsync(Engine.Sqlite),
            Product.MySql => Server.StartMySqlAsync(),
            _ => Server.StartAsync(Engine.MariaDb),
        });
        Stage stage = new(product, server);
        try
        {
            await stage.CreateAsync();
            return stage;
        }
        catch
        {
            await stage.DisposeAsync();
            throw;
        }
    }

    public static string NotesOf(Work work) => $"notes_{Works.NameOf(work)}";

    /// <summary>Names an error by the server's code. EF Core's wrappers depend on the method that has sent the statement.</summary>
    public static string Describe(Exception error) => error switch
    {
        MySqlException { Number: > 0 } mysql => $"error {mysql.Number}",
        DbException { SqlState: { } state } => $"error {state}",
        SqliteException sqlite => $"error {sqlite.SqliteErrorCode}",
        DbUpdateConcurrencyException => "no row was changed",
        { InnerException: { } inner } => Describe(inner),
        _ => $"{error.GetType().Name}: {error.Message}",
    };

    /// <summary>Returns a context that knows nothing of Tenure.</summary>
    public Bank OpenPlain(Endpoint endpoint, bool retries)
    {
        DbContextOptionsBuilder<Bank> options = new();
        server.Configure(TestContext.AllowMany(options), endpoint.ConnectionString, retries);
        return new Bank(options.Options);
    }

    public Tick NextTick(FencingToken token) => new(token.Scope, DateTimeOffset.UnixEpoch.AddYears(30).AddSeconds(++_ticks));

    /// <summary>Inserts an account with two payments, and returns its key. A last payment closes the range's gap.</summary>
    public async Task<int> AddAccountAsync(int balance)
    {
        int key = _lastKey += KeysPerRun;
        await Observer.ExecuteAsync($"""
            INSERT INTO accounts VALUES ({key}, {balance});
            INSERT INTO payments VALUES ({key + 1}, 10), ({key + 2}, 20), ({key + KeysPerRun - 1}, 0)
            """);
        return key;
    }

    public async Task<string> ReadRowsAsync(int key) => string.Join(' ', await Observer.QueryAsync<(int, int)>($"""
        SELECT 0, balance FROM accounts WHERE id = {key}
        UNION ALL SELECT id - {key}, amount FROM payments WHERE id BETWEEN {key} AND {key + KeysPerRun - 2} ORDER BY 1
        """));

    /// <summary>As docs/reference/fences.md says, at these levels the fence's check takes the transaction's snapshot.</summary>
    public bool CheckTakesSnapshot(IsolationLevel level) => product switch
    {
        Product.Postgres => level is IsolationLevel.RepeatableRead or IsolationLevel.Snapshot or IsolationLevel.Serializable,
        Product.MariaDbSnapshots => level is IsolationLevel.Serializable,
        _ => false,
    };

    public async ValueTask DisposeAsync()
    {
        if (Observer is not null) await Observer.DisposeAsync();
        await Lane.DisposeAsync();
        await server.DisposeAsync();
    }

    private async Task CreateAsync()
    {
        if (product is Product.MariaDb or Product.MariaDbSnapshots)
            await server.SetGlobalAsync($"innodb_snapshot_isolation = {(product == Product.MariaDb ? "OFF" : "ON")}");
        await Lane.CreateEmptyAsync(Place.Main);
        Observer = await Direct.Source.OpenConnectionAsync();

        // Autovacuum would be a third party that waits for locks.
        string options = product == Product.Postgres ? "WITH (autovacuum_enabled = false)" : "";
        await Observer.ExecuteAsync($"""
            CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL) {options};
            CREATE TABLE payments (id integer PRIMARY KEY, amount integer NOT NULL) {options};
            CREATE TABLE {PlainNotes} (amount integer)
            """);
        foreach (Work work in Enum.GetValues<Work>())
        {
            SqlFence fence = Works.NewFence(work);
            await fence.ProvisionAsync(Observer);
            await Observer.ExecuteAsync($"CREATE TABLE {NotesOf(work)} (amount integer)");
            await Observer.ExecuteAsync(fence.GuardScript(server.Dialect, NotesOf(work)));
        }
    }
}
