using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using System.Diagnostics;
using System.Transactions;
using Dapper;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What a run may do on a connection that Tenure has never seen.</summary>
public abstract class DriverCheckTests(Database database)
{
    protected const string Insert = "INSERT INTO orders (text) VALUES ('outside')";
    protected const string MayHaveLanded = "may have landed, and running it again repeats that write";

    protected Database Database => database;

    /// <summary>Creates two functions that write, and one that reads. None is declared read-only.</summary>
    protected abstract string[] Functions { get; }

    [SkippableFact]
    public async Task An_atomic_job_may_read()
    {
        await using AtomicHost host = new(database);

        await host.RunAsync(async job =>
        {
            await using DbConnection own = await OpenAsync();
            await using DbTransaction transaction = await own.BeginTransactionAsync();
            int count = await own.ExecuteScalarAsync<int>("SELECT count_orders() -- DELETE", transaction: transaction);
            await transaction.CommitAsync();
            await job.Shop.AddOrderAsync($"saw {count}");
        });

        (await database.ReadAsync()).ShouldBe(["seed", "saw 1"]);
    }

    [SkippableFact]
    public async Task A_read_of_a_table_that_the_job_has_written_fails_it()
    {
        await using AtomicHost host = new(database);

        Exception refusal = await Should.ThrowAsync<InvalidOperationException>(() => host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("invoice");
            await using DbConnection own = database.Connect();
            await job.Shop.AddOrderAsync($"total {await own.ExecuteScalarAsync<int>("SELECT count(*) FROM orders")}");
        }));

        refusal.Message.ShouldContain("\"SELECT count(*) FROM orders\" on a connection that is not in its transaction, and so misses");
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_write_through_a_function_ends_the_attempts_and_is_named(bool throws)
    {
        Exception refusal = await RefuseAsync(async own =>
        {
            await own.ExecuteScalarAsync("SELECT place_order()");
            if (throws) throw new TimeoutException();
        });

        refusal.Message.ShouldContain(MayHaveLanded);
        Jobs.RunFailedException.Describe(refusal).ShouldEndWith("running it again repeats that write");
        (await database.ReadAsync()).ShouldBe(["seed", "outside"]);
    }

    [SkippableFact]
    public async Task A_write_in_a_transaction_does_not_land_even_if_its_error_is_caught()
    {
        await RefuseAsync(own => Record.ExceptionAsync(async () =>
        {
            await using DbTransaction transaction = await own.BeginTransactionAsync();
            await own.ExecuteAsync(Insert, transaction: transaction);
            await transaction.CommitAsync();
        }));

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task No_command_starts_after_the_lease_but_the_connection_rolls_back_and_serves_a_log()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await using DbConnection own = await OpenAsync();
        DbTransaction transaction = await own.BeginTransactionAsync();
        await leader.InWork(() => own.ExecuteAsync(Insert, transaction: transaction));

        await EndLeaseAsync(leader);

        await leader.InWork(async () =>
        {
            await Should.ThrowAsync<FenceRefusedException>(() => own.ExecuteAsync(Insert, transaction: transaction));
            await transaction.RollbackAsync();
            Should.Throw<FenceRefusedException>(() => own.Execute(Insert));
            using (Leadership.Suppress()) await own.ExecuteAsync("INSERT INTO orders (text) VALUES ('log')");
        });
        (await database.ReadAsync()).ShouldBe(["seed", "log"]);
    }

    [SkippableFact]
    public async Task A_TransactionScope_rolls_back_after_the_lease()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWork(async () =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await using DbConnection own = database.Connect();
            await own.ExecuteAsync("UPDATE orders SET text = 'former'");
            await EndLeaseAsync(leader);
        });

        await using DbConnection next = database.Connect();
        await next.ExecuteAsync("UPDATE orders SET text = 'next'");
        (await database.ReadAsync()).ShouldBe(["next"]);
    }

    [SkippableFact]
    public async Task A_read_stays_one_if_the_applications_tracing_removes_its_text()
    {
        await using AtomicHost host = new(database);
        await host.StartAsync(async _ =>
        {
            await using DbConnection own = database.Connect();
            await own.ExecuteAsync("SELECT 43");
        });
        using ActivityListener redaction = new()
        {
            ShouldListenTo = source => source.Name is "Npgsql" or "MySqlConnector",
            ActivityStopped = span => span.Tags.Where(tag => tag.Value == "SELECT 43").ToList().ForEach(tag => span.SetTag(tag.Key, null)),
        };
        ActivitySource.AddActivityListener(redaction);

        await Should.NotThrowAsync(() => host.Tester.RunJobAsync(host.Name));
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_applications_sampler_decides_what_is_recorded(bool records)
    {
        ConcurrentBag<Activity> recorded = [];
        ActivityTraceId trace = ActivityTraceId.CreateRandom();
        using ActivityListener tracing = new()
        {
            ShouldListenTo = source => source.Name is "Npgsql" or "MySqlConnector",
            Sample = (ref options) =>
                records && options.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span =>
            {
                if (span.Recorded && span.TraceId == trace && span.Tags.Any(tag => tag.Value == "SELECT 42")) recorded.Add(span);
            },
        };
        ActivitySource.AddActivityListener(tracing);
        await using AtomicHost host = new(database);

        await host.RunAsync(async _ =>
        {
            using Activity parent = new Activity("job").SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded);
            parent.Start();
            await using DbConnection own = database.Connect();
            await own.ExecuteAsync("SELECT 42");
        });

        recorded.Count.ShouldBe(records ? 1 : 0);
    }

    private protected static async Task EndLeaseAsync(Leader leader)
    {
        await leader.Leadership.ResignAsync();
        await Eventually.IsTrueAsync("the end of the lease", () => leader.Leadership.Remaining == TimeSpan.Zero);
    }

    /// <summary>Runs a job that saves an order, and then uses its own connection. It must fail for good.</summary>
    protected async Task<Exception> RefuseAsync(Func<DbConnection, Task> write)
    {
        await using AtomicHost host = new(database);
        Exception refusal = await Should.ThrowAsync<InvalidOperationException>(() => host.RunAsync(async job =>
        {
            await using DbConnection own = await OpenAsync();
            await job.Shop.AddOrderAsync("job");
            await write(own);
        }));

        refusal.Message.ShouldMatch(@"cannot run .+ on a connection that is not in its transaction: inject DbConnection.*Suppress\(\)");
        host.Tester.WouldRetry.ShouldBeFalse();
        return refusal;
    }

    private async Task<DbConnection> OpenAsync()
    {
        DbConnection own = database.Connect();
        await own.OpenAsync();
        using IDisposable setup = Leadership.Suppress();
        foreach (string function in Functions) await own.ExecuteAsync(function);
        return own;
    }
}

