using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What holds where the next leader ends the session of a former one.</summary>
public abstract class ServerWriteTests<TDatabase>(TDatabase database) : WriteTests<TDatabase>(database)
    where TDatabase : Database
{
    protected const string EndOwnSession = "SELECT pg_terminate_backend(pg_backend_pid())";

    protected virtual string LoseConnection => EndOwnSession;

    [SkippableTheory]
    [InlineData("SaveChangesAsync of one statement", false)]
    [InlineData("SaveChangesAsync of one statement", true)]
    [InlineData("ExecuteUpdateAsync", true)]
    [InlineData("ExecuteSqlRaw", true)]
    [InlineData("FromSql, asynchronous", true)]
    public Task Dapper_stays_fenced_in_a_lost_transaction_after_a_write_of_the_context(string way, bool staysOpen) =>
        ContinueLostTransactionAsync(staysOpen, WaysToWrite.Everywhere[way]);

    [SkippableFact]
    public async Task Dapper_stays_fenced_in_a_lost_transaction_after_a_failed_write_of_the_context()
    {
        await ContinueLostTransactionAsync(staysOpen: true, shop => Should.ThrowAsync<DbUpdateException>(() => shop.AddOrderAsync(null!)));
        await ContinueLostTransactionAsync(
            staysOpen: true, shop => Should.ThrowAsync<DbException>(() => shop.Database.ExecuteSqlRawAsync("DELETE FROM missing")));
        await ContinueLostTransactionAsync(staysOpen: true, shop =>
        {
            shop.Remove(new Order { Id = -1, Text = "missing" });
            return Should.ThrowAsync<DbUpdateConcurrencyException>(() => shop.SaveChangesAsync());
        });
    }

    [SkippableFact]
    public Task Dapper_stays_fenced_in_a_lost_transaction_after_an_interceptor_has_replaced_an_error() => ContinueLostTransactionAsync(
        staysOpen: true, shop => Should.ThrowAsync<DataException>(() => shop.AddOrderAsync(null!)), translatesErrors: true);

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_leader_continues_after_an_interceptor_has_replaced_the_error_of_a_command(bool staysOpen)
    {
        await using Leader leader = await TranslatedErrors.StartLeaderAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            if (staysOpen) await shop.Database.OpenConnectionAsync();
            await Should.ThrowAsync<DataException>(() => shop.Database.ExecuteSqlRawAsync("DELETE FROM missing"));
            await shop.AddOrderAsync("new");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "new"]);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_caller_that_skips_errors_writes_nothing_after_the_next_leader_has_ended_its_transaction(bool ownsTransaction)
    {
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            Task transaction = ownsTransaction ? InOwnTransactionAsync() : shop.Database.ExecuteFencedAsync(_ => SkipErrorsAsync());
            (await Record.ExceptionAsync(() => transaction)).ShouldNotBeNull();

            async Task InOwnTransactionAsync()
            {
                await using var own = await shop.Database.BeginTransactionAsync();
                await SkipErrorsAsync();
                await own.CommitAsync();
            }

            async Task SkipErrorsAsync()
            {
                await shop.AddOrderAsync("before");
                await leader.SupersedeAsync();
                foreach (Func<Shop, Task> write in WaysToWrite.Everywhere.Values) await Record.ExceptionAsync(() => write(shop));
            }
        });

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pooled_context_whose_session_the_next_leader_has_ended_serves_the_next_request(bool isUsedInWork)
    {
        await using Leader leader = await Leader.StartAsync(
            Database, election =>
                election.FenceDbContext<Shop>().Services.AddDbContextPool<Shop>(options => Database.Configure(options), poolSize: 1));

        await using (AsyncServiceScope scope = leader.Services.CreateAsyncScope())
        {
            Shop shop = leader.InWork(scope.ServiceProvider.GetRequiredService<Shop>);
            Task WriteAsync() => shop.Database.ExecuteFencedAsync(async _ =>
            {
                await leader.SupersedeAsync();
                await shop.AddOrderAsync("stale");
            });
            (await Record.ExceptionAsync(() => isUsedInWork ? leader.InWork(WriteAsync) : WriteAsync())).ShouldNotBeNull();
        }

        await leader.InRequestAsync(shop => shop.AddOrderAsync("request"));

        (await Database.ReadAsync()).ShouldBe(["seed", "request"]);
    }

    private async Task ContinueLostTransactionAsync(bool staysOpen, Func<Shop, Task> write, bool translatesErrors = false)
    {
        await using Leader leader = await (translatesErrors ? TranslatedErrors.StartLeaderAsync(Database) : Leader.StartAsync(Database));

        await leader.InWorkAsync(async shop =>
        {
            DbConnection connection = shop.Database.GetDbConnection();
            if (staysOpen) await shop.Database.OpenConnectionAsync();
            await using var transaction = await shop.Database.BeginTransactionAsync();
            // Oracle's driver throws a NullReferenceException here, also without a fence.
            await Should.ThrowAsync<Exception>(() => shop.Database.ExecuteSqlRawAsync(LoseConnection));
            // A driver may notice the loss only with the next command.
            await Record.ExceptionAsync(() => shop.Orders.CountAsync());
            await shop.Orders.CountAsync();
            await write(shop);
            await leader.SupersedeAsync();
            for (int attempt = 0; attempt < 3; attempt++)
                await Record.ExceptionAsync(() => connection.ExecuteAsync("INSERT INTO orders (text) VALUES ('stale')"));
        });

        (await Database.ReadAsync()).ShouldNotContain("stale");
    }
}

