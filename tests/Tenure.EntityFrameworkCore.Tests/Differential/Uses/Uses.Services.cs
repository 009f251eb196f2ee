using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private static Use[] Scopes =>
    [
        Of("handler saves", c => c.HandleAsync(handler => handler.Db.NoteAsync("a"))),
        Of("handler writes with Dapper", c => c.HandleAsync(handler => handler.ByInterface.NoteAsync("a"))),
        Of("handler uses the data source", c => c.HandleAsync(handler => handler.Source.CreateCommand(Raise).ExecuteNonQueryAsync())),
        Of("handler sees its caller's rows", async c => (await c.Db.NoteAsync("a"), await c.HandleAsync(h => h.Sql.CountNotesAsync()))),
        Of("handler's rows are seen", async c => (await c.HandleAsync(h => h.Sql.NoteAsync("a")), await c.Db.Notes.CountAsync())),
        Of("handler has its own objects", c => c.HandleAsync(async handler => (handler.Db == c.Db, handler.Sql == c.Sql))),
        Of("handler calls a handler", c => c.HandleAsync(async outer =>
            (await outer.Db.NoteAsync("a"), await outer.HandleAsync(inner => inner.Db.NoteAsync("b"))))),
        Of("handler commits", c => c.HandleAsync(h => InTransactionAsync(h, commits: true, _ => h.Db.NoteAsync("a")))),
        Of("handler rolls back", async c =>
            (await c.Db.NoteAsync("a"), await c.HandleAsync(h => InTransactionAsync(h, commits: false, _ => h.Db.NoteAsync("b"))))),
        Of("handler leaves its transaction to the scope", async c =>
            (await c.HandleAsync(async h => await h.Sql.NoteAsync("a", await h.BeginAsync())), await c.Db.NoteAsync("b"))),
        Of("handler's failed save is caught", async c =>
            (await CatchAsync(() => c.HandleAsync(h => SaveAsync(h, db => db.Add(SecondApple())))), await c.Db.NoteAsync("a"))),
        Of("handler's failed transaction is caught", async c => (
            await CatchAsync(() => c.HandleAsync(h => InTransactionAsync(h, commits: true, _ => h.Database.ExecuteSqlRawAsync(Duplicate)))),
            await c.Db.NoteAsync("a"))),
        Of("handler throws after its save", async c =>
            await CatchAsync(() => c.HandleAsync<int>(async h => await h.Db.NoteAsync("a") > 0 ? throw new OutOfStockException() : 0))),
        Of("handlers run for each item", async c =>
        {
            foreach (int id in await c.Db.Items.Select(item => item.Id).ToListAsync())
                await c.HandleAsync(handler => SaveAsync(handler, db => db.Items.Find(id)!.Price++));
        }),
        Of("handlers run in parallel", c => Task.WhenAll(Enumerable.Range(1, 3).Select(id =>
            c.HandleAsync(handler => handler.Sql.ExecuteAsync($"{Raise} WHERE id = @id", new { id }))))).On(Pg | Maria).AtomicMayRefuse(),
        Of("handler runs on another thread", c => Task.Run(() => c.HandleAsync(handler => handler.Db.NoteAsync("a")))),
        Of("handler of a singleton bus saves", async c =>
            (await c.Db.NoteAsync("a"), await c.Get<Bus>().PublishAsync(handler => handler.Db.NoteAsync("b")))),
        Of("handler of a singleton bus uses Dapper", async c =>
            (await c.Db.NoteAsync("a"), await c.Get<Bus>().PublishAsync(handler => handler.ByInterface.CountNotesAsync()))),
        Of("handler of a singleton bus uses the data source", async c => (
            await c.Db.NoteAsync("a"), await c.Get<Bus>().PublishAsync(h => h.Source.CreateCommand(CountNotes).ExecuteScalarAsync())))
            .AtomicMayRefuse().WithoutHook(Lite),
        Sync("scope is synchronous", c =>
        {
            using IServiceScope scope = c.Get<IServiceScopeFactory>().CreateScope();
            return scope.ServiceProvider.GetRequiredService<Store>().Database.ExecuteSqlRaw(Raise);
        }),
        Sync("scope has one of each", c =>
            (c.Db == c.Get<Store>(), c.ByInterface == c.Get<IDbConnection>())),
        Of("factory's context saves", async c =>
        {
            await using Store db = await c.Factory.CreateDbContextAsync();
            return (await db.NoteAsync("a"), await c.Db.Notes.CountAsync());
        }),
        Of("factory's contexts take turns", async c =>
        {
            await using Store first = await c.Factory.CreateDbContextAsync(), second = await c.Factory.CreateDbContextAsync();
            return (await first.NoteAsync("a"), await second.NoteAsync("b"), await first.Notes.CountAsync());
        }),
        Of("factory's contexts have a conflict", async c =>
        {
            await using Store other = await c.Factory.CreateDbContextAsync();
            (await other.ItemAsync(1)).Price++;
            await SaveAsync(c, db => db.Items.Find(1)!.Version++);
            await other.SaveChangesAsync();
        }).Throws(),
        Of("context is created with the injected options", async c =>
        {
            await using Store db = new(c.Get<DbContextOptions<Store>>());
            return (await c.Db.NoteAsync("a"), await db.NoteAsync("b"), await db.Notes.CountAsync());
        }),
        Of("second module saves", async c =>
            (await c.Db.NoteAsync("a"), await c.Get<Reports>().NoteAsync("b"), await c.Sql.CountNotesAsync())),
        Of("time passes between two statements", async c =>
        {
            string? first = await c.Sql.ExecuteScalarAsync<string>("SELECT now()::text");
            return first == await c.Sql.ExecuteScalarAsync<string>("SELECT now()::text");
        }).On(Pg).AtomicReturns(true, Reason.TimeStays),
        Of("another service reads during the run", async c => (await c.Db.NoteAsync("a"), await ElsewhereAsync(c, CountNotes)))
            .AtomicReturns((1, 0), Reason.OthersSeeNothing),
        Of("another service writes between two reads", async c =>
            (await c.Sql.CountNotesAsync(), await ElsewhereAsync(c, $"{NoteA}; {CountNotes}"), await c.Sql.CountNotesAsync()))
            .On(Pg | Maria).AtomicReturns((0, 1, 0), Reason.Snapshot, Maria),
    ];

    private static Use[] DriverObjects =>
    [
        Of("driver's data source reads", c => c.DriverSource.CreateCommand(Names).RowsAsync()),
        Of("driver's data source reads another table", async c =>
            (await c.Db.NoteAsync("a"), await c.DriverSource.CreateCommand(Names).RowsAsync())),
        Of("driver's data source reads before the write", async c =>
            (await c.DriverSource.CreateCommand(CountNotes).ExecuteScalarAsync(), await c.Db.NoteAsync("a"))),
        Of("driver's data source adds up saved rows", async c =>
            (await c.Db.NoteAsync("a"), await c.DriverSource.CreateCommand(CountNotes).ExecuteScalarAsync()))
            .AtomicMayRefuse().WithoutHook(Lite),
        Of("driver's data source reads a view of changed rows", async c =>
            (await c.Sql.ExecuteAsync(Raise), await c.DriverSource.CreateCommand("SELECT max(price) FROM cheap_items").RowsAsync()))
            .AtomicMayRefuse().AtomicReturns("(3, [[20]])", Reason.OthersSeeNothing),
        Of("driver's data source writes", c => c.DriverSource.CreateCommand(NoteA).ExecuteNonQueryAsync())
            .AtomicMayRefuse().WithoutHook(Maria | Lite),
        Of("driver's new connection reads changed rows", async c =>
        {
            await c.Sql.ExecuteAsync(Raise);
            await using DbConnection connection = c.Site.Connect();
            return await connection.ExecuteScalarAsync<int>(Sum);
        }).AtomicMayRefuse().WithoutHook(Lite),
        Of("driver's new connection has a transaction", async c =>
        {
            await using DbConnection connection = c.Site.Connect();
            await connection.OpenAsync();
            await using DbTransaction transaction = await connection.BeginTransactionAsync();
            await connection.NoteAsync("a", transaction);
            await transaction.CommitAsync();
        }).On(Pg | Maria).AtomicMayRefuse().WithoutHook(Maria),
        Of("driver's keyed connection writes", c => c.Services.GetRequiredKeyedService<DbConnection>("keyed").NoteAsync("a"))
            .On(Pg | Maria).AtomicMayRefuse().WithoutHook(Maria),
        Of("driver's command gets the injected connection", async c =>
        {
            await using DbCommand command = c.Site.Connect().Command(Raise);
            command.Connection = await c.OpenAsync();
            return await command.ExecuteNonQueryAsync();
        }).AnyRunMayRefuse(),
        Of("driver's parameter is added to a command", async c =>
        {
            await using DbCommand command = (await c.OpenAsync()).Command($"{Raise} WHERE id = @id");
            command.Parameters.Add(
                c.Site.Choose<DbParameter>(new NpgsqlParameter<int>("id", 1), new MySqlParameter("id", 1), new SqliteParameter("id", 1)));
            return await command.ExecuteNonQueryAsync();
        }),
        Sync("type of the connection picks a dialect", c => c.Sql is NpgsqlConnection or MySqlConnection or SqliteConnection)
            .Differs(Reason.TypeTest),
        Sync("type's name picks a dialect", c => c.ByInterface.GetType().Name.ToLowerInvariant()),
        Sync("type of the context's connection picks a dialect", c => c.Own is NpgsqlConnection or MySqlConnection or SqliteConnection)
            .Differs(Reason.TypeTest),
        Of("cast for a bulk import", async c => await CopyAsync((NpgsqlConnection)await c.OpenAsync())).On(Pg).AnyRunMayRefuse(),
        Of("cast of the context's connection for a bulk import", async c =>
        {
            await c.Database.OpenConnectionAsync();
            return await CopyAsync((NpgsqlConnection)c.Own);
        }).On(Pg).AtomicMayRefuse(),
        Of("cast of a command for the new key", async c =>
        {
            await using MySqlCommand command = (MySqlCommand)(await c.OpenAsync()).Command(NoteA);
            return (await command.ExecuteNonQueryAsync(), command.LastInsertedId > 0);
        }).On(Maria).AnyRunMayRefuse(),
        Of("cast for a function of the application", async c =>
        {
            ((SqliteConnection)c.Own).CreateFunction("twice", (int value) => 2 * value);
            return await c.Database.ExecuteSqlRawAsync("UPDATE items SET price = twice(price)");
        }).On(Lite).AtomicMayRefuse(),
        Of("context has options of its own", async c =>
        {
            DbContextOptionsBuilder<Store> options = new();
            c.Site.Server.Configure(options, c.Site.Main.ConnectionString, retries: false);
            await using Store db = new(options.Options);
            return (await c.Db.NoteAsync("a"), await db.Notes.CountAsync(), await db.NoteAsync("b"));
        }).AtomicMayRefuse(),
    ];

    private static Use[] Registrations =>
    [
        .. Ordinary("only a context", Setup.ContextOnly),
        .. Ordinary("pooled contexts", Setup.Pooled),
        .. Ordinary("Autofac", Setup.Autofac),
        .. Ordinary("a context on the data source", Setup.ContextOnDataSource),
        .. Ordinary("a context on the injected connection", Setup.ContextOnConnection),
        .. Ordinary("a transient connection", Setup.TransientConnection),
        .. Ordinary("the context's connection as IDbConnection", Setup.ConnectionOfContext),
        .. Ordinary("an interceptor that audits", Setup.Auditing),
        .. Ordinary("an interceptor that tags", Setup.Tagging),
        Of("retrying context saves", c => SaveAsync(c, db => db.AddRange(Dates(), new Note()))).With(Setup.Retrying),
        Of("retrying context has a transaction in its strategy", c =>
            c.Database.CreateExecutionStrategy().ExecuteAsync(() => InTransactionAsync(c, commits: true, _ => c.Db.NoteAsync("a"))))
            .With(Setup.Retrying),
        Of("retrying context has a transaction outside its strategy", c => InTransactionAsync(c, commits: true, _ => c.Db.NoteAsync("a")))
            .With(Setup.Retrying).Throws().Differs(Reason.NoRetries),
        Of("connection is opened by its registration", async c => (c.Sql.State, await c.Sql.NoteAsync("a"), await c.Db.Notes.CountAsync()))
            .With(Setup.OpenedConnection).AtomicMayRefuse(),
        Of("tenant is set by the registration", c => c.Sql.ExecuteAsync(RaiseForTenant(c)))
            .With(Setup.TenantInRegistration).AtomicMayRefuse(),
        Of("tenant is set by a handler's registration", c => c.HandleAsync(handler => handler.Sql.ExecuteAsync(RaiseForTenant(c))))
            .With(Setup.TenantInRegistration).AtomicMayRefuse(),
        Of("tenant is set by the registration's StateChange", c => c.Sql.ExecuteAsync(RaiseForTenant(c)))
            .With(Setup.TenantInStateChange).AtomicMayRefuse(),
        Of("tenant is set by the code's StateChange", c => Setup.SetTenantAtEachOpen(c.Site, c.Sql).ExecuteAsync(RaiseForTenant(c)))
            .AtomicMayRefuse(),
        Of("tenant is set by StateChange of the context's connection", c =>
        {
            Setup.SetTenantAtEachOpen(c.Site, c.Own);
            return c.Database.ExecuteSqlRawAsync(RaiseForTenant(c));
        }).AtomicMayRefuse(),
        Of("tenant is set by an interceptor", c => c.Database.ExecuteSqlRawAsync(RaiseForTenant(c)))
            .With(Setup.TenantInInterceptor).AtomicMayRefuse(),
        Of("tenant of an interceptor does not reach Dapper", async c =>
            (await c.Db.Items.CountAsync(), await c.Sql.ExecuteAsync(RaiseForTenant(c))))
            .With(Setup.TenantInInterceptor).AtomicMayRefuse().WithoutHook(Lite),
        Of("tenant of one connection does not reach another", async c =>
        {
            Setup.SetTenant(c.Site, await c.OpenAsync());
            return await c.ByInterface.ExecuteAsync(RaiseForTenant(c));
        }).AtomicMayRefuse(),
        Of("unit of work by the driver's class rolls back", c => InUnitOfWorkAsync(c, commits: false))
            .With(Setup.ConnectionByTwoTypes).AnyRunMayRefuse().WithoutHook(Lite),
        Of("unit of work by the driver's class commits", c => InUnitOfWorkAsync(c, commits: true))
            .With(Setup.ConnectionByTwoTypes).AnyRunMayRefuse().WithoutHook(Lite),
        Of("second database is only read", async c => await c.Db.NoteAsync($"{await c.ByInterface.ExecuteScalarAsync<int>(Sum)}"))
            .With(Setup.ReadsSecond),
        Of("second database has a table of the same name", async c => (await c.Db.NoteAsync("a"), await c.ByInterface.CountNotesAsync()))
            .With(Setup.ReadsSecond).AtomicMayRefuse(),
        Of("second database is read by a context", c =>
        {
            c.Get<Reports>().Database.SetConnectionString(c.Site.Second.ConnectionString);
            return c.Get<Reports>().Items.CountAsync();
        }).With(Setup.ReadsSecond),
        Of("second database is read in a transaction", ReadInTransactionAsync).With(Setup.ReadsSecond)
            .Differs(Reason.TransactionWrites, Lite),
        Of("replica is read", async c => await c.Db.NoteAsync($"{await c.ByInterface.ExecuteScalarAsync<int>(Sum)}"))
            .With(Setup.ReadsReplica).On(Pg | Lite),
        Of("replica is read in a transaction", ReadInTransactionAsync).With(Setup.ReadsReplica).On(Pg | Lite),
        Of("second database is written", async c => (await c.Db.NoteAsync("a"), await c.ByInterface.NoteAsync("b")))
            .With(Setup.WritesSecond).AtomicMayRefuse(),
        Of("command moves to the second database", async c =>
        {
            await using DbConnection second = await c.Site.Second.Source.OpenConnectionAsync();
            await using DbCommand command = (await c.OpenAsync()).Command("DELETE FROM parts");
            command.Connection = second;
            return await command.ExecuteNonQueryAsync();
        }).With(Setup.WritesSecond).AnyRunMayRefuse().WithoutHook(Maria | Lite),
        Of("connection changes its database", async c =>
        {
            await (await c.OpenAsync()).ChangeDatabaseAsync(c.Site.Connect(c.Site.Second).Database);
            return await c.Sql.NoteAsync("a");
        }).With(Setup.WritesSecond).On(Pg | Maria).AtomicMayRefuse(),
        Of("connection gets another connection string", c =>
        {
            c.ByInterface.ConnectionString = c.Site.Main.ConnectionString;
            return c.ByInterface.NoteAsync("a");
        }).With(Setup.WritesSecond),
        Script("USE of another database", "USE uses_tenant", NoteA).With(Setup.WritesSecond).On(Maria).AtomicMayRefuse(),
    ];

    /// <summary>What each usual way to register a database must serve.</summary>
    private static IEnumerable<Use> Ordinary(string name, Setup setup) => ((Use[])
    [
        Of($"save and Dapper with {name}", async c => (await SaveAsync(c, db => db.Add(Dates())), await c.Sql.NoteAsync("a"),
            await c.ByInterface.ExecuteScalarAsync<int>(Sum), await c.Db.Notes.CountAsync())),
        Of($"handlers with {name}", async c => (await c.HandleAsync(handler => handler.Db.NoteAsync("a")),
            await c.Get<Bus>().PublishAsync(handler => handler.Sql.NoteAsync("b")), await c.HandleAsync(h => h.Db.Notes.CountAsync()))),
        Of($"transactions with {name}", async c => (await InTransactionAsync(c, commits: true, _ => c.Db.NoteAsync("a")),
            await InTransactionAsync(c, commits: false, _ => c.Db.NoteAsync("b")))),
    ]).Select(use => use.With(setup));

    private static string RaiseForTenant(Code c) => $"{Raise} WHERE id = {Setup.TenantOf(c.Site)}";

    /// <summary>A thread without the run's execution context is the stand-in for another process.</summary>
    private static Task<int> ElsewhereAsync(Code c, string sql)
    {
        Site site = c.Site;
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(async () =>
            {
                await using DbConnection connection = site.Connect();
                return await connection.ExecuteScalarAsync<int>(sql);
            });
        }
    }

    private static async Task<ulong> CopyAsync(NpgsqlConnection connection)
    {
        await using NpgsqlBinaryImporter import = await connection.BeginBinaryImportAsync("COPY notes (body) FROM STDIN (FORMAT BINARY)");
        await import.WriteRowAsync(CancellationToken.None, "a");
        return await import.CompleteAsync();
    }

    private static async Task InUnitOfWorkAsync(Code c, bool commits)
    {
        DbConnection connection = (DbConnection)c.Services.GetRequiredService(c.Site.Connect().GetType());
        await connection.OpenAsync();
        await using DbTransaction transaction = await connection.BeginTransactionAsync();
        await c.ByInterface.NoteAsync("a", transaction);
        await (commits ? transaction.CommitAsync() : transaction.RollbackAsync());
    }

    private static async Task<int> ReadInTransactionAsync(Code c)
    {
        c.ByInterface.Open();
        using IDbTransaction transaction = c.ByInterface.BeginTransaction();
        return await c.ByInterface.ExecuteScalarAsync<int>(Sum, transaction: transaction);
    }
}
