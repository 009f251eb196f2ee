using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>What a handler takes from the container.</summary>
internal enum Way { Office, Branch, Factory, DbConnection, IDbConnection, DataSource }

/// <summary>Where a handler runs. A callback has a scope of its own, and a thread without the execution context.</summary>
internal enum Site { SameScope, OwnScope, Callback, SingletonBus }

internal enum Ending { Commit, Rollback, Dispose }

/// <summary>The statements that have a body.</summary>
internal static class Blocks
{
    public static Step Use(Way way, Site site, int book, bool isInjected, Step[] body) =>
        new($"use {way} in {site} on book {book}{(isInjected ? ", injected" : "")}", (caller, steps) =>
        {
            return site == Site.Callback ? Callback.RunAsync(HandleAsync) : HandleAsync();

            async Task HandleAsync()
            {
                await using AsyncServiceScope? scope = site == Site.SameScope ? null : NewScope(caller, site);
                Client client = await ResolveAsync(caller, scope?.ServiceProvider ?? caller.Services, way, book, isInjected);
                await using IAsyncDisposable? owned = way == Way.Factory ? client.Context : client.OwnConnection;
                try
                {
                    await client.RunAsync(steps);
                }
                finally
                {
                    caller.Value = client.Value;
                }
            }
        }, body);

    /// <summary>It catches everything, as real jobs do. An injected error would change the result without Tenure too.</summary>
    public static Step Catch(Step[] body) => new("catch errors of", async (client, steps) =>
    {
        try
        {
            await client.RunAsync(steps);
        }
        catch (Exception error) when (error.GetBaseException().Message != JobFaults.Injected)
        {
            client.Execution.Attempt?.Note("catches", error);
            if (!ItemException.IsOwn(error)) client.Execution.HiddenError ??= error;
            client.Mix(7);
        }
    }, body);

    public static Step Transaction(Ending ending, bool hasStrategy, bool isSync, Step[] body) => new(
        $"transaction with {ending}{(hasStrategy ? " in the strategy" : "")}{(isSync ? ", synchronously" : "")}",
        (client, steps) =>
        {
            int value = client.Value, tries = 0;
            return hasStrategy ? client.Db.Database.CreateExecutionStrategy().ExecuteAsync(RunAsync) : RunAsync();

            async Task RunAsync()
            {
                if (++tries > 1 && Leadership.Current is null) client.Execution.HasRetriedInCallback = true;
                client.Value = value;
                await using OwnTransaction transaction = await OwnTransaction.BeginAsync(client, isSync);
                await client.RunAsync(steps);
                await transaction.EndAsync(ending);
            }
        },
        body);

    /// <summary>In an aborted transaction, Npgsql would close its connection for any other call than the rollback.</summary>
    public static Step Savepoint(string name, bool rollsBack, Step[] body) => new(
        $"savepoint, {(rollsBack ? "rolled back" : "released")}",
        async (client, steps) =>
        {
            if (client.IsAborted) return;
            IDbContextTransaction? ofContext = client.Context?.Database.CurrentTransaction;
            await (ofContext?.CreateSavepointAsync(name, client.Token) ?? client.Transaction!.SaveAsync(name, client.Token));
            int mark = client.Execution.Mark();
            await client.RunAsync(steps);
            if (!rollsBack && !client.IsAborted)
            {
                await (ofContext?.ReleaseSavepointAsync(name, client.Token) ?? client.Transaction!.ReleaseAsync(name, client.Token));
                return;
            }

            client.Execution.OnRollback(client, mark);
            await (ofContext?.RollbackToSavepointAsync(name, client.Token) ?? client.Transaction!.RollbackAsync(name, client.Token));
            client.IsAborted = false;
        },
        body);

    /// <summary>Two transactions that do not nest, as those of parallel handlers. The body's statements alternate between them.</summary>
    public static Step Crossed(Way way, int book, Ending first, Ending second, Step[] body) => new(
        $"transactions of two {way} on books {book} and {book + 1}, which end in the same order, with {first} and {second}",
        async (caller, steps) =>
        {
            await using AsyncServiceScope oneScope = NewScope(caller), otherScope = NewScope(caller);
            Client one = await ResolveAsync(caller, oneScope.ServiceProvider, way, book, isInjected: false);
            Client other = await ResolveAsync(caller, otherScope.ServiceProvider, way, book + 1, isInjected: false);
            await using OwnTransaction earlier = await OwnTransaction.BeginAsync(one, isSync: false);
            await using OwnTransaction later = await OwnTransaction.BeginAsync(other, isSync: false);
            foreach ((int index, Step step) in steps.SkipLast(1).Index()) await (index % 2 == 0 ? one : other).RunAsync([step]);
            await earlier.EndAsync(first);
            await other.RunAsync(steps.TakeLast(1));
            await later.EndAsync(second);
            caller.Mix(one.Value + other.Value);
        },
        body);