public abstract class MySqlFamilyWriteTests<TDatabase>(TDatabase database) : ServerWriteTests<TDatabase>(database)
    where TDatabase : Database
{
    protected override string LoseConnection => "KILL CONNECTION_ID()";

    /// <summary>The server rolls back the transaction that has changed fewer rows, and its session continues without one.</summary>
    [SkippableFact]
    public async Task ExecuteFenced_fails_if_the_work_hides_a_deadlock()
    {
        await using Leader leader = await Leader.StartAsync(Database);
        await using Shop other = Database.Open();
        await other.AddOrderAsync("second");
        int[] ids = await other.Orders.OrderBy(order => order.Id).Select(order => order.Id).ToArrayAsync();
        await using var heavier = await other.Database.BeginTransactionAsync();
        for (int row = 0; row < 20; row++) await other.AddOrderAsync("weight");
        await ChangeAsync(other, ids[1]);

        Exception? failure = await Record.ExceptionAsync(() => leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(async token =>
        {
            await ChangeAsync(shop, ids[0]);
            await Record.ExceptionAsync(() => Task.WhenAll(Task.Run(() => ChangeAsync(other, ids[0]), token), ChangeAsync(shop, ids[1])));
            await Record.ExceptionAsync(() => shop.Database.ExecuteSqlRawAsync("INSERT INTO orders (text) VALUES ('alone')", token));
        })));

        await heavier.RollbackAsync();
        (await Database.ReadAsync()).ShouldBe(["seed", "second"]);
        failure.ShouldBeOfType<FenceException>().Problem.ShouldBe(FenceProblem.TransactionAborted);

        static Task ChangeAsync(Shop shop, int id) => shop.Database.ExecuteSqlAsync($"UPDATE orders SET text = 'changed' WHERE id = {id}");
    }
}

public sealed class MariaWriteTests(MariaDatabase database) : MySqlFamilyWriteTests<MariaDatabase>(database);

[Trait("Category", "All")]
public sealed class MySqlWriteTests(MySqlDatabase database) : MySqlFamilyWriteTests<MySqlDatabase>(database);

[Trait("Category", "All")]
public sealed class PgBouncerWriteTests(PgBouncerDatabase database) : ServerWriteTests<PgBouncerDatabase>(database);

