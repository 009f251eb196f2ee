using System.Data;
using System.Data.Common;
using System.Text.Json;
using System.Transactions;
using Dapper;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

public sealed partial class PostgresAtomicJobTests(PostgresDatabase database) : AtomicJobTests(database), IClassFixture<PostgresDatabase>
{
    [SkippableFact]
    public async Task A_pooled_context_with_retries_still_buffers_the_queries_of_requests()
    {
        await using AtomicHost host = new(Database)
        {
            Register = services => services.AddDbContextPool<Shop>(options => Database.Configure(options, retry: true)),
        };
        await host.RunAsync(job => job.PublishAsync(handler => handler.Shop.AddOrderAsync("handler")));
        await using AsyncServiceScope one = host.Services.CreateAsyncScope(), other = host.Services.CreateAsyncScope();

        foreach (Shop shop in new[] { one, other }.Select(scope => scope.ServiceProvider.GetRequiredService<Shop>()))
        {
            await foreach (Order _ in shop.Orders.AsAsyncEnumerable()) (await shop.Orders.CountAsync()).ShouldBe(2);
        }
    }

    [SkippableFact]
    public Task Another_isolation_level_is_refused() => AssertLevelIsRefusedAsync();

    [SkippableFact]
    public async Task A_caught_error_that_has_aborted_the_transaction_fails_the_attempt()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "aborted its transaction", job => job.Shop.Database.ExecuteSqlRawAsync("SELECT 1 / 0"));

        host.Tester.WouldRetry.ShouldBeTrue();
    }

    /// <summary>A deferred trigger runs in the commit, and so sees its settings.</summary>
    [SkippableFact]
    public async Task A_tick_commits_durably_although_synchronous_commit_is_off()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(job => job.Connection.ExecuteAsync("""
            SET LOCAL synchronous_commit = off;
            CREATE TEMPORARY TABLE probe (id int);
            CREATE FUNCTION pg_temp.note() RETURNS trigger LANGUAGE plpgsql AS
                $$ BEGIN INSERT INTO orders (text) VALUES (current_setting('synchronous_commit')); RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER note AFTER INSERT ON probe INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION pg_temp.note();
            INSERT INTO probe VALUES (1)
            """));

        (await Database.ReadAsync()).ShouldBe(["seed", "on"]);
    }

    [SkippableTheory]
    [InlineData("SET")]
    [InlineData("SET LOCAL")]
    public async Task A_tick_that_changes_its_search_path_has_one_effect(string command)
    {
        await using AtomicHost host = new(Database);
        string text = $"{command} search_path = acme; INSERT INTO public.orders (text) VALUES ('tick')";
        await host.StartAsync(job => job.Shop.Database.ExecuteSqlRawAsync(text));
        Tick tick = new(host.Name, DateTimeOffset.UtcNow.AddMinutes(-1));

        await host.Tester.RunJobAsync(tick);
        await host.Tester.RunJobAsync(new Tick(tick.Job, tick.Time, attempt: 2));

        (await Database.ReadAsync()).ShouldBe(["seed", "tick"]);
    }

    [SkippableFact]
    public async Task A_session_that_the_server_has_ended_is_not_blamed_on_the_job()
    {
        await using AtomicHost host = new(Database);

        Exception failure = await Should.ThrowAsync<Exception>(host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("before");
            await Record.ExceptionAsync(() => job.Shop.Database.ExecuteSqlRawAsync("SELECT pg_terminate_backend(pg_backend_pid())"));
            await Record.ExceptionAsync(() => job.Shop.Database.GetDbConnection().ExecuteAsync(Insert, new { text = "after" }));
        }));

        failure.Message.ShouldNotContain("register it with AddJob");
        host.Tester.WouldRetry.ShouldBeTrue();
        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task An_outbox_with_a_transaction_goes_on_after_a_handlers_write_has_failed()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            await job.Connection.OpenAsync();
            await using DbTransaction batch = await job.Connection.BeginTransactionAsync();
            foreach (string value in new[] { "'first'", "1 / 0", "'third'" })
            {
                Exception? error = await Record.ExceptionAsync(() =>
                    job.PublishAsync(handler => handler.Connection.ExecuteAsync($"INSERT INTO orders (text) VALUES ({value})")));
                if (error is DbException) await job.Connection.ExecuteAsync("INSERT INTO orders (text) VALUES ('error')");
            }

            await batch.CommitAsync();
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "first", "error", "third"]);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dapper_passes_a_list_as_an_array(bool isAtomic)
    {
        await using AtomicHost host = new(Database) { IsAtomic = isAtomic };

        await host.RunAsync(job => job.Connection.ExecuteAsync(
            "DELETE FROM orders WHERE text = ANY(@texts)", new { texts = new List<string> { "seed", "other" } }));

        (await Database.ReadAsync()).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_plain_job_can_vacuum_and_use_a_TransactionScope()
    {
        await using AtomicHost host = new(Database) { IsAtomic = false };

        await host.RunAsync(async job =>
        {
            await job.Connection.ExecuteAsync("VACUUM orders");
            foreach (string text in (string[])["completed", "not completed"])
            {
                using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
                await job.Connection.ExecuteAsync(Insert, new { text });
                if (text == "completed") scope.Complete();
            }
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "completed"]);
    }

    [SkippableFact]
    public async Task An_enlisted_connection_runs_commands_after_its_TransactionScope_is_complete()
    {
        await using AtomicHost host = new(Database) { IsAtomic = false };

        await host.RunAsync(async job =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await job.Connection.OpenAsync();
            await job.Connection.ExecuteAsync(Insert, new { text = "before" });
            scope.Complete();
            job.Connection.Execute(Insert, new { text = "after" });
            (await job.Connection.ExecuteScalarAsync<int>("SELECT count(*) FROM orders")).ShouldBe(3);
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "before", "after"]);
    }

    [SkippableTheory]
    [InlineData("Dapper")]
    [InlineData("positional")]
    [InlineData("context")]
    public async Task A_plain_job_can_call_a_procedure_in_a_TransactionScope(string way)
    {
        await using AtomicHost host = new(Database)
        {
            IsAtomic = false,
            Register = services => services.AddDbContext<Shop>(options => Database.Configure(options)),
        };
        await host.StartAsync(async job =>
        {
            foreach (string what in (string[])["completed", "not completed"])
            {
                using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
                (await CallAsync(job, what)).ShouldBe($"{what}!");
                if (what == "completed") scope.Complete();
            }
        });
        await using Shop shop = Database.Open();
        await shop.Database.ExecuteSqlRawAsync("""
            CREATE OR REPLACE PROCEDURE add_text(INOUT what text) LANGUAGE sql AS
                $$ INSERT INTO orders (text) VALUES (what) RETURNING text || '!' $$
            """);

        await host.Tester.RunJobAsync(host.Name);

        (await Database.ReadAsync()).ShouldBe(["seed", "completed"]);

        async Task<object?> CallAsync(AtomicHost.Code job, string what)
        {
            if (way == "context") return (await job.Shop.Database.SqlQuery<string>($"CALL add_text({what})").ToListAsync()).Single();
            if (way == "Dapper")
            {
                DynamicParameters parameters = new();
                parameters.Add("what", what, direction: ParameterDirection.InputOutput);
                await job.Connection.ExecuteAsync("add_text", parameters, commandType: CommandType.StoredProcedure);
                return parameters.Get<string>("what");
            }

            await using DbCommand command = job.Services.GetRequiredService<DbConnection>().CreateCommand();
            await using DbConnection connection = command.Connection!;
            await connection.OpenAsync();
            command.CommandText = "SELECT $1";
            command.Parameters.Add(new NpgsqlParameter { Value = what });
            command.ExecuteScalar().ShouldBe(what);
            command.CommandText = "CALL add_text($1)";
            await using DbDataReader rows = await command.ExecuteReaderAsync();
            return await rows.ReadAsync() ? rows[0] : null;
        }
    }

    /// <summary>The connection is not enlisted, which is a stand-in for a timeout between the check and the write.</summary>
    [SkippableFact]
    public async Task A_positional_write_does_not_commit_by_itself_after_its_TransactionScope_has_ended()
    {
        await using AtomicHost host = new(Database) { IsAtomic = false };

        await host.RunAsync(async job =>
        {
            await job.Connection.OpenAsync();
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await using DbCommand command = job.Connection.CreateCommand();
            command.CommandText = "INSERT INTO orders (text) VALUES ($1)";
            command.Parameters.Add(new NpgsqlParameter { Value = "alone" });
            (await Should.ThrowAsync<DbException>(command.ExecuteNonQueryAsync())).SqlState.ShouldBe("25P01");
        });

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_failed_save_without_a_transaction_leaves_the_job_its_own()
    {
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            job.Shop.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
            await Should.ThrowAsync<DbUpdateException>(() => job.Shop.AddOrderAsync("no \0 in a text"));
            job.Shop.ChangeTracker.Clear();
            await job.Shop.AddOrderAsync("next");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "next"]);
    }

    [SkippableFact]
    public async Task A_read_on_another_connection_is_refused_after_a_procedure()
    {
        await using AtomicHost host = new(Database);

        InvalidOperationException refusal = await Should.ThrowAsync<InvalidOperationException>(() => host.RunAsync(async job =>
        {
            await job.Shop.Database.ExecuteSqlRawAsync("CREATE PROCEDURE clean() AS 'DELETE FROM orders' LANGUAGE sql");
            await job.Shop.Database.ExecuteSqlRawAsync("CALL clean()");
            await Database.ReadAsync();
        }));

        refusal.Message.ShouldContain("misses its writes to orders");
    }

    /// <summary>The last row fails, so a job that gets the others has not waited for the whole result.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_query_streams_until_another_command_needs_the_connection(bool writes)
    {
        int count = 0;
        await using AtomicHost host = new(Database);

        DbException failure = await Should.ThrowAsync<DbException>(host.RunAsync(job => job.PublishAsync(async handler =>
        {
            await foreach (int _ in handler.Shop.Database.SqlQuery<int>($"SELECT 1 / (1000 - n) FROM generate_series(1, 1000) n")
                .AsAsyncEnumerable())
            {
                count++;
                if (writes) await Record.ExceptionAsync(() => job.Connection.ExecuteAsync(Insert, new { text = "caught" }));
            }
        })));

        (count, failure.SqlState).ShouldBe((999, "22012"));
        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task Rows_that_wait_for_a_write_keep_the_types_of_their_query()
    {
        List<Typed> rows = [];
        await using AtomicHost host = new(Database);

        await host.RunAsync(async job =>
        {
            await foreach (Typed row in job.Shop.Database.SqlQuery<Typed>($"""
                SELECT * FROM (VALUES (NULL, NULL, NULL, NULL, NULL), ('[7]'::jsonb, 0, 1, '2030-01-01Z'::timestamptz, ARRAY[1, 2]))
                    AS rows (json, unused, day, time, numbers)
                """).AsAsyncEnumerable())
            {
                rows.Add(row);
                await job.Shop.AddOrderAsync("write");
            }
        });

        rows[0].ShouldBe(new Typed());
        rows[1].Numbers.ShouldBe([1, 2]);
        rows[1].Time.ShouldBe(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
        rows[1].Day.ShouldBe(DayOfWeek.Monday);
        rows[1].Json!.RootElement[0].GetInt32().ShouldBe(7);
    }

    [SkippableFact]
    public async Task A_context_cannot_use_a_TransactionScope()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "TransactionScope", async job =>
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await job.PublishAsync(handler => handler.Shop.AddOrderAsync("scope"));
        });
    }

    [SkippableFact]
    public async Task A_refusal_after_a_lost_connection_does_not_end_the_attempts()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "cannot run COMMIT", async job =>
        {
            await Record.ExceptionAsync(() => job.Connection.ExecuteAsync("SELECT pg_terminate_backend(pg_backend_pid())"));
            await job.Connection.ExecuteAsync("COMMIT");
        });

        host.Tester.WouldRetry.ShouldBeTrue();
    }

    /// <summary>Closing is a stand-in for the keepalive of an earlier Npgsql, which shows no error to the job.</summary>
    [SkippableFact]
    public async Task Dapper_does_not_reopen_a_connection_that_the_driver_has_closed()
    {
        await using AtomicHost host = new(Database);

        await Should.ThrowAsync<Exception>(host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("before");
            await AtomicTransaction.Of(RunContext.Current!.Effect)!.Connection.CloseAsync();
            await job.Shop.Database.GetDbConnection().ExecuteAsync(Insert, new { text = "after" });
        }));

        host.Tester.WouldRetry.ShouldBeTrue();
        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    private sealed record Typed
    {
        public List<int>? Numbers { get; init; }

        public DateTimeOffset? Time { get; init; }

        public DayOfWeek? Day { get; init; }

        public JsonDocument? Json { get; init; }
    }
}
