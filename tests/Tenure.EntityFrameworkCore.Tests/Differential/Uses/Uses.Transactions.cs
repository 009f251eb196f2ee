using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using TransactionScope = System.Transactions.TransactionScope;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal static partial class Uses
{
    private static Use[] Transactions =>
    [
        Script("transaction commits", Begin, NoteA, Raise, Number(CountNotes), Commit),
        Script("transaction rolls back", NoteA, Begin, NoteB, Raise, Rollback, Number(CountNotes)),
        Script("transaction is empty", Begin, Commit, NoteA),
        Script("transaction only reads", Begin, Text(Names), Commit),
        Script("transaction for each item", Begin, NoteA, Commit, Begin, NoteB, Rollback, Begin, NoteC, Commit),
        Script("transaction ends with its connection", Begin, NoteA, Reopen, NoteB),
        Script("transaction is rolled back after an error", Begin, NoteA, Try(Duplicate), Rollback, NoteB),
        Script("transaction goes on after an error", Begin, NoteA, Try(Duplicate), NoteB, Commit).On(Maria | Lite),
        Script("transaction is aborted by an error", Begin, NoteA, Try(Duplicate), Try(NoteB), Rollback, NoteC).On(Pg),
        Script("transaction commits after it has aborted", Begin, NoteA, Try(Duplicate), Commit, NoteB).On(Pg).AtomicMayRefuse(),
        Script("transaction fails", NoteA, Begin, NoteB, Duplicate).Throws(),
        Script("transaction claims a row", Begin, Number("SELECT id FROM items ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED"), Raise, Commit)
            .On(Pg | Maria),
        Script("deferred constraint is met", Begin, "INSERT INTO links VALUES (4)", "INSERT INTO items VALUES (4, 'dates', 1, 0)", Commit)
            .On(Pg | Lite),
        Script("deferred constraint fails a commit", Begin, "INSERT INTO links VALUES (9)", Commit).On(Pg | Lite).Throws(),
        Script("deferred constraint's error is caught", Try("INSERT INTO links VALUES (9)"), NoteA).On(Pg | Lite)
            .Differs(Reason.DeferredCheck),
        Sync("transaction is synchronous", c =>
        {
            c.ByInterface.Open();
            using IDbTransaction transaction = c.ByInterface.BeginTransaction();
            int changed = c.ByInterface.Execute(Raise, transaction: transaction);
            transaction.Commit();
            return changed;
        }),
        Of("transaction is disposed of", async c =>
        {
            await using (DbTransaction transaction = await c.BeginAsync()) await c.Sql.NoteAsync("a", transaction);
            return await c.Sql.NoteAsync("b");
        }),
        Of("transaction is left open", async c => await c.Sql.NoteAsync("a", await c.BeginAsync())).AtomicMayRefuse(),
        Of("transaction is left open before a save", async c =>
            (await c.Sql.NoteAsync("a", await c.BeginAsync()), await c.Db.NoteAsync("b"))).On(Pg | Maria).AtomicMayRefuse(),
        Of("transaction gives its connection to a repository", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await transaction.Connection!.NoteAsync("a", transaction);
            bool isSame = transaction.Connection == c.Sql;
            await transaction.CommitAsync();
            return isSame;
        }),
        Of("transaction is not passed to a command", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await c.Sql.NoteAsync("a");
            await transaction.RollbackAsync();
        }).On(Pg | Lite),
        Of("transaction is shown by its command", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await using DbCommand command = c.Sql.Command(NoteA, transaction);
            return (await command.ExecuteNonQueryAsync(), command.Transaction == transaction);
        }),
        Of("transaction is given to a command of another connection", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await using DbConnection other = await c.Source.OpenConnectionAsync();
            await other.NoteAsync("a", transaction);
            await transaction.RollbackAsync();
        }).Throws(Maria | Lite).AnyRunMayRefuse(),
        Of("transaction is rolled back after its commit", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await c.Sql.NoteAsync("a", transaction);
            await transaction.CommitAsync();
            return await Record.ExceptionAsync(() => transaction.RollbackAsync()) is InvalidOperationException;
        }),
        Of("transaction is begun twice", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            return await Record.ExceptionAsync(async () => await c.Sql.BeginTransactionAsync()) is InvalidOperationException;
        }),
        Of("transaction has a savepoint", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await c.Sql.NoteAsync("a", transaction);
            await transaction.SaveAsync("item");
            string error = await CatchAsync(() => c.Sql.ExecuteAsync($"{NoteB}; {Duplicate}", transaction: transaction));
            await transaction.RollbackAsync("item");
            await transaction.ReleaseAsync("item");
            await transaction.CommitAsync();
            return error;
        }),
        Of("transaction reuses a savepoint's name", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            foreach (string body in (string[])["a", "b", "c"])
            {
                await transaction.SaveAsync("item");
                await c.Sql.NoteAsync(body, transaction);
                if (body == "b") await transaction.RollbackAsync("item");
            }

            await transaction.CommitAsync();
        }),
        Of("transaction describes itself", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            return (transaction.SupportsSavepoints, transaction.IsolationLevel);
        }),
        Of("transaction's rows are hidden from another connection", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await c.Sql.NoteAsync("a", transaction);
            int seen = await c.ByInterface.CountNotesAsync();
            await transaction.CommitAsync();
            return seen;
        }).AtomicReturns(1, Reason.OneTransaction),
        Of("transaction rolls back beside a log's write", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            await c.Sql.ExecuteAsync(Raise, transaction: transaction);
            await c.ByInterface.NoteAsync("log");
            await transaction.RollbackAsync();
        }).On(Pg | Maria).AtomicMayRefuse(),
        Of("transactions of two connections end out of order", async c =>
        {
            await using DbConnection other = await c.Source.OpenConnectionAsync();
            await using DbTransaction first = await c.BeginAsync(), second = await other.BeginTransactionAsync();
            await c.Sql.NoteAsync("a", first);
            await other.NoteAsync("b", second);
            await first.CommitAsync();
            await second.RollbackAsync();
        }).On(Pg | Maria).AtomicMayRefuse(),
        Of("isolation level ReadUncommitted", c => WriteAtAsync(c, IsolationLevel.ReadUncommitted)).AtomicMayRefuse(Pg | Maria),
        Of("isolation level ReadCommitted", c => WriteAtAsync(c, IsolationLevel.ReadCommitted)).AtomicMayRefuse(Maria),
        Of("isolation level RepeatableRead", c => WriteAtAsync(c, IsolationLevel.RepeatableRead)).AtomicMayRefuse(Pg),
        Of("isolation level Serializable", c => WriteAtAsync(c, IsolationLevel.Serializable)).AtomicMayRefuse(Pg | Maria),
        Of("TransactionScope completes", c => InTransactionScopeAsync(() => c.Sql.NoteAsync("a"), completes: true))
            .On(Pg | Maria).AtomicMayRefuse().AnyRunMayRefuse(Maria),
        Of("TransactionScope is abandoned", c => InTransactionScopeAsync(() => c.Sql.NoteAsync("a"), completes: false))
            .On(Pg | Maria).AtomicMayRefuse().AnyRunMayRefuse(Maria),
        Of("TransactionScope around a save", c => InTransactionScopeAsync(() => c.Db.NoteAsync("a"), completes: true))
            .On(Pg | Maria).AtomicMayRefuse().AnyRunMayRefuse(Maria),
        Of("TransactionScope around an abandoned save", c => InTransactionScopeAsync(() => c.Db.NoteAsync("a"), completes: false))
            .On(Pg | Maria).AtomicMayRefuse().AnyRunMayRefuse(Maria),
    ];

    private static Use[] ContextTransactions =>
    [
        Of("context commits saves", c =>
            InTransactionAsync(c, commits: true, async _ => (await c.Db.NoteAsync("a"), await c.Db.NoteAsync("b")))),
        Of("context rolls back a save", c => InTransactionAsync(c, commits: false, _ => c.Db.NoteAsync("a"))),
        Of("context rolls back a bulk delete", c => InTransactionAsync(c, commits: false, _ => c.Db.Parts.ExecuteDeleteAsync())),
        Of("context rolls back an unsaved removal", c =>
            InTransactionAsync(c, commits: false, async _ => c.Db.Remove(await c.Db.ItemAsync(1)).State)).AtomicMayRefuse(),
        Of("context commits without its last change", c => InTransactionAsync(c, commits: true, async _ => c.Db.Add(Dates()).State))
            .AtomicMayRefuse(),
        Of("context shows its transaction", async c => (
            await InTransactionAsync(c, commits: true, async own => (own == c.Database.CurrentTransaction, c.Own.State)),
            c.Database.CurrentTransaction is null, c.Own.State)),
        Of("context commits Dapper's write", c =>
            InTransactionAsync(c, commits: true, own => c.Own.NoteAsync("a", own.GetDbTransaction()))),
        Of("context rolls back Dapper's write", c => InTransactionAsync(c, commits: false, async own =>
            (await c.Db.NoteAsync("a"), await c.Own.NoteAsync("b", own.GetDbTransaction()), await c.Db.Notes.CountAsync()))),
        Of("context commits after a failed save", c => InTransactionAsync(c, commits: true, async _ =>
        {
            await c.Db.NoteAsync("a");
            string error = await CatchAsync(() => SaveAsync(c, db => db.AddRange(Dates(), SecondApple())));
            c.Db.ChangeTracker.Clear();
            return error;
        })),
        Of("context rolls back to a savepoint", c => InTransactionAsync(c, commits: true, async own =>
        {
            await c.Db.NoteAsync("a");
            await own.CreateSavepointAsync("optional");
            await c.Db.NoteAsync("b");
            await own.RollbackToSavepointAsync("optional");
            return await c.Db.Notes.CountAsync();
        })),
        Of("context commits around a handler", c => InTransactionAsync(c, commits: true, async _ =>
            (await c.Db.NoteAsync("a"), await c.HandleAsync(handler => handler.Db.NoteAsync("b"))))).On(Pg | Maria),
        Of("context rolls back around a handler", c => InTransactionAsync(c, commits: false, async _ =>
            (await c.Db.NoteAsync("a"), await c.HandleAsync(handler => handler.Db.NoteAsync("b"))))).On(Pg | Maria).AtomicMayRefuse(),
        Of("context rolls back around a handler that reads", c => InTransactionAsync(c, commits: false, async _ =>
            (await c.Db.NoteAsync("a"), await c.HandleAsync(handler => handler.Db.Items.CountAsync())))),
        Of("context begins twice", c => InTransactionAsync(c, commits: true, _ => c.Database.BeginTransactionAsync())).Throws(),
        Of("context begins unless it has a transaction", async c => c.Database.CurrentTransaction is null
            ? await InTransactionAsync(c, commits: false, _ => c.Db.NoteAsync("a"))
            : await c.Db.NoteAsync("a")),
        Of("context shares its transaction with a second context", c => InTransactionAsync(c, commits: false, async own =>
        {
            Reports reports = c.Get<Reports>();
            reports.Database.SetDbConnection(c.Own);
            await reports.Database.UseTransactionAsync(own.GetDbTransaction());
            return (await c.Db.NoteAsync("a"), await reports.NoteAsync("b"), await c.Db.Notes.CountAsync());
        })),
        Of("context joins the injected connection's transaction", async c =>
        {
            await using DbTransaction transaction = await c.BeginAsync();
            c.Database.SetDbConnection(c.Sql);
            await c.Database.UseTransactionAsync(transaction);
            await c.Db.NoteAsync("a");
            await c.Sql.NoteAsync("b", transaction);
            await transaction.CommitAsync();
        }).AtomicMayRefuse(),
        Of("context joins a transaction of its own connection", async c =>
        {
            await c.Database.OpenConnectionAsync();
            await using DbTransaction transaction = await c.Own.BeginTransactionAsync();
            await c.Database.UseTransactionAsync(transaction);
            await c.Db.NoteAsync("a");
            await transaction.CommitAsync();
        }),
        Of("context leaves its transaction open", async c => (await c.Database.BeginTransactionAsync() is null, await c.Db.NoteAsync("a")))
            .AtomicMayRefuse(),
        Sync("context commits synchronously", c =>
        {
            using IDbContextTransaction transaction = c.Database.BeginTransaction();
            c.Db.Add(Dates());
            int saved = c.Db.SaveChanges();
            transaction.Commit();
            return saved;
        }),
        Of("context begins as Serializable", async c =>
        {
            await using IDbContextTransaction transaction = await c.Database.BeginTransactionAsync(IsolationLevel.Serializable);
            await c.Db.NoteAsync("a");
            await transaction.CommitAsync();
        }).AtomicMayRefuse(Pg | Maria),
        Of("context has a transaction in its strategy", c =>
            c.Database.CreateExecutionStrategy().ExecuteAsync(() => InTransactionAsync(c, commits: true, _ => c.Db.NoteAsync("a")))),
    ];

    private static async Task<T> InTransactionAsync<T>(Code c, bool commits, Func<IDbContextTransaction, Task<T>> work)
    {
        await using IDbContextTransaction transaction = await c.Database.BeginTransactionAsync();
        T result = await work(transaction);
        await (commits ? transaction.CommitAsync() : transaction.RollbackAsync());
        return result;
    }

    private static async Task<int> InTransactionScopeAsync(Func<Task<int>> work, bool completes)
    {
        using TransactionScope scope = new(System.Transactions.TransactionScopeAsyncFlowOption.Enabled);
        int result = await work();
        if (completes) scope.Complete();
        return result;
    }

    /// <summary>Only PostgreSQL shows the level of the running transaction.</summary>
    private static async Task<string?> WriteAtAsync(Code c, IsolationLevel level)
    {
        await using DbTransaction transaction = await c.BeginAsync(level);
        await c.Sql.NoteAsync("a", transaction);
        string query = c.Site.Engine == Pg ? "SHOW transaction_isolation" : Names;
        string? shown = await c.Sql.ExecuteScalarAsync<string>(query, transaction: transaction);
        await transaction.CommitAsync();
        return shown;
    }
}