public sealed partial class PostgresWriteTests(PostgresDatabase database) : ServerWriteTests<PostgresDatabase>(database)
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_write_inside_a_query_is_fenced(bool retry)
    {
        await Database.ResetAsync();
        await using Shop shop = Database.Open();
        await shop.Database.ExecuteSqlRawAsync("""
            CREATE OR REPLACE FUNCTION add_order() RETURNS int LANGUAGE sql AS $$ INSERT INTO orders (text) VALUES ('new') RETURNING id $$;
            CREATE OR REPLACE FUNCTION unmapped() RETURNS int LANGUAGE sql AS $$ SELECT add_order() $$;
            CREATE OR REPLACE VIEW adding AS SELECT unmapped() AS "Value"
            """);

        await CheckAsync(WaysToWrite.OnPostgres, retry);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_error_among_the_rows_of_a_query_is_reported_and_ends_its_transaction(bool retry)
    {
        await using Leader leader = await Leader.StartAsync(Database, retry);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            IQueryable<int> query = shop.Database.SqlQueryRaw<int>("SELECT 1 / (3 - n) FROM generate_series(1, 3) AS n");
            (await Should.ThrowAsync<DbException>(() => query.ToListAsync())).SqlState.ShouldBe("22012");
            await shop.AddOrderAsync("new");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "new"]);
    }

    [SkippableFact]
    public async Task ExecuteFenced_repeats_the_work_after_a_lost_connection_and_writes_once()
    {
        await using Leader leader = await Leader.StartAsync(Database, retry: true);
        int attempts = 0;

        await leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(async token =>
        {
            (await shop.Orders.SingleAsync(token)).Text = "changed";
            await shop.SaveChangesAsync(token);
            shop.Add(new Order { Text = "new" });
            if (++attempts == 1) await shop.Database.ExecuteSqlRawAsync(EndOwnSession, token);
            await shop.SaveChangesAsync(token);
        }));

        (await Database.ReadAsync()).ShouldBe(["changed", "new"]);
    }

    /// <summary>A query returns the instance that the context already tracks, and does not refresh its values.</summary>
    [SkippableTheory]
    [InlineData("set", true, "changed")]
    [InlineData("append", true, "seed+")]
    [InlineData("append", false, "seed+")]
    [InlineData("remove", true, null)]
    public async Task ExecuteFenced_repeats_its_change_of_an_entity_that_an_earlier_call_has_loaded(
        string change, bool savesFirst, string? expected)
    {
        await using Leader leader = await Leader.StartAsync(Database, retry: true);
        int attempts = 0;

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.ExecuteFencedAsync(token => shop.Orders.SingleAsync(token));
            await shop.Database.ExecuteFencedAsync(async token =>
            {
                Order order = await shop.Orders.SingleAsync(token);
                if (change == "remove") shop.Remove(order);
                else order.Text = change == "set" ? "changed" : order.Text + "+";
                if (savesFirst) await shop.SaveChangesAsync(token);
                if (++attempts == 1) await shop.Database.ExecuteSqlRawAsync(EndOwnSession, token);
                await shop.SaveChangesAsync(token);
            });
        });

        (await Database.ReadAsync()).ShouldBe(expected is null ? [] : [expected]);
    }

    [SkippableFact]
    public async Task The_retry_of_a_transaction_that_the_next_leader_has_ended_is_refused()
    {
        await using Leader leader = await Leader.StartAsync(Database, retry: true);

        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(async _ =>
        {
            await leader.SupersedeAsync();
            await shop.AddOrderAsync("stale");
        })));

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableTheory]
    [InlineData("COMMIT")]
    [InlineData("commit and chain")]
    public async Task Nothing_is_written_in_a_transaction_that_raw_SQL_has_committed(string commit)
    {
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await shop.Database.ExecuteSqlRawAsync(commit);
            await leader.SupersedeAsync();
            foreach (Func<Shop, Task> write in WaysToWrite.Everywhere.Values) await Record.ExceptionAsync(() => write(shop));
            await Record.ExceptionAsync(() => transaction.CommitAsync());
        });

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    /// <summary>No interceptor sees these errors, and PostgreSQL answers the commit of an aborted transaction without one.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ExecuteFenced_fails_if_the_work_hides_an_error_among_rows_or_of_its_own_command(bool isOwnCommand)
    {
        const string Failing = "SELECT 1 / (3 - n) FROM generate_series(1, 3) AS n";
        await using Leader leader = await Leader.StartAsync(Database);

        await leader.InWorkAsync(async shop =>
        {
            DbException aborted = await Should.ThrowAsync<DbException>(() => shop.Database.ExecuteFencedAsync(async token =>
            {
                await shop.AddOrderAsync("before");
                await using DbCommand command = shop.Database.GetDbConnection().CreateCommand();
                command.CommandText = Failing;
                await Record.ExceptionAsync(
                    () => isOwnCommand ? command.ExecuteNonQueryAsync(token) : shop.Database.SqlQueryRaw<int>(Failing).ToListAsync(token));
            }));
            aborted.SqlState.ShouldBe("25P02");
            await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("after"));
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "after"]);
    }

    [SkippableTheory]
    [InlineData(EndOwnSession, true)]
    [InlineData("DELETE FROM missing", false)]
    public async Task ExecuteFenced_fails_as_a_whole_if_the_work_hides_the_end_of_its_transaction(string statement, bool writesAgain)
    {
        await using Leader leader = await Leader.StartAsync(Database);

        (await Record.ExceptionAsync(() => leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(async token =>
        {
            await shop.AddOrderAsync("before");
            await Record.ExceptionAsync(() => shop.Database.ExecuteSqlRawAsync(statement, token));
            if (writesAgain) await Record.ExceptionAsync(() => shop.AddOrderAsync("after"));
            if (writesAgain) await Record.ExceptionAsync(() => shop.Orders.ExecuteDeleteAsync(token));
        })))).ShouldNotBeNull();

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }
}
