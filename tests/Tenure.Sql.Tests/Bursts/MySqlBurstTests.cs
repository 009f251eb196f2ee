using System.Data;
using System.Data.Common;
using System.Diagnostics;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using MySqlConnector;
using Tenure.Jobs;

namespace Tenure.Sql.Tests;

/// <summary>Many jobs at one instant on MariaDB and MySQL. Each test has a database of its own, with the fence of <c>shop</c>.</summary>
[Trait("Category", "Liveness")]
public abstract class MySqlBurstContract(DatabaseOnServer database) : IAsyncLifetime
{
    /// <summary>More than there are connections.</summary>
    private const int Locked = 5;

    private readonly SqlFence _fence = new("shop", new() { LockTimeout = 2 * Eventually.Deadline });

    /// <summary>It has more than the 34 characters that MySQL reserves for <c>DATABASE()</c>.</summary>
    private readonly string _database = $"burst_{Guid.NewGuid():n}";

    private readonly List<LeaderElection> _candidates = [];
    private string _connectionString = "";
    private MySqlDataSource _source = null!;

    private IFence Hosted => field ??= _fence.Over(_source);

    public async Task InitializeAsync()
    {
        string admin = (await database.MySqlServerAsync()).AdminConnectionString;
        await using (MySqlConnection server = new($"{admin};Pooling=false")) await server.ExecuteAsync($"CREATE DATABASE {_database}");
        _connectionString = $"{admin};Database={_database}";
        _source = new MySqlDataSource(_connectionString);
        await using MySqlConnection connection = await _source.OpenConnectionAsync();
        await _fence.ProvisionAsync(connection);
    }

