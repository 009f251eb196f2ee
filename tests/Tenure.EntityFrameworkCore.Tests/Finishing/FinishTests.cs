using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Tenure.EntityFrameworkCore.Tests.Application;

namespace Tenure.EntityFrameworkCore.Tests.Finishing;

/// <summary>What a run may write after it has lost its lease.</summary>
public abstract class FinishTests(Server server)
{
    protected const string HideFence = "ALTER TABLE tenure_fence RENAME TO hidden", ShowFence = "ALTER TABLE hidden RENAME TO tenure_fence";

    protected virtual Way[] Ways => Enum.GetValues<Way>();

    [SkippableTheory]
    [InlineData(RunKind.LeaderWork)]
    [InlineData(RunKind.Job)]
    [InlineData(RunKind.TenantWork)]
    [InlineData(RunKind.Request)]
    public async Task A_leader_writes_after_its_lease_until_it_is_replaced(RunKind kind)
    {
        NewDatabase database = await NewDatabaseAsync();
        await using HeldRun run = await HeldRun.StartAsync(database, kind);
        await run.LoseLeaseAsync();

        foreach (Way way in Ways) await run.WriteAsync(way, $"{way}");
        await run.ReplaceAsync();

        // The first refusal is remembered, so it goes to the way that has no other protection.
        foreach (Way way in Ways.Reverse()) await ShouldBeRefusedAsync(run, way);
        (await database.ReadAsync()).ShouldBe(Ways.Select(way => $"{way}"));
        await run.Replica.Log.WaitForAsync("LeaderFinishes");
    }

    [SkippableFact]
    public async Task A_write_gets_a_transient_error_while_the_fence_cannot_be_read()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using HeldRun run = await HeldRun.StartAsync(database, RunKind.LeaderWork);
        await run.LoseLeaseAsync();
        Way[] ways = Ways.Contains(Way.DriversConnection) ? Ways : [Way.Context, Way.ContainersConnection];
        await database.ExecuteAsync(HideFence);

        foreach (Way way in ways)
        {
            // Without retries, EF Core wraps each transient error of Npgsql.
            Exception error = (await Record.ExceptionAsync(() => run.WriteAsync(way, "early"))).ShouldNotBeNull();
            if (way == Way.Context && error is InvalidOperationException) error = error.InnerException.ShouldNotBeNull();
            error.ShouldBeAssignableTo<DbException>()!.IsTransient.ShouldBeTrue();
        }

        await database.ExecuteAsync(ShowFence);
        await run.WriteAsync(Way.Context, "retried");

        (await database.ReadAsync()).ShouldBe(["retried"]);
    }

    protected Task<NewDatabase> NewDatabaseAsync() => server.NewDatabaseAsync();

    /// <summary>SQLite reports a refused commit with an error of its own.</summary>
    private protected static async Task ShouldBeRefusedAsync(HeldRun run, Way way)
    {
        Exception? error = await Record.ExceptionAsync(() => run.WriteAsync(way, "stale"));
        if (error is not Microsoft.Data.Sqlite.SqliteException) FenceRefusedException.FindIn(error.ShouldNotBeNull()).ShouldNotBeNull();
    }
}

public sealed class SqliteFinishTests(OnSqlite server) : FinishTests(server), IClassFixture<OnSqlite>
{
    /// <summary>The driver has no hook.</summary>
    protected override Way[] Ways => [Way.Context, Way.ContainersConnection, Way.ContextsConnection];

    [Fact]
    public async Task Without_a_write_ahead_log_only_fenced_transactions_finish()
    {
        NewDatabase database = await HeldRun.CreateAsync(await NewDatabaseAsync());
        await database.ExecuteAsync("PRAGMA journal_mode = DELETE");
        await using HeldRun run = await HeldRun.StartAsync(database, RunKind.LeaderWork);
        await run.LoseLeaseAsync();

        await run.WriteAsync(Way.Context, "fenced");
        await ShouldBeRefusedAsync(run, Way.ContextsConnection);

        (await database.ReadAsync()).ShouldBe(["fenced"]);
    }
}

public abstract class ServerFinishTests(Server server) : FinishTests(server)
{
    /// <summary>Takes a lock for the session, and selects whether it has got that.</summary>
    protected abstract string TryLock { get; }

    protected abstract string Unlock { get; }

    [SkippableFact]
    public async Task The_read_of_the_fence_does_not_wait_for_the_connection_of_its_write()
    {
        NewDatabase database = await HeldRun.CreateAsync(await NewDatabaseAsync());
        await using HeldRun run = await HeldRun.StartAsync(
            database.WithPool(";Maximum Pool Size=1"), RunKind.LeaderWork, shop => shop.ConfigureElections(each => each.UseInMemory()));
        await run.LoseLeaseAsync();

        await run.WriteAsync(Way.Context, "context");
        await run.WriteAsync(Way.ContainersConnection, "connection");

        (await database.ReadAsync()).ShouldBe(["context", "connection"]);
    }

