using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Sql.Tests;

/// <summary>What a host learns from the time and the identity of its servers.</summary>
public sealed class ServerCheckTests(PostgresDatabase postgres) : IClassFixture<PostgresDatabase>
{
    private readonly string _name = $"shop{Guid.NewGuid():n}";

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData("PostgreSQL")]
    [InlineData("MariaDB")]
    [InlineData("MySQL")]
    public async Task A_host_reports_a_fence_on_another_server_until_it_is_back(string product)
    {
        await using IDatabaseServer first = await StartServerAsync(), second = await StartServerAsync();
        SqlDialect dialect = first is PostgresServer ? SqlDialect.PostgreSql : SqlDialect.MySql;
        await using DbDataSource own = Database.Source(dialect, first.ConnectionString);
        await using DbDataSource other = Database.Source(dialect, second.ConnectionString);
        await using MovingSource moving = new() { Target = own };
        await using (DbConnection connection = await own.OpenConnectionAsync()) await new SqlFence(_name).ProvisionAsync(connection);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        using LineLog log = new(LogLevel.Warning);
        builder.Logging.AddProvider(log);
        LeaderElectionBuilder election = builder.Services.AddSingleton(own).AddLeaderElection(_name);
        (first is PostgresServer ? election.UsePostgres(first.ConnectionString) : election.UseSql())
            .WithSqlFence(_ => moving).RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("the startup, the raise and both checks have connected", () => moving.Connections >= 4);

        moving.Target = other;
        await Eventually.IsTrueAsync("it is reported", () => IsReported() && log.Texts.Any(line => line.Contains("servers_differ")));
        moving.Target = own;
        await Eventually.IsTrueAsync("it has ended", () => !IsReported());
        await host.StopAsync();

        bool IsReported() => host.Services.Election(_name).Health.GetStatus().Problems.Any(problem => problem.Kind == "servers_differ");

        async Task<IDatabaseServer> StartServerAsync() => product switch
        {
            "PostgreSQL" => await PostgresServer.StartAsync(),
            "MariaDB" => await MySqlServer.StartMariaDbAsync(),
            _ => await MySqlServer.StartMySqlAsync(),
        };
    }

    [Theory]
    [InlineData("db:5432/shop", "new", "old", true)]
    [InlineData("db:5432/shop", "new", "new", false)] // One server has restarted.
    [InlineData("db:5432/shop", null, "old", false)] // A proxy has sent the query to a replica.
    [InlineData("other:5432/shop", "new", "old", false)]
    public async Task Only_two_writable_servers_in_one_place_differ(string place, string? fence, string electionAfterwards, bool differ)
    {
        using LeaderElection election = CreateWithoutClock();
        Queue<string> identities = new(["old", electionAfterwards]);
        StandInProbe backend = new(() => new(default, identities.Dequeue(), "db:5432/shop"));
        SharedServerCheck check = new(election, backend, [new StandInProbe(() => new(default, fence, place))]);

        await check.CompareAsync(default);

        (check.GetStatus().Problems.Count > 0).ShouldBe(differ);
    }

    [SkippableFact]
    public async Task A_user_without_grants_reads_the_same_status_in_election_and_fence()
    {
        await using DbConnection admin = await postgres.OpenAsync();
        await admin.ExecuteAsync($"CREATE ROLE {_name} LOGIN");
        string text = $"{await postgres.ConnectionStringAsync()};Username={_name}";
        using LeaderElection election = PostgresElection.Create(_name, new PostgresOptions { ConnectionString = text });
        await using DbDataSource source = Database.Source(SqlDialect.PostgreSql, $"{text};Timezone=Asia/Tokyo");
        IServerProbe[] probes = [election.Backend.Capabilities.Server!, new DataSourceFence(new SqlFence(_name), source)];

        (await ReadAsync()).Identity.ShouldNotBeNull();
        await admin.ExecuteAsync("REVOKE EXECUTE ON FUNCTION pg_postmaster_start_time FROM PUBLIC");
        (await ReadAsync()).Time.ShouldBe(DateTimeOffset.UtcNow, Eventually.Deadline);

        async Task<ServerStatus> ReadAsync() => (await Task.WhenAll(probes.Select(probe => probe.ReadServerAsync(default))))
            .DistinctBy(status => (status!.Identity, status.Place)).ShouldHaveSingleItem()!;
    }

    [SkippableFact]
    public async Task A_fence_with_multiplexing_reports_its_status()
    {
        await using DbDataSource source =
            Database.Source(SqlDialect.PostgreSql, PostgresServer.Multiplexed(await postgres.ConnectionStringAsync()));

        ServerStatus? status = await new DataSourceFence(new SqlFence(_name), source).ReadServerAsync(default);

        status.ShouldNotBeNull().Identity.ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task A_server_that_refuses_its_time_has_no_clock_and_one_warning()
    {
        await using DbConnection admin = await postgres.OpenAsync();
        await admin.ExecuteAsync($"CREATE ROLE {_name} LOGIN");
        await admin.ExecuteAsync($"CREATE DATABASE {_name}");
        string text = $"{await postgres.ConnectionStringAsync()};Database={_name}";
        await using DbDataSource owner = Database.Source(SqlDialect.PostgreSql, text);
        await using (DbCommand revoke = owner.CreateCommand("REVOKE EXECUTE ON FUNCTION clock_timestamp FROM PUBLIC"))
            await revoke.ExecuteNonQueryAsync();
        text += $";Username={_name}";
        using LineLog log = new(LogLevel.Warning);
        using LoggerFactory logs = new([log]);
        using LeaderElection election =
            PostgresElection.Create(_name, new PostgresOptions { ConnectionString = text }, loggerFactory: logs);
        await using DbDataSource source = Database.Source(SqlDialect.PostgreSql, text);

        (await election.Clock.CheckAsync(default)).ShouldBeNull();
        election.Clock.Add("the fence", new DataSourceFence(new SqlFence(_name), source));
        (await election.Clock.CheckAsync(default)).ShouldBeNull();

        log.Texts.ShouldHaveSingleItem().ShouldContain("reports clock_unchecked: the backend refuses");
    }

    [Theory]
    [InlineData("Uid=app", true)]
    [InlineData("Username=other", false)]
    public async Task A_proxy_may_send_another_user_to_another_server(string fenceUser, bool differ)
    {
        using LeaderElection election = CreateWithoutClock();
        SharedServerCheck check = new(election, Probe("first", "Username=app"), [Probe("second", fenceUser)]);

        await check.CompareAsync(default);

        (check.GetStatus().Problems.Count > 0).ShouldBe(differ);

        static StandInProbe Probe(string identity, string user) => new(() =>
        {
            using DataTable table = new() { Columns = { { "time", typeof(long) }, "identity" }, Rows = { { 0L, identity } } };
            using DbDataReader row = table.CreateDataReader();
            row.Read();
            return new PostgresServerStatements().ToStatus(row, $"Host=db;Database=shop;{user}");
        });
    }

    [Fact]
    public async Task A_clock_needs_one_response_and_no_contradiction()
    {
        using LeaderElection election = CreateWithoutClock();
        election.Clock.Add("first", new StandInProbe(() => throw new IOException("refused")));
        (await election.Clock.CheckAsync(default))!.ShouldContain("cannot be compared with that of first: refused");

        election.Clock.Add("second", new StandInProbe(() => new(DateTimeOffset.UtcNow)));
        (await election.Clock.CheckAsync(default)).ShouldBeNull();

        election.Clock.Add("third", new StandInProbe(() => new(DateTimeOffset.UtcNow.AddDays(3))));
        (await election.Clock.CheckAsync(default))!.ShouldContain("3 days behind the clock of third");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public async Task A_pause_during_a_request_proves_no_difference_but_a_jump_needs_no_request(int minutesUntilResponse)
    {
        SteppedTime machine = new();
        CheckedTime time = new(machine);
        await time.MeasureAsync("server", new StandInProbe(Respond), default);
        DateTimeOffset right = machine.GetUtcNow();
        time.Compare()!.Value.AtLeast.ShouldBe(TimeSpan.Zero);

        machine.Error = TimeSpan.FromDays(365);

        time.GetUtcNow().ShouldBe(right);
        time.Compare()!.Value.IsWrong.ShouldBeTrue();

        ServerStatus Respond()
        {
            machine.Elapsed = TimeSpan.FromHours(1);
            return new(DateTimeOffset.UnixEpoch.AddMinutes(minutesUntilResponse));
        }
    }

    [SkippableFact]
    public async Task A_run_that_a_later_commit_has_overtaken_fails_and_can_run_again()
    {
        SqlFence fence = new(_name);
        await using DbConnection connection = await postgres.OpenAsync();
        await fence.ProvisionAsync(connection);
        int effects = 0;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>(_name, Schedule.Never, RunAsync, job => job.Attempts = 1);
        using IHost host = builder.Build();
        await host.StartAsync();
        ScheduledJob job = host.Services.GetRequiredService<ScheduledJob>();

        await job.RunNowAsync();
        JobRun failed = await Eventually.HasAsync("the run has failed", async token =>
            (await job.GetHistoryAsync(token)).FirstOrDefault(run => $"{run.Result}" == "Failed"));
        effects.ShouldBe(0);
        await job.RunAgainAsync(failed.Tick);

        await Eventually.IsTrueAsync("the tick has its effect", () => effects == 1);
        await host.StopAsync();

        async Task RunAsync(IServiceProvider services, Tick tick, CancellationToken lost)
        {
            FencingToken token = FencingToken.Create(_name, 1, "a");
            await fence.RunTickAsync(connection, token, new(_name, tick.Time.AddMilliseconds(1)), (_, _, _) => Task.CompletedTask);
            await fence.RunTickAsync(connection, token, tick, (_, _, _) => Task.FromResult(++effects));
        }
    }

    private LeaderElection CreateWithoutClock() => SqlElection.Create(_name, Database.Source(SqlDialect.Sqlite, "Data Source=:memory:"));

    private sealed class StandInProbe(Func<ServerStatus> respond) : IServerProbe
    {
        public Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken) => Task.FromResult<ServerStatus?>(respond());
    }

    private sealed class SteppedTime : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public TimeSpan Error { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + Elapsed + Error;
    }

    private sealed class MovingSource : DbDataSource
    {
        private int _connections;

        public required DbDataSource Target { get; set; }

        public int Connections => Volatile.Read(ref _connections);

        public override string ConnectionString => Target.ConnectionString;

        protected override DbConnection CreateDbConnection()
        {
            DbConnection connection = Target.CreateConnection();
            Interlocked.Increment(ref _connections);
            return connection;
        }
    }
}