    public Task DisposeAsync()
    {
        _candidates.ForEach(candidate => candidate.Dispose());
        return _source.DisposeAsync().AsTask();
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Updates_share_statements_and_do_not_wait_for_the_locked_rows_of_others(bool isOraclesDriver)
    {
        Func<DbConnection> create = isOraclesDriver ? CreateOracles : _source.CreateConnection;
        IVersionedObject[] records = [.. Open(Jobs(40), create).Select(job => job.OpenRecord("notes"))];
        string?[] versions = await Task.WhenAll(records.Select(record => WriteAsync(record, 0, expected: null)));
        await RecordStatementsAsync("tenure_record");
        string[] locked = [.. Jobs(Locked).Select(job => $"SHA2('{job}.record.notes', 256)")];
        await using MySqlConnection locks = await LockAsync([.. locked.Select(id => $"tenure_record WHERE id = {id}")]);

        // Each third write is stale.
        Task<string?>[] writes =
            [.. records.Select((record, index) => WriteAsync(record, index, IsStale(index) ? "stale" : versions[index]))];

        await Task.WhenAll(writes[Locked..]).WaitAsync(Eventually.Deadline);
        (await AskAsync("SELECT count(DISTINCT began) < count(*) FROM statements")).ShouldBe(1);
        writes[..Locked].ShouldAllBe(write => !write.IsCompleted);
        await locks.DisposeAsync();
        string?[] written = await Task.WhenAll(writes).WaitAsync(Eventually.Deadline);
        VersionedContent?[] stored = await Task.WhenAll(records.Select(record => record.ReadAsync(default)));
        written.Select(version => version is null).ShouldBe(records.Select((_, index) => IsStale(index)));
        stored.Select(found => (found!.Version, (int)found.Content.Span[0]))
            .ShouldBe(written.Select((version, index) => version is null ? (versions[index]!, 0) : (version, index)));

        static bool IsStale(int index) => index >= Locked && index % 3 == 0;
    }

    [SkippableFact]
    public async Task Of_the_rivals_in_one_batch_only_one_writes()
    {
        IVersionedObject[] rivals = [.. Open([.. Enumerable.Repeat("job", 6)]).Select(job => job.OpenRecord("notes"))];
        string? version = null;
        for (int round = 0; round < 2; round++)
        {
            string?[] written = await Task.WhenAll(rivals.Select((rival, index) => WriteAsync(rival, index, version)));

            version = written.OfType<string>().ShouldHaveSingleItem();
            ((int)(await rivals[0].ReadAsync(default))!.Content.Span[0]).ShouldBe(Array.IndexOf(written, version));
        }
    }

    /// <summary>A rival that was skipped would wait as for a lock, and could time out.</summary>
    [SkippableFact]
    public async Task Rivals_in_one_batch_are_refused_at_once_and_a_stale_one_hinders_nobody()
    {
        RecordTable table = SqlProviders.Of(SqlDialect.MySql).Records("tenure_record");
        await AskAsync(table.Create);
        await using MySqlConnection connection = await _source.OpenConnectionAsync();
        RecordRows rows = new(table, connection, Eventually.Deadline);

        rows.Write([Row("first", expected: null), Row("second", expected: null)]).ShouldBe(["first", null]);
        rows.Write([Row("late", "stale"), Row("third", "first"), Row("fourth", "first")]).ShouldBe([null, "third", null]);

        static RecordRow Row(string version, string? expected) => new("a", new("a", version, Content: default, expected));
    }

    [SkippableFact]
    public async Task A_write_that_the_server_refuses_fails_no_other()
    {
        IVersionedObject[] records = [.. Open(Jobs(10)).Select(job => job.OpenRecord("notes"))];
        string?[] versions = await Task.WhenAll(records.Select(record => WriteAsync(record, 0, expected: null)));
        await AskAsync("""
            CREATE TRIGGER refuse BEFORE UPDATE ON tenure_record FOR EACH ROW
            IF RIGHT(NEW.content, 1) = x'03' THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'refused'; END IF
            """);

        List<Task<string?>> writes = [.. records.Select((record, index) => WriteAsync(record, index, versions[index]))];

        (await Should.ThrowAsync<LeaderElectionException>(writes[3])).Message.ShouldContain("refused");
        writes.RemoveAt(3);
        (await Task.WhenAll(writes)).ShouldAllBe(version => version != null);
    }

    /// <summary>The trigger stands in for an administrator who kills the query. That can also hit one that follows the write.</summary>
    [SkippableFact]
    public async Task A_batch_that_was_interrupted_is_not_repeated()
    {
        RecordTable table = SqlProviders.Of(SqlDialect.MySql).Records("tenure_record");
        SqlElectionOptions options = new() { AttemptTimeout = Eventually.Deadline };
        SqlRecord[] records = [.. Jobs(10).Select(name => new SqlRecord(name, table, ReservedConnection.Of(_source), options))];
        string?[] versions = await Task.WhenAll(records.Select(record => WriteAsync(record, 0, expected: null)));
        await AskAsync("CREATE TABLE attempts (id varchar(64)) ENGINE = MyISAM");
        await AskAsync("""
            CREATE TRIGGER interrupt BEFORE UPDATE ON tenure_record FOR EACH ROW
            BEGIN INSERT INTO attempts VALUES (OLD.id); SIGNAL SQLSTATE '70100' SET MYSQL_ERRNO = 1317; END
            """);

        await Should.ThrowAsync<DbException>(Task.WhenAll(records.Select((record, index) => WriteAsync(record, index, versions[index]))));

        (await AskAsync("SELECT count(*) - count(DISTINCT id) FROM attempts")).ShouldBe(0);
    }

    /// <summary>The trigger stands in for other writers who are quick enough to get between the statements of a batch.</summary>
    [SkippableFact]
    public async Task A_write_that_is_replaced_at_once_is_not_reported_as_refused()
    {
        RecordTable table = SqlProviders.Of(SqlDialect.MySql).Records("tenure_record");
        await AskAsync($"{table.Create}; INSERT INTO tenure_record VALUES ('a', 'a', 'old', ''), ('b', 'b', 'old', '')");
        await AskAsync("CREATE TRIGGER t BEFORE UPDATE ON tenure_record FOR EACH ROW SET NEW.version = IF(NEW.id = 'a', 'later', 'old')");
        await using MySqlConnection connection = new($"{_connectionString};Use Affected Rows=true;Pooling=false");
        await connection.OpenAsync();
        RecordWrite write = new("", "new", Content: default, "old");

        new RecordRows(table, connection, Eventually.Deadline).Write([new("a", write), new("b", write), new("gone", write)])[..2]
            .ShouldBe([RecordRows.Overtaken, Request.Skipped]);
    }

    [SkippableFact]
    public async Task Raises_share_statements_and_store_the_rows_of_a_single_raise()
    {
        const string Digest = "SELECT sum(crc32(concat_ws('|', scope, format, number, token))) FROM tenure_fence";
        string[] jobs = [.. Jobs(20), "\"tenant\":a/ü #1!"];
        await using MySqlConnection connection = await _source.OpenConnectionAsync();
        foreach (string job in jobs) await _fence.RaiseAsync(connection, Token(job, 3));
        long single = await AskAsync(Digest);
        await AskAsync("DELETE FROM tenure_fence WHERE scope <> 'shop'");
        await RecordStatementsAsync("tenure_fence");

        (await _fence.RaiseTogetherAsync(connection, [.. jobs.Select(job => Token(job, 2))], default)).ShouldBe(jobs, ignoreOrder: true);
        await Task.WhenAll(jobs.Select(job => Hosted.RaiseAsync(Token(job, 3))));

        (await AskAsync(Digest)).ShouldBe(single);
        (await AskAsync("SELECT count(DISTINCT began) FROM statements")).ShouldBeLessThan(jobs.Length);
    }

    [SkippableFact]
    public async Task Each_job_of_a_batch_has_its_own_outcome()
    {
        await Task.WhenAll(RaiseAsync("locked", 1), RaiseAsync("ahead", 9), RaiseAsync("damaged", 1), RaiseAsync("sound", 1));
        await AskAsync("UPDATE tenure_fence SET token = 'nonsense' WHERE scope = 'damaged'");
        await using MySqlConnection locks =
            await LockAsync("tenure_fence WHERE scope = 'locked'", "tenure_fence WHERE scope = 'shop#sound'");
        await using MySqlConnection connection = await _source.OpenConnectionAsync();
        string[] jobs = ["locked", "ahead", "damaged", "sound", "new"];

        (await _fence.RaiseTogetherAsync(connection, [.. jobs.Select(job => Token(job, 2))], default))
            .ShouldBe(["sound", "new"], ignoreOrder: true);
        Dictionary<string, Task> raises = jobs.ToDictionary(job => job, job => RaiseAsync(job, 3));

        await Task.WhenAll(raises["sound"], raises["new"]).WaitAsync(Eventually.Deadline);
        await Should.ThrowAsync<FenceRefusedException>(raises["ahead"]);
        (await Should.ThrowAsync<FenceException>(raises["damaged"])).Problem.ShouldBe(FenceProblem.Damaged);
        raises["locked"].IsCompleted.ShouldBeFalse();
        await locks.DisposeAsync();
        await raises["locked"].WaitAsync(Eventually.Deadline);
    }

    [SkippableFact]
    public async Task A_batch_ends_the_transactions_of_former_leaders_and_the_sessions_that_have_outlived_theirs()
    {
        await using MySqlConnection paused = await _source.OpenConnectionAsync(), marked = await _source.OpenConnectionAsync();
        DbTransaction late = await _fence.BeginTransactionAsync(paused, Token("paused", 1));
        DbTransaction ended = await _fence.BeginTransactionAsync(marked, Token("marked", 1));
        await marked.ExecuteAsync("CREATE TABLE commits_early (id int)", transaction: ended);

        await Task.WhenAll(RaiseAsync("paused", 2), RaiseAsync("marked", 2));

        await Should.ThrowAsync<DbException>(() => late.CommitAsync());
        await Should.ThrowAsync<DbException>(() => marked.ExecuteAsync("SELECT 1", transaction: ended));
    }

    [SkippableTheory]
    [InlineData("DELETE FROM tenure_fence")]
    [InlineData("DROP TABLE tenure_fence")]
    public async Task A_batch_needs_the_fence_of_its_set(string removal)
    {
        await AskAsync(removal);

        (await Should.ThrowAsync<FenceException>(RaiseAsync("job", 1))).Problem.ShouldBe(FenceProblem.NotProvisioned);
    }

    [SkippableFact]
    public async Task A_batch_adds_no_row_that_needs_the_confirmation_of_the_backend()
    {
        SqlFence adding = new("shop", new() { AddsRows = true });
        await RaiseAsync("known", 1);
        await using MySqlConnection connection = await _source.OpenConnectionAsync();

        (await adding.RaiseTogetherAsync(connection, [Token("known", 2), Token("new", 2)], default)).ShouldBe(["known"]);

        (await AskAsync("SELECT count(*) FROM tenure_fence WHERE scope LIKE '%new'")).ShouldBe(0);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_server_that_stalls_gets_no_more_than_the_stated_connections()
    {
        await RaiseAsync("first", 1);
        (int open, int most) = (0, 0);
        LeaderElection[] jobs = Open(Jobs(40), Counted, attemptTimeout: TimeSpan.FromSeconds(1));
        await WriteAsync(jobs[0].OpenRecord("notes"), 0, expected: null);
        await using MySqlConnection stall = await _source.OpenConnectionAsync();
        await stall.ExecuteAsync("LOCK TABLES tenure_record WRITE, tenure_fence WRITE");
        long began = Stopwatch.GetTimestamp();

        // The requests arrive apart, so that they cannot all share the first batch.
        List<Task> reads = [], raises = [];
        using PeriodicTimer arrivals = new(TimeSpan.FromMilliseconds(110));
        foreach (LeaderElection job in jobs[..12])
        {
            reads.Add(job.OpenRecord("notes").ReadAsync(default));
            raises.Add(RaiseAsync(job.Name, 1));
            await arrivals.WaitForNextTickAsync();
        }

        await Should.ThrowAsync<LeaderElectionException>(Task.WhenAll(reads));
        const string Raising = "FROM information_schema.processlist WHERE state LIKE 'Waiting%' AND info LIKE '%tenure_fence%'";
        await Eventually.IsTrueAsync("raises wait", async _ => await AskAsync($"SELECT count(*) {Raising}") >= 2);
        (await AskAsync($"SELECT count(*) {Raising}"))
            .ShouldBeLessThanOrEqualTo(2 + (2 * (int)(Stopwatch.GetElapsedTime(began) / JobRaiser.MaxTurn)));
        most.ShouldBeInRange(2, 4);
        await stall.ExecuteAsync("UNLOCK TABLES");
        await Task.WhenAll(raises).WaitAsync(Eventually.Deadline);
        await Eventually.IsTrueAsync("the pool has all but one back", () => Volatile.Read(ref open) <= 1);

        DbConnection Counted()
        {
            MySqlConnection connection = _source.CreateConnection();
            connection.StateChange += (_, change) =>
            {
                lock (_candidates)
                {
                    if (change.CurrentState == ConnectionState.Open) most = Math.Max(most, ++open);
                    else if (change.OriginalState == ConnectionState.Open) open--;
                }
            };
            return connection;
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Dead_connections_of_the_pool_delay_only_the_jobs_that_drew_them()
    {
        using DeadConnections source = new(_source, count: 3);
        IFence fence = _fence.Over(source);

        Task[] raises = [.. Jobs(12).Select(job => fence.RaiseAsync(Token(job, 1)))];

        await Eventually.IsTrueAsync("the others are raised", () => raises.Count(raise => raise.IsCompletedSuccessfully) == 9);
        source.Revival.SetResult();
        await Task.WhenAll(raises).WaitAsync(Eventually.Deadline);
    }

    [SkippableFact]
    public async Task A_session_that_Oracles_driver_has_left_does_not_keep_waiting_for_a_dump()
    {
        IVersionedObject record = Open(Jobs(1), CreateOracles, attemptTimeout: TimeSpan.FromSeconds(2))[0].OpenRecord("notes");
        await AskAsync(SqlProviders.Of(SqlDialect.MySql).Records("tenure_record").Create);
        await using MySqlConnection dump = await _source.OpenConnectionAsync();
        await dump.ExecuteAsync("LOCK TABLES tenure_record READ");
        const string Waiting = "SELECT count(*) FROM information_schema.processlist WHERE db = DATABASE() AND state LIKE 'Waiting for t%'";

        await Eventually.IsTrueAsync("a write waits, and times out", async _ =>
        {
            Task write = Should.ThrowAsync<LeaderElectionException>(WriteAsync(record, 0, expected: null));
            bool hasWaited = false;
            while (!write.IsCompleted && !hasWaited) hasWaited = await AskAsync(Waiting) > 0;
            await write;
            return hasWaited;
        });

        await Eventually.IsTrueAsync("its session has ended", async _ => await AskAsync(Waiting) == 0);
    }

    /// <summary>The clock is paused, so the hosts look ahead on any machine.</summary>
    [SkippableFact]
    public async Task A_burst_on_two_replicas_has_one_effect_for_each_job_and_shares_its_raises()
    {
        const int Count = 60;
        FakeTimeProvider clock = new(DateTimeOffset.UtcNow.Date.AddDays(-2).AddMinutes(5));
        await AskAsync($"CREATE TABLE effects (job text); {SqlProviders.Of(SqlDialect.MySql).Records("tenure_record").Create}");
        // The first raise of a job is not a part of a batch.
        await Task.WhenAll(Jobs(Count).Select(job => RaiseAsync(job, 1)));
        await RecordStatementsAsync("tenure_fence");
        using IHost first = await StartAsync(), second = await StartAsync();
        await Eventually.IsTrueAsync(
            "the jobs are stored", async _ => await AskAsync("SELECT count(*) FROM tenure_record WHERE name LIKE '%schedule'") == Count);

        clock.Advance(TimeSpan.FromMinutes(5));

        const string Results = "SELECT count(*) FROM tenure_record WHERE content LIKE '%Succeeded%'";
        await Eventually.IsTrueAsync("all results are stored", async _ => await AskAsync(Results) == Count);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
        (await AskAsync("SELECT count(*) FROM effects")).ShouldBe(Count);
        (await AskAsync("SELECT count(DISTINCT job) FROM effects")).ShouldBe(Count);
        (await AskAsync("SELECT count(DISTINCT began) FROM statements")).ShouldBeLessThan(Count);

        async Task<IHost> StartAsync()
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            TenureBuilder jobs = builder.Services.AddSingleton<TimeProvider>(clock).AddSingleton<DbDataSource>(_source)
                .AddTenure("shop")
                .Configure(options => options.ConfigureJobSet(set => set.MaxConcurrentRuns = 2))
                .ConfigureElections(election => election
                    .Configure(options => (options.LeaseDuration, options.CandidateId) = (5 * Eventually.Deadline, $"{Guid.NewGuid()}"))
                    .UseSql(() => _source.CreateConnection(), sql => sql.AttemptTimeout = Eventually.Deadline));
            foreach (string name in Jobs(Count)) jobs.AddAtomicJob<DbConnection>(name, "*/5 * * * *", RunAsync);
            IHost host = builder.Build();
            await host.StartAsync();
            return host;
        }

        static Task RunAsync(DbConnection connection, Tick tick, CancellationToken lost) =>
            connection.ExecuteAsync("INSERT INTO effects VALUES (@Job)", tick);
    }

    private static string[] Jobs(int count) => [.. Enumerable.Range(0, count).Select(number => $"job-{number}")];

    private static FencingToken Token(string job, long number) => JobTokens.InBurst("shop", job, number);

    private static Task<string?> WriteAsync(IVersionedObject record, int content, string? expected) =>
        record.TryWriteAsync(new[] { (byte)content }, expected, default);

    private DbConnection CreateOracles() => new MySql.Data.MySqlClient.MySqlConnection(
        _connectionString.Replace("SSL Mode=None", "SSL Mode=Disabled").Replace("Allow Public Key Retrieval", "AllowPublicKeyRetrieval"));

    private Task RaiseAsync(string job, long number) => Hosted.RaiseAsync(Token(job, number));

    private async Task<long> AskAsync(string statement)
    {
        await using MySqlConnection connection = await _source.OpenConnectionAsync();
        return await connection.ExecuteScalarAsync<long>(statement);
    }

    /// <summary>From now on, each updated row adds its statement's start to the table <c>statements</c>.</summary>
    private async Task RecordStatementsAsync(string table)
    {
        await AskAsync("CREATE TABLE statements (began datetime(6))");
        await AskAsync($"CREATE TRIGGER counted AFTER UPDATE ON {table} FOR EACH ROW INSERT INTO statements VALUES (now(6))");
    }

    /// <summary>Locks the rows until the connection is disposed of.</summary>
    private async Task<MySqlConnection> LockAsync(params string[] rows)
    {
        MySqlConnection connection = await _source.OpenConnectionAsync();
        MySqlTransaction transaction = await connection.BeginTransactionAsync();
        foreach (string row in rows) (await connection.QueryAsync($"SELECT 1 FROM {row} FOR UPDATE", null, transaction)).ShouldNotBeEmpty();
        return connection;
    }

    private LeaderElection[] Open(string[] names, Func<DbConnection>? create = null, TimeSpan? attemptTimeout = null)
    {
        LeaderElection set = SqlElection.Create(
            "shop", create ?? _source.CreateConnection, new() { AttemptTimeout = attemptTimeout ?? Eventually.Deadline });
        LeaderElection[] jobs = [.. names.Select(name => set.OpenJob(name, isInBurst: true))];
        _candidates.AddRange([.. jobs, set]);
        return jobs;
    }

    /// <summary>A stand-in for Oracle's pool behind a firewall that has dropped some of its connections. It ignores the token.</summary>
    private sealed class DeadConnections(DbDataSource live, int count) : DbDataSource
    {
        private int _opened;

        public TaskCompletionSource Revival { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override string ConnectionString => live.ConnectionString;

        protected override DbConnection CreateDbConnection() => live.CreateConnection();

        protected override async ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default)
        {
            if (Interlocked.Increment(ref _opened) <= count) await Revival.Task;
            return await live.OpenConnectionAsync(cancellationToken);
        }
    }
}

[Collection(nameof(MariaDatabase))]
public sealed class MariaDbBurstTests(MariaDatabase database) : MySqlBurstContract(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "All")]
public sealed class MySqlBurstTests(MySqlDatabase database) : MySqlBurstContract(database);