    [SkippableFact]
    public async Task A_stopped_run_rolls_back_to_a_savepoint()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using HeldRun run = await HeldRun.StartAsync(database, RunKind.LeaderWork, NoTimeToFinish);
        await using DbConnection own = HeldRun.Connect(database);
        await own.OpenAsync();

        await run.RunAsync(async services =>
        {
            await using IDbContextTransaction ofContext = await services.GetRequiredService<Shop>().Database.BeginTransactionAsync();
            await using DbTransaction ofDriver = await own.BeginTransactionAsync();
            await ofContext.CreateSavepointAsync("before");
            await ofDriver.SaveAsync("before");
            await run.LoseLeaseAsync();

            await Should.NotThrowAsync(() => ofContext.RollbackToSavepointAsync("before"));
            await Should.NotThrowAsync(() => ofDriver.RollbackAsync("before"));
        });
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData(RunKind.LeaderWork)]
    [InlineData(RunKind.TenantWork)]
    public async Task A_transaction_from_before_the_takeover_is_reported_while_it_blocks(RunKind kind)
    {
        NewDatabase database = await HeldRun.CreateAsync(await NewDatabaseAsync());
        await database.ExecuteAsync("INSERT INTO orders (text) VALUES ('due')");
        await using DbConnection paused = HeldRun.Connect(database);
        await paused.OpenAsync();
        await paused.ExecuteAsync("BEGIN; SELECT 1 FROM orders FOR UPDATE");
        await using HeldRun run = await HeldRun.StartAsync(database, kind);

        Task blocked = run.RunAsync(services => services.GetRequiredService<DbConnection>().ExecuteAsync("DELETE FROM orders"));

        await run.Replica.Log.WaitForAsync("LocksAbandoned", "the database session");
        HealthReport health = await run.Replica.CheckHealthAsync();
        health.Status.ShouldNotBe(HealthStatus.Healthy);
        health.Entries.Values.ShouldContain(entry => entry.Description!.Contains("blocks other sessions"));
        await paused.CloseAsync();
        await blocked;
        await Eventually.IsTrueAsync("it is healthy", async _ => (await run.Replica.CheckHealthAsync()).Status == HealthStatus.Healthy);
    }

    protected static void NoTimeToFinish(TenureBuilder shop) =>
        shop.ConfigureElections(election => election.Configure(options => options.DrainTimeout = TimeSpan.Zero));

    /// <summary>The connection stays open, as that of DistributedLock does while it has another lock.</summary>
    protected async Task ReleaseAfterReplacementAsync(Way way)
    {
        NewDatabase database = await NewDatabaseAsync();
        await using HeldRun run = await HeldRun.StartAsync(database, RunKind.LeaderWork);
        await using DbConnection own = HeldRun.Connect(database), next = HeldRun.Connect(database);

        await run.RunAsync(async services =>
        {
            DbConnection connection = HeldRun.ConnectionOf(way, services, own);
            await connection.OpenAsync();
            (await connection.ExecuteScalarAsync<bool>(TryLock)).ShouldBeTrue();
            await run.LoseLeaseAsync();
            using (Leadership.Suppress()) await run.ReplaceAsync();

            await ExecuteAsync(Unlock);

            using (Leadership.Suppress()) (await next.ExecuteScalarAsync<bool>(TryLock)).ShouldBeTrue();
            foreach (string write in new[] { $"{Unlock}; DELETE FROM orders", $"{Unlock}, place_order()", $"{Unlock}; COMMIT" })
                await Should.ThrowAsync<FenceRefusedException>(() => ExecuteAsync(write));

            Task ExecuteAsync(string text) =>
                way == Way.Context ? services.GetRequiredService<Shop>().Database.ExecuteSqlRawAsync(text) : connection.ExecuteAsync(text);
        });
    }
}

public sealed class MariaFinishTests(OnMariaDb server) : ServerFinishTests(server), IClassFixture<OnMariaDb>
{
    protected override string TryLock => "SELECT GET_LOCK('outbox', 10)";

    protected override string Unlock => "SELECT RELEASE_LOCK('outbox')";

    /// <summary>MySqlConnector does not show the text of the other ways' commands.</summary>
    [SkippableTheory]
    [InlineData(Way.Context)]
    [InlineData(Way.ContainersConnection)]
    public Task A_replaced_leader_releases_its_lock(Way way) => ReleaseAfterReplacementAsync(way);
}

