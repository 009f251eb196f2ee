using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>The second connection, which stands for a request. The server says who waits, so no result depends on timing.</summary>
/// <remarks>If it would have to wait, it rolls back, and tries again at the next point. So it is never part of a deadlock.</remarks>
internal sealed class Rival(Stage stage, DbConnection connection, long session) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    private TaskCompletionSource _released = new();
    private Task _holding = Task.CompletedTask;

    public static async Task<Rival> ConnectAsync(Stage stage)
    {
        DbConnection connection = await stage.Direct.Source.OpenConnectionAsync();
        string function = stage.Product switch { Product.Postgres => "pg_backend_pid()", Product.Sqlite => "0", _ => "CONNECTION_ID()" };
        return new(stage, connection, await connection.ExecuteScalarAsync<long>($"SELECT {function}"));
    }

    /// <summary>Locks and writes. Returns false if the program's locks are in the way.</summary>
    public async Task<bool> TryWriteAsync(int key, bool isRefund)
    {
        using IDisposable request = Leadership.Suppress();
        string writes = isRefund
            ? $"UPDATE payments SET amount = 5 WHERE id = {key + 2}; DELETE FROM payments WHERE id = {key + 1}"
            : $"UPDATE accounts SET balance = balance + 1000 WHERE id = {key}; INSERT INTO payments VALUES ({key + 50}, 1000)";
        if (connection is SqliteConnection sqlite)
        {
            // The driver would retry until its timeout.
            if (raw.sqlite3_exec(sqlite.Handle, "BEGIN IMMEDIATE") == raw.SQLITE_BUSY) return false;
            await connection.ExecuteAsync(writes);
            return true;
        }

        Task writing = connection.ExecuteAsync($"BEGIN; {writes}");
        if (!await SomebodyWaitsAsync(until: writing))
        {
            await writing;
            return true;
        }

        await stage.Observer.ExecuteAsync(
            stage.Product == Product.Postgres ? $"SELECT pg_cancel_backend({session})" : $"KILL QUERY {session}");
        await Should.ThrowAsync<Exception>(writing);
        await connection.ExecuteAsync("ROLLBACK");
        return false;
    }

    /// <summary>Keeps the locks until the program waits for them, or until <see cref="CommitAsync"/>.</summary>
    public void Hold()
    {
        using IDisposable request = Leadership.Suppress();
        _released = new();
        _holding = CommitWhenDueAsync();

        async Task CommitWhenDueAsync()
        {
            await (connection is SqliteConnection ? _released.Task : SomebodyWaitsAsync(until: _released.Task));
            await connection.ExecuteAsync("COMMIT");
        }
    }

    public Task CommitAsync()
    {
        _released.TrySetResult();
        return _holding;
    }

    /// <summary>SQLite lists no waiters, but each write has to wait for the only writer. Its trace precedes that wait.</summary>
    public void Watch(DbConnection program)
    {
        if (program is not SqliteConnection sqlite) return;
        sqlite.StateChange += (_, change) =>
        {
            if (change.CurrentState == ConnectionState.Open) raw.sqlite3_trace(sqlite.Handle, (strdelegate_trace)OnStatement, null);
        };

        void OnStatement(object state, string sql)
        {
            if (sql.TrimStart().Split(' ')[0] is "BEGIN" or "INSERT" or "UPDATE" or "DELETE") CommitAsync().GetAwaiter().GetResult();
        }
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    private async Task<bool> SomebodyWaitsAsync(Task until)
    {
        // InnoDB's tables of locks are a cache, which frequent reads keep from being refreshed.
        string query = stage.Product == Product.Postgres
            ? "SELECT '', CAST(count(*) AS text) FROM pg_locks WHERE NOT granted"
            : "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'";
        while (await Task.WhenAny(until, Task.Delay(PollInterval)) != until)
        {
            if ((await stage.Observer.QuerySingleAsync<(string, string Waiters)>(query)).Waiters != "0") return true;
        }

        return false;
    }
}
