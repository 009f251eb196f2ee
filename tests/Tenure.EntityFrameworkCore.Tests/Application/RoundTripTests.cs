using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;
using Npgsql;
using NpgsqlTypes;
using StackExchange.Profiling.Data;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What a run sends to PostgreSQL, as the driver's log shows it.</summary>
public sealed class RoundTripTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>, IDisposable
{
    private const string Insert = "INSERT INTO orders (text) VALUES (@text)";
    private const string Serializable = "-c default_transaction_isolation=serializable";

    private readonly LineLog _log = new(LogLevel.Information);
    private NpgsqlDataSource? _source;

    private string[] Requests => [.. _log.Texts.Where(line => line.Contains("execution completed", StringComparison.Ordinal))];

    public void Dispose()
    {
        _source?.Dispose();
        _log.Dispose();
    }

    [SkippableFact]
    public async Task An_atomic_job_with_one_save_adds_four_requests_to_its_raise()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: true);
        await host.RunAsync(job => job.Shop.AddOrderAsync("tick"));

        await host.Tester.RunJobAsync(new Tick(host.Name, DateTimeOffset.UtcNow.AddSeconds(10)));

        // The fence, the read and the write of the position, the save, and the commit.
        int raise = Array.FindLastIndex(Requests, request => request.Contains("WITH provisioned", StringComparison.Ordinal));
        Requests[(raise + 1)..].Length.ShouldBe(5, string.Join('\n', Requests[(raise + 1)..]));
        (await database.ReadAsync()).ShouldBe(["seed", "tick", "tick"]);
    }

    [SkippableTheory]
    [InlineData("SELECT 1")]
    [InlineData("DO $$ BEGIN END $$")]
    public async Task An_atomic_job_commits_after_a_read_only_transaction(string last)
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: true);

        await host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("tick");
            await job.Connection.OpenAsync();
            await using DbTransaction report = await job.Connection.BeginTransactionAsync();
            await job.Connection.ExecuteAsync("SET TRANSACTION READ ONLY");
            await job.Connection.ExecuteAsync(last);
            await report.CommitAsync();
        });

        (await database.ReadAsync()).ShouldBe(["seed", "tick"]);
    }

    [SkippableFact]
    public async Task An_atomic_job_has_savepoints_on_a_connection_of_MiniProfiler()
    {
        await using AtomicHost host = new(database)
        {
            Configure = tenure => tenure.Configure(options => options.Fence.Dialect = SqlDialect.PostgreSql),
            Register = services => services.AddDbContext<Shop>(options =>
                TestContext.AllowMany(options).UseNpgsql(new Profiled(database.Connect()), contextOwnsConnection: true)),
        };

        await host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("kept");
            await using IDbContextTransaction transaction = await job.Shop.Database.BeginTransactionAsync();
            await job.Shop.AddOrderAsync("undone");
        });

        (await database.ReadAsync()).ShouldBe(["seed", "kept"]);
    }

    [SkippableFact]
    public async Task A_multiplexed_write_has_a_transaction_and_so_a_session_of_its_own()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false, PostgresServer.Multiplexed);

        await host.RunAsync(job => job.Connection.ExecuteAsync(Insert, new { text = "one" }));

        Requests.Where(request => request.Contains("INSERT INTO orders", StringComparison.Ordinal))
            .ShouldHaveSingleItem().ShouldNotContain("tenure_fence");
        (await database.ReadAsync()).ShouldBe(["seed", "one"]);
    }

    [SkippableFact]
    public async Task A_plain_write_and_its_check_are_one_request()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);

        await host.RunAsync(async job =>
        {
            await job.Connection.OpenAsync();
            int before = Requests.Length;

            // The fence's other statements have parameters of these names.
            const string Text = "INSERT INTO orders (text) SELECT concat(@token, @scope, n) FROM generate_series(1, @number) AS n;";
            (await job.Connection.ExecuteAsync(Text, new { token = "a", scope = "b", number = 2 })).ShouldBe(2);
            (await job.Connection.ExecuteAsync(Insert, new[] { new { text = "one" }, new { text = "two" } })).ShouldBe(2);
            Requests.Length.ShouldBe(before + 3);
        });

        (await database.ReadAsync()).ShouldBe(["seed", "ab1", "ab2", "one", "two"]);
    }

    /// <remarks>Npgsql finds five or more parameters through an index. A name that it misses is an operator and a column.</remarks>
    [SkippableFact]
    public async Task A_command_keeps_its_parameters_for_each_execution()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);

        await host.RunAsync(async job =>
        {
            await job.Connection.OpenAsync();
            for (int count = 1; count <= 7; count++)
            {
                await using DbCommand command = job.Connection.CreateCommand();
                command.CommandText = "INSERT INTO orders (text) SELECT concat(@number) FROM (SELECT -1 AS number) AS other";
                command.AddParameter("number", 0);
                while (command.Parameters.Count < count) command.AddParameter($"unused{command.Parameters.Count}", 0);
                foreach (int number in (int[])[7, 8, 9])
                {
                    command.Parameters[0].Value = number;
                    await command.ExecuteNonQueryAsync();
                }
            }
        });

        string.Concat((await database.ReadAsync()).Skip(1)).ShouldBe(string.Concat(Enumerable.Repeat("789", 7)));
    }

    [SkippableFact]
    public async Task A_write_that_cannot_be_serialized_fails_as_without_Tenure()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false, text => $"{text};Options={Serializable}");
        await using DbConnection other = database.Connect();

        await host.RunAsync(async job =>
        {
            await OutsideAsync(async () =>
            {
                await other.OpenAsync();
                await other.ExecuteAsync("BEGIN; UPDATE orders SET text = 'other'");
            });
            Task write = job.Connection.ExecuteAsync("UPDATE orders SET text = 'job'");
            await OutsideAsync(async () =>
            {
                const string Blocks = "SELECT count(*) > 0 FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))";
                await Eventually.IsTrueAsync("the write waits", _ => other.ExecuteScalarAsync<bool>(Blocks));
                await other.ExecuteAsync("COMMIT");
            });
            (await Should.ThrowAsync<DbException>(write)).SqlState.ShouldBe("40001");
        });

        (await database.ReadAsync()).ShouldBe(["other"]);
    }

    [SkippableFact]
    public async Task A_write_is_refused_if_the_fence_has_moved_on_since_the_raise()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);

        await Should.ThrowAsync<FenceRefusedException>(host.RunAsync(async job =>
        {
            await job.Connection.ExecuteAsync(Insert, new { text = "in time" });
            await SetFenceAsync(host, "number = number + 1, token = scope || '#' || number + 1 || '@next'");
            await job.Connection.ExecuteAsync(Insert, new { text = "late" });
        }));

        (await database.ReadAsync()).ShouldBe(["seed", "in time"]);
    }

    [SkippableFact]
    public async Task A_write_lands_once_if_a_restore_has_taken_the_fence_back()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);

        await host.RunAsync(async job =>
        {
            await SetFenceAsync(host, "number = 0, token = NULL");
            (await job.Connection.ExecuteAsync(Insert, new { text = "once" })).ShouldBe(1);
        });

        (await database.ReadAsync()).ShouldBe(["seed", "once"]);
    }

    [SkippableTheory]
    [InlineData("convert_from(@content, 'UTF8')")]
    [InlineData("CAST(@content AS text)")]
    public async Task A_value_that_can_be_read_only_once_is_sent_only_once(string value)
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);
        Queue<int> numbers = new([1, 2]);

        await host.RunAsync(async job =>
        {
            await SetFenceAsync(host, "number = 0, token = NULL");
            await job.Connection.OpenAsync();
            await using DbCommand command = job.Connection.CreateCommand();
            command.CommandText = $"INSERT INTO orders (text) VALUES ({value})";
            command.Parameters.Add(value.StartsWith("CAST", StringComparison.Ordinal)
                ? new NpgsqlParameter("content", NpgsqlDbType.Json) { Value = new { n = Drain() } }
                : new NpgsqlParameter("content", new MemoryStream([.. """{"n":[1,2]}"""u8])));
            await command.ExecuteNonQueryAsync();
        });

        (await database.ReadAsync()).ShouldBe(["seed", """{"n":[1,2]}"""]);

        IEnumerable<int> Drain()
        {
            while (numbers.TryDequeue(out int number)) yield return number;
        }
    }

    [SkippableFact]
    public async Task A_synchronous_write_of_an_atomic_job_needs_neither_a_second_thread_nor_the_callers_context()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: true);
        int thread = 0;
        CountingContext context = new();

        await host.RunAsync(job =>
        {
            thread = Environment.CurrentManagedThreadId;
            SynchronizationContext.SetSynchronizationContext(context);
            job.Connection.Open();
            using DbCommand command = job.Connection.CreateCommand();
            command.CommandText = "INSERT INTO orders (text) VALUES (@thread ->> 'Id')";
            command.Parameters.Add(new NpgsqlParameter("thread", NpgsqlDbType.Json) { Value = new SerializingThread() });
            command.ExecuteNonQuery();

            // The rollback has to wait for the server.
            job.Connection.BeginTransaction().Rollback();
            SynchronizationContext.Current.ShouldBe(context);
            SynchronizationContext.SetSynchronizationContext(null);
            return Task.CompletedTask;
        });

        context.Posts.ShouldBe(0);
        (await database.ReadAsync()).ShouldBe(["seed", $"{thread}"]);
    }

    [SkippableTheory]
    [InlineData("INSERT INTO orders (text) VALUES (NULL)", "23502")]
    [InlineData("INSERT INTO nowhere VALUES (1)", "42P01")]
    public async Task A_write_keeps_its_own_error(string text, string state)
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);

        (await Should.ThrowAsync<DbException>(host.RunAsync(job => job.Connection.ExecuteAsync(text)))).SqlState.ShouldBe(state);
    }

    [SkippableFact]
    public async Task An_output_parameter_gets_the_value_of_its_write()
    {
        await using AtomicHost host = await CreateHostAsync(isAtomic: false);
        DynamicParameters parameters = new();
        parameters.Add("result", dbType: DbType.String, direction: ParameterDirection.Output);

        await host.RunAsync(job => job.Connection.ExecuteAsync("INSERT INTO orders (text) VALUES ('out') RETURNING text", parameters));

        parameters.Get<string>("result").ShouldBe("out");
    }

    private static async Task OutsideAsync(Func<Task> action)
    {
        using (Leadership.Suppress()) await action();
    }

    private async Task<AtomicHost> CreateHostAsync(bool isAtomic, Func<string, string>? configure = null)
    {
        await database.ResetAsync();
        await using Shop shop = database.Open();
        string text = shop.Database.GetConnectionString()!;
        _source = new NpgsqlDataSourceBuilder(configure?.Invoke(text) ?? text).EnableDynamicJson().UseLoggerFactory(_log).Build();
        return new(database)
        {
            IsAtomic = isAtomic,
            Register = services => services.AddDbContext<Shop>(options => TestContext.AllowMany(options).UseNpgsql(_source)),
        };
    }

    private async Task SetFenceAsync(AtomicHost host, string values)
    {
        using IDisposable outside = Leadership.Suppress();
        await using DbConnection other = database.Connect();
        (await other.ExecuteAsync($"UPDATE tenure_fence SET {values} WHERE scope = @Name", new { host.Name })).ShouldBe(1);
    }

    private sealed class SerializingThread
    {
#pragma warning disable CA1822 // The serializer reads only an instance's properties.
        public int Id => Environment.CurrentManagedThreadId;
#pragma warning restore CA1822
    }

    private sealed class CountingContext : SynchronizationContext
    {
        public int Posts { get; private set; }

        public override void Post(SendOrPostCallback d, object? state)
        {
            Posts++;
            base.Post(d, state);
        }
    }

    /// <summary>Tenure refuses a connection that it cannot copy.</summary>
    private sealed class Profiled(DbConnection driver) : ProfiledDbConnection(driver, profiler: null), ICloneable
    {
        public object Clone() => new Profiled((DbConnection)((ICloneable)WrappedConnection).Clone());
    }
}