public sealed class PostgresFinishTests(OnPostgres server) : ServerFinishTests(server), IClassFixture<OnPostgres>
{
    protected override string TryLock => "SELECT pg_try_advisory_lock(hashtext('outbox'))";

    protected override string Unlock => "SELECT pg_catalog.pg_advisory_unlock(hashtext('outbox'))";

    [SkippableTheory]
    [InlineData(Way.Context)]
    [InlineData(Way.ContainersConnection)]
    [InlineData(Way.ContextsConnection)]
    [InlineData(Way.DriversConnection)]
    public Task A_replaced_leader_releases_its_lock(Way way) => ReleaseAfterReplacementAsync(way);

    [SkippableTheory]
    [InlineData("drain timeout")]
    [InlineData("shutdown")]
    [InlineData("failure")]
    [InlineData("operator")]
    [InlineData("timeout")]
    [InlineData("no main fence")]
    public async Task Writes_are_stopped_although_nobody_has_followed(string cause)
    {
        NewDatabase database = await NewDatabaseAsync();
        Action<TenureBuilder>? configure = cause switch
        {
            // Without a second work, the host would resign, which stops the writes too.
            "failure" => shop => shop.RunWhileLeader<IHostApplicationLifetime>(
                HeldRun.Name, (host, _) => Task.Delay(Timeout.Infinite, host.ApplicationStopping)),
            "drain timeout" => NoTimeToFinish,
            "no main fence" => shop => shop.Configure(options => options.Fence.PerTenant = true),
            _ => null,
        };
        RunKind kind = cause is "operator" or "timeout" ? RunKind.Job : RunKind.LeaderWork;
        await using HeldRun run = await HeldRun.StartAsync(database, kind, configure, cause == "timeout" ? TimeSpan.FromSeconds(1) : null);

        if (cause == "operator") await run.Replica.Job(HeldRun.Name).CancelRunAsync();
        if (kind == RunKind.Job) await Eventually.IsTrueAsync("the run is cancelled", () => run.Cancelled.IsCancellationRequested);
        await run.LoseLeaseAsync();
        if (cause == "shutdown") run.Replica.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        if (cause == "failure") await FailAsync();

        foreach (Way way in Ways) await ShouldBeRefusedAsync(run, way);
        (await database.ReadAsync()).ShouldBeEmpty();

        async Task FailAsync()
        {
            run.Fail();
            await run.Replica.Log.WaitForAsync("WorkThrew");
        }
    }

    [SkippableFact]
    public async Task A_work_finishes_although_the_outage_has_failed_another()
    {
        NewDatabase database = await NewDatabaseAsync();
        TaskCompletionSource other = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using HeldRun run = await HeldRun.StartAsync(
            database, RunKind.LeaderWork, shop => shop.RunWhileLeader<IServiceProvider>(HeldRun.Name, (_, _) => other.Task));
        other.SetException(new TimeoutException());
        await Eventually.IsTrueAsync("the failure has cancelled the work", () => run.Cancelled.IsCancellationRequested);
        await run.LoseLeaseAsync();

        await run.WriteAsync(Way.Context, "paid");

        (await database.ReadAsync()).ShouldBe(["paid"]);
    }

    [SkippableFact]
    public async Task EF_Core_retries_a_save_until_the_fence_can_be_read()
    {
        TaskCompletionSource retried = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NewDatabase plain = await NewDatabaseAsync(), database = plain with
        {
            Use = (options, text) => options.UseNpgsql(text, npgsql => npgsql.EnableRetryOnFailure())
                .LogTo(_ => retried.TrySetResult(), [CoreEventId.ExecutionStrategyRetrying]),
        };
        await using HeldRun run = await HeldRun.StartAsync(database, RunKind.LeaderWork);
        await run.LoseLeaseAsync();
        await plain.ExecuteAsync(HideFence);

        Task saving = run.WriteAsync(Way.Context, "paid");
        await Task.WhenAny(saving, retried.Task).WaitAsync(Eventually.Deadline);
        await plain.ExecuteAsync(ShowFence);
        await saving;

        (await plain.ReadAsync()).ShouldBe(["paid"]);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_wait_for_a_fence_that_does_not_respond_is_limited()
    {
        NewDatabase database = await NewDatabaseAsync();
        await using HeldRun run = await HeldRun.StartAsync(database, RunKind.LeaderWork);
        await run.LoseLeaseAsync();
        await using DbConnection stall = HeldRun.Connect(database);
        await stall.OpenAsync();
        await stall.ExecuteAsync("BEGIN; LOCK TABLE tenure_fence");

        DbException error = await Should.ThrowAsync<DbException>(() => run.WriteAsync(Way.DriversConnection, "early"));

        error.IsTransient.ShouldBeTrue();
        error.Message.ShouldContain("its fence cannot be read");
    }
}