public sealed class PostgresDriverCheckTests(PostgresDatabase database) : DriverCheckTests(database), IClassFixture<PostgresDatabase>
{
    protected override string[] Functions =>
    [
        $"CREATE OR REPLACE FUNCTION add_order() RETURNS void LANGUAGE sql AS $$ {Insert} $$",
        "CREATE OR REPLACE FUNCTION place_order() RETURNS void LANGUAGE sql AS $$ SELECT add_order() $$",
        "CREATE OR REPLACE FUNCTION count_orders() RETURNS bigint RETURN (SELECT count(*) FROM orders WHERE text <> 'delete')",
    ];

    /// <summary>The refused call is the one at which Npgsql gives the insertion the name of the deletion.</summary>
    [SkippableFact]
    public async Task A_refusal_leaves_no_half_prepared_statement_to_a_request()
    {
        const string Add = "INSERT INTO orders (text) VALUES (@text)", Delete = "DELETE FROM orders WHERE text = @text";
        await using Leader leader = await Leader.StartAsync(Database);
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(
            $"{Database.Connect().ConnectionString};Max Auto Prepare=1;Auto Prepare Min Usages=2;Maximum Pool Size=1");
        await EndLeaseAsync(leader);
        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(() => RunAsync("SELECT @text", "the run's first refusal")));
        foreach (string statement in new[] { Delete, Delete, Add }) await RunAsync(statement, "first");

        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(() => RunAsync(Add, "stale")));
        await RunAsync(Add, "seed");

        (await Database.ReadAsync()).ShouldBe(["seed", "first", "seed"]);

        async Task RunAsync(string statement, string text)
        {
            await using DbConnection connection = await source.OpenConnectionAsync();
            await connection.ExecuteAsync(statement, new { text });
        }
    }

    [SkippableFact]
    public async Task A_write_is_refused_before_it_is_sent_and_the_connection_stays_usable()
    {
        Exception refusal = await RefuseAsync(async own =>
        {
            await Should.ThrowAsync<InvalidOperationException>(() => own.ExecuteAsync(Insert));
            (await own.ExecuteScalarAsync<int>("SELECT 1")).ShouldBe(1);
        });

        refusal.Message.ShouldNotContain(MayHaveLanded);
        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_batch_is_found_afterwards() => (await RefuseAsync(async own =>
    {
        await using NpgsqlBatch batch = new((NpgsqlConnection)own) { BatchCommands = { new("SELECT 1"), new(Insert) } };
        await batch.ExecuteNonQueryAsync();
    })).Message.ShouldContain(MayHaveLanded);

    [SkippableFact]
    public async Task An_import_is_found_afterwards() => (await RefuseAsync(async own =>
    {
        await using TextWriter import = await ((NpgsqlConnection)own).BeginTextImportAsync("COPY orders (text) FROM STDIN");
        await import.WriteLineAsync("imported");
    })).Message.ShouldContain(MayHaveLanded);

    [SkippableFact]
    public async Task An_export_is_a_read()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            await using NpgsqlConnection own = (NpgsqlConnection)Database.Connect();
            await own.OpenAsync();
            using TextReader export = await own.BeginTextExportAsync("COPY orders (text) TO STDOUT");
            await job.Shop.AddOrderAsync($"saw {await export.ReadLineAsync()}");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "saw seed"]);
    }

    [SkippableFact]
    public async Task No_import_starts_after_the_lease()
    {
        await using Leader leader = await Leader.StartAsync(Database);
        await EndLeaseAsync(leader);
        await using NpgsqlConnection own = (NpgsqlConnection)Database.Connect();
        await own.OpenAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(() => own.BeginBinaryImportAsync(
            "COPY orders (text) FROM STDIN (FORMAT BINARY)")));

        await own.CloseAsync().WaitAsync(Eventually.Deadline);
        own.State.ShouldBe(ConnectionState.Closed);
        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }
}