    public static Step Parallel(bool hasThreads, Step[] body) => new($"in parallel, threads: {hasThreads}", async (caller, steps) =>
    {
        if (steps.Length > 1) caller.Execution.Provoke(Cause.Overlap, isCertain: false);
        Client[] forks = [.. steps.Select(_ => new Client(caller.Execution, caller.Services, caller.Book) { Value = caller.Value })];
        Task[] tasks = [.. forks.Zip(steps, (fork, step) => hasThreads ? Task.Run(() => fork.RunAsync([step])) : fork.RunAsync([step]))];
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // An item's error must not hide a fault.
        foreach (Task task in tasks.OrderBy(task => task.Exception?.InnerException is { } error && ItemException.IsOwn(error))) await task;
        foreach (Client fork in forks) caller.Mix(fork.Value);
    }, body);

    /// <summary>Runs one statement of the body for each row of a query that is still open.</summary>
    public static Step ForEach(bool isBuffered, Step[] body) => new("await foreach", async (client, steps) =>
    {
        if (!isBuffered) client.Execution.Provoke(Cause.Overlap, isCertain: false);
        IAsyncEnumerable<int> rows = client.Context is null
            ? client.Connection.QueryUnbufferedAsync<int>("SELECT id FROM totals ORDER BY id", transaction: client.Transaction)
            : client.Db.Set<Total>().Select(total => total.Id).OrderBy(id => id).AsAsyncEnumerable();
        await foreach (int id in rows)
        {
            if (id > steps.Length) break;
            await client.RunAsync([steps[id - 1]]);
        }
    }, body);

    public static AsyncServiceScope NewScope(Client caller, Site site = Site.OwnScope)
    {
        AsyncServiceScope scope =
            site == Site.SingletonBus ? caller.Services.GetRequiredService<Bus>().CreateScope() : caller.Services.CreateAsyncScope();
        scope.ServiceProvider.GetRequiredService<CurrentTenant>().Id = caller.Services.GetRequiredService<CurrentTenant>().Id;
        return scope;
    }

    private static async Task<Client> ResolveAsync(Client caller, IServiceProvider services, Way way, int book, bool isInjected)
    {
        object client = way switch
        {
            Way.Office => Get<Office>(),
            Way.Branch => Get<Branch>(),
            Way.Factory => await Get<IDbContextFactory<Office>>().CreateDbContextAsync(caller.Token),
            Way.DbConnection => Get<DbConnection>(),
            Way.IDbConnection => Get<IDbConnection>(),
            _ => await Get<DbDataSource>().OpenConnectionAsync(caller.Token),
        };
        return new(caller.Execution, services, book)
        {
            Context = client as DbContext,
            OwnConnection = client as DbConnection,
            Value = caller.Value,
        };

        T Get<T>()
            where T : notnull => isInjected ? services.GetRequiredService<Handler<T>>().Client : services.GetRequiredService<T>();
    }

    /// <summary>A transaction of a context or of a connection.</summary>
    private sealed class OwnTransaction(
        Client client, IDbContextTransaction? ofContext, DbTransaction ofDriver, bool isSync) : IAsyncDisposable
    {
        private readonly int _mark = client.Execution.Mark() - 1;
        private bool _hasEnded;

        public static async Task<OwnTransaction> BeginAsync(Client client, bool isSync)
        {
            IDbContextTransaction? ofContext = null;
            if (client.Context is not null)
                ofContext = isSync ? client.Db.Database.BeginTransaction() : await client.Db.Database.BeginTransactionAsync(client.Token);
            else if (client.Connection.State != ConnectionState.Open)
                await client.Connection.OpenAsync(client.Token);
            client.OwnTransaction = ofContext?.GetDbTransaction()
                ?? (isSync ? client.Connection.BeginTransaction() : await client.Connection.BeginTransactionAsync(client.Token));
            client.Execution.OnWrite(client);
            return new(client, ofContext, client.OwnTransaction, isSync);
        }

        public async Task EndAsync(Ending ending)
        {
            if (ending == Ending.Commit) client.ContinueWithoutRollback();
            if (ending != Ending.Commit || client.IsAborted) client.Execution.OnRollback(client, _mark);
            switch (ending, isSync, ofContext)
            {
                case (Ending.Dispose, _, _): await DisposeAsync(); break;
                case (Ending.Commit, true, null): ofDriver.Commit(); break;
                case (Ending.Commit, true, _): ofContext.Commit(); break;
                case (Ending.Commit, false, _): await (ofContext?.CommitAsync(client.Token) ?? ofDriver.CommitAsync(client.Token)); break;
                case (_, true, null): ofDriver.Rollback(); break;
                case (_, true, _): ofContext.Rollback(); break;
                default: await (ofContext?.RollbackAsync(client.Token) ?? ofDriver.RollbackAsync(client.Token)); break;
            }

            _hasEnded = true;
        }

        public async ValueTask DisposeAsync()
        {
            if (!_hasEnded) client.Execution.OnRollback(client, _mark);
            (client.OwnTransaction, client.IsAborted) = (null, false);
            if (isSync) (ofContext ?? (IDisposable)ofDriver).Dispose();
            else await (ofContext ?? (IAsyncDisposable)ofDriver).DisposeAsync();
        }
    }
}
