using System.Data;
using System.Data.Common;
using Dapper;
using Hangfire;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;
using Tenure.EntityFrameworkCore.Tests.Generated;
using Tenure.EntityFrameworkCore.Tests.Generated.Registered;

namespace Tenure.EntityFrameworkCore.Tests.Matrix;

/// <summary>The job that Hangfire stores. No server runs it.</summary>
public static class Mail
{
    public static void Send(int book, int label) => throw new NotSupportedException($"The mail {label} of {book} was to stay queued.");
}

/// <summary>One way in a handler's hands. A note's book is the number of its trial, and its label that of its attempt.</summary>
/// <param name="Count">Reads the notes of the trial.</param>
/// <param name="Insert">Writes a note.</param>
/// <param name="Owned">What the handler must dispose of.</param>
internal sealed record Client(Func<Task<int>> Count, Func<Note, Task> Insert, IAsyncDisposable? Owned = null)
{
    private const string InsertNote = "INSERT INTO notes (book, label, amount) VALUES (@Book, @Label, 0)";

    public static async Task<Client> CreateAsync(Cell cell, Lane lane, IServiceProvider services, int book)
    {
        Endpoint endpoint = lane.Direct[Place.Main];
        return cell.Way switch
        {
            Way.Context => OfContext(Injected<Office>()),
            Way.ContextFactory => OfOwnContext(await Injected<IDbContextFactory<Office>>().CreateDbContextAsync()),
            Way.OwnFactory => OfOwnContext(NewContext()),
            Way.ContextConnection => OfConnection(Injected<Office>().Database.GetDbConnection()),
            Way.OpenContextConnection => OfConnection(await OpenAsync(Injected<Office>())),
            Way.BulkImport => OfImport(await OpenAsync(Injected<Office>())),
            Way.TenuresConnection => OfConnection(Injected<DbConnection>()),
            Way.RegisteredConnection => OfConnection(Injected<IDbConnection>()),
            Way.DbDataSource => OfOwnConnection(await Injected<DbDataSource>().OpenConnectionAsync()),
            Way.DriversSource => OfOwnConnection(await endpoint.Source.OpenConnectionAsync()),
            Way.NewConnection => OfOwnConnection(lane.Server.NewConnection(endpoint.ConnectionString)),
            _ => OfOwnConnection(lane.Server.NewConnection(endpoint.ConnectionString)) with { Insert = EnqueueAsync },
        };

        T Injected<T>() => services.GetRequiredService<Handler<T>>().Client;

        Client OfContext(DbContext context) => new(
            () => context.Set<Note>().CountAsync(note => note.Book == book), note => context.Add(note).Context.SaveChangesAsync());

        Client OfOwnContext(DbContext context) => OfContext(context) with { Owned = context };

        Client OfConnection(IDbConnection connection) => new(
            async () => (await ReadAsync(cell.Way, connection, book)).Length, note => connection.ExecuteAsync(InsertNote, note));

        Client OfOwnConnection(DbConnection connection) => OfConnection(connection) with { Owned = connection };

        Client OfImport(DbConnection connection) =>
            OfConnection(connection) with { Insert = note => ImportAsync(cell.Engine, connection, note) };

        Office NewContext()
        {
            DbContextOptionsBuilder<Office> options = new();
            lane.Server.Configure(options, endpoint.ConnectionString, retries: false);
            return new(options.Options);
        }

        async Task EnqueueAsync(Note note) => Injected<IBackgroundJobClient>().Enqueue(() => Mail.Send(note.Book, note.Label));
    }

    /// <summary>Returns the labels of a book.</summary>
    public static async Task<int[]> ReadAsync(Way way, IDbConnection connection, int book)
    {
        string query = way == Way.Hangfire
            ? "SELECT (arguments->>1)::int FROM hangfire.job JOIN hangfire.jobqueue ON jobid = job.id WHERE (arguments->>0)::int = @book"
            : "SELECT label FROM notes WHERE book = @book";
        return [.. await connection.QueryAsync<int>(query, new { book })];
    }

    private static async Task<DbConnection> OpenAsync(DbContext context)
    {
        await context.Database.OpenConnectionAsync();
        return context.Database.GetDbConnection();
    }

    private static Task ImportAsync(Engine engine, DbConnection connection, Note note) => engine switch
    {
        Engine.Postgres => CopyAsync((NpgsqlConnection)connection, note),
        Engine.MariaDb => LoadAsync((MySqlConnection)connection, note),
        _ => InsertInTransactionAsync((SqliteConnection)connection, note),
    };

    private static async Task CopyAsync(NpgsqlConnection connection, Note note)
    {
        await using NpgsqlBinaryImporter import =
            await connection.BeginBinaryImportAsync("COPY notes (book, label, amount) FROM STDIN (FORMAT BINARY)");
        await import.WriteRowAsync(CancellationToken.None, note.Book, note.Label, 0);
        await import.CompleteAsync();
    }

    private static async Task LoadAsync(MySqlConnection connection, Note note)
    {
        using DataTable rows = new() { Columns = { "book", "label", "amount" }, Rows = { { note.Book, note.Label, 0 } } };
        MySqlBulkCopy import = new(connection)
        {
            DestinationTableName = "notes",
            ColumnMappings = { new(0, "book"), new(1, "label"), new(2, "amount") },
        };
        await import.WriteToServerAsync(rows);
    }

    /// <summary>SQLite has no import, and its driver's manual recommends a transaction instead.</summary>
    private static async Task InsertInTransactionAsync(SqliteConnection connection, Note note)
    {
        await using DbTransaction transaction = await connection.BeginTransactionAsync();
        await connection.ExecuteAsync(InsertNote, note, transaction);
        await transaction.CommitAsync();
    }
}