public sealed class MariaDriverCheckTests(MariaDatabase database) : DriverCheckTests(database), IClassFixture<MariaDatabase>
{
    protected override string[] Functions =>
    [
        $"CREATE OR REPLACE FUNCTION add_order() RETURNS int BEGIN {Insert}; RETURN 1; END",
        "CREATE OR REPLACE FUNCTION place_order() RETURNS int RETURN add_order()",
        "CREATE OR REPLACE FUNCTION count_orders() RETURNS int RETURN (SELECT count(*) FROM orders)",
    ];

    /// <summary>MySqlConnector does not show that a command is a release.</summary>
    [SkippableFact]
    public async Task A_lock_that_the_run_can_no_longer_release_ends_with_its_connection()
    {
        const string TryLock = "SELECT GET_LOCK('the job', 0)";
        await using Leader leader = await Leader.StartAsync(Database);
        await using DbConnection own = Database.Connect(), next = Database.Connect();
        // A pool of its own, because whoever borrows the session next would release the lock.
        own.ConnectionString += ";Application Name=own";
        await own.OpenAsync();
        (await leader.InWork(() => own.ExecuteScalarAsync<bool>(TryLock))).ShouldBeTrue();
        await EndLeaseAsync(leader);

        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(() => own.ExecuteAsync("DO RELEASE_LOCK('the job')")));
        await own.CloseAsync();

        await Eventually.IsTrueAsync("the lock is free", _ => next.ExecuteScalarAsync<bool>(TryLock));
    }

    [SkippableFact]
    public async Task A_command_can_still_be_cancelled_after_the_lease()
    {
        await using Leader leader = await Leader.StartAsync(Database);
        await using DbConnection own = Database.Connect(), observer = Database.Connect();
        using CancellationTokenSource cancelled = new();
        CommandDefinition sleep = new("SELECT SLEEP(240)", commandTimeout: 0, cancellationToken: cancelled.Token);
        Task running = leader.InWork(() => own.ExecuteAsync(sleep));
        await Eventually.IsTrueAsync("the command runs", _ => observer.ExecuteScalarAsync<bool>(
            "SELECT count(*) FROM information_schema.processlist WHERE info = 'SELECT SLEEP(240)'"));
        await EndLeaseAsync(leader);

        await cancelled.CancelAsync();

        await Eventually.IsTrueAsync("the command has ended", () => running.IsCompleted);
    }

    [SkippableFact]
    public async Task The_first_write_lands_and_is_named_and_no_second_one_starts()
    {
        Exception refusal = await RefuseAsync(async own =>
        {
            for (int customer = 0; customer < 3; customer++) await Record.ExceptionAsync(() => own.ExecuteAsync(Insert));
        });

        refusal.Message.ShouldContain(MayHaveLanded);
        (await Database.ReadAsync()).ShouldBe(["seed", "outside"]);
    }
}
