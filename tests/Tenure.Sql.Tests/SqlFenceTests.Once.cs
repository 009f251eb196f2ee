using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

// Transactions that commit once for each tick.
public abstract partial class SqlFenceTests<TDatabase>
{
    protected Tick TickAt(int day, int year = 2020) => new(Scope, new DateTimeOffset(year, 1, day, 2, 30, 0, TimeSpan.Zero));

    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2020)]
    [InlineData(9999)]
    public async Task A_tick_commits_once_at_any_leader_and_in_any_year(int year)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();

        (await fence.RunTickAsync(connection, Token(1), TickAt(1, year), CountOnceAsync)).ShouldBeTrue();
        (await fence.RunTickAsync(connection, Token(1), TickAt(1, year), CountOnceAsync)).ShouldBeFalse();
        (await fence.ClaimTickAsync(connection, Token(2), TickAt(1, year))).ShouldBeNull();
        (await fence.RunTickAsync(connection, Token(2), TickAt(3, year), CountOnceAsync)).ShouldBeTrue();
        (await fence.RunTickAsync(connection, Token(2), TickAt(2, year), CountOnceAsync)).ShouldBeFalse();

        (await CountAsync(connection)).ShouldBe(2);
    }

    [SkippableFact]
    public async Task A_tick_whose_transaction_was_rolled_back_is_not_done()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await using (DbTransaction? abandoned = await fence.ClaimTickAsync(connection, Token(1), TickAt(1)))
            await CountOnceAsync(connection, abandoned!, default);
        await Should.ThrowAsync<FormatException>(
            fence.RunTickAsync(connection, Token(1), TickAt(1), (_, _, _) => throw new FormatException()));

        await using (DbTransaction? transaction = await fence.ClaimTickAsync(connection, Token(1), TickAt(1)))
        {
            await CountOnceAsync(connection, transaction!, default);
            await transaction!.CommitAsync();
        }

        (await fence.ClaimTickAsync(connection, Token(1), TickAt(1))).ShouldBeNull();
        (await CountAsync(connection)).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_former_leader_cannot_store_a_tick()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await fence.RaiseAsync(connection, Token(2));

        await Should.ThrowAsync<FenceRefusedException>(fence.RunTickAsync(connection, Token(1), TickAt(1), CountOnceAsync));
        await Should.ThrowAsync<FenceRefusedException>(fence.ClaimTickAsync(connection, Token(1), TickAt(1)));

        (await fence.RunTickAsync(connection, Token(2), TickAt(1), CountOnceAsync)).ShouldBeTrue();
    }

    [SkippableFact]
    public async Task A_second_transaction_in_one_run_is_an_error_but_a_retry_is_not()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();

        foreach (bool isFirstRun in (bool[])[true, false])
        {
            await HostedRun.AroundAsync(TickAt(1), async tick =>
            {
                if (isFirstRun) await (await fence.ClaimTickAsync(connection, Token(1), tick))!.DisposeAsync();
                (await fence.RunTickAsync(connection, Token(1), tick, CountOnceAsync)).ShouldBe(isFirstRun);
                (await Should.ThrowAsync<InvalidOperationException>(fence.ClaimTickAsync(connection, Token(1), tick)))
                    .Message.ShouldContain("into one call");
            });
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_tick_that_its_work_commits_early_never_counts_as_done(bool isRawSql)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection first = await database.OpenAsync(), second = await database.OpenAsync();

        Exception? early = await Record.ExceptionAsync(() => fence.RunTickAsync(first, Token(1), TickAt(1), async (_, open, token) =>
        {
            await CountOnceAsync(first, open, token);
            await (isRawSql ? first.ExecuteAsync("COMMIT", transaction: open) : open.CommitAsync(token));
        }));

        early.ShouldNotBeNull().Message.ShouldContain("must not commit");
        Task<bool> retry = fence.RunTickAsync(second, Token(1), TickAt(1), CountOnceAsync);
        if (database.Dialect == SqlDialect.PostgreSql) (await retry).ShouldBeTrue();
        else (await Should.ThrowAsync<FenceException>(retry)).Message.ShouldContain("only a part of its effect");
        (await fence.RunTickAsync(second, Token(1), TickAt(2), CountOnceAsync)).ShouldBeTrue();
        (await CountAsync(second)).ShouldBe(2);
    }

    [SkippableFact]
    public async Task A_tick_from_a_clock_that_jumped_ahead_is_reported_with_the_way_out()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await fence.RunTickAsync(connection, Token(1), TickAt(1, year: 2999), CountOnceAsync);
        Tick now = new(Scope, DateTimeOffset.UtcNow);

        FenceException error = await Should.ThrowAsync<FenceException>(fence.RunTickAsync(connection, Token(1), now, CountOnceAsync));

        error.Problem.ShouldBe(FenceProblem.FutureTick);
        error.Message.ShouldContain("2999-01-01T02:30:00Z");
        error.Message.ShouldEndWith("use `tenure repair`.");
        await fence.PositionOf(connection, Scope).RewindAsync(() => now.Time.ToUnixTimeMilliseconds() - 1, keepsDone: true, default);
        (await fence.RunTickAsync(connection, Token(1), now, CountOnceAsync)).ShouldBeTrue();
    }

    [SkippableFact]
    public async Task A_position_that_is_slightly_ahead_skips_only_the_ticks_that_were_committed()
    {
        await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        await RunTicksAsync(connection, new Tick(Scope, now.AddSeconds(1)), new Tick(Scope, now.AddSeconds(58)));

        (await RunTicksAsync(connection, new Tick(Scope, now.AddSeconds(1)))).ShouldBeEmpty();
        (await ShouldFailAsync(connection, new Tick(Scope, now), FenceProblem.FutureTick)).ShouldContain("tenure repair");
    }

    [SkippableFact]
    public async Task A_fence_of_an_earlier_version_gets_its_tables_with_the_first_tick()
    {
        await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = await ProvisionWithoutPositionsAsync(connection, $"old_{Guid.NewGuid():n}");

        (await fence.RunTickAsync(connection, Token(1), TickAt(1), CountOnceAsync)).ShouldBeTrue();
        (await fence.RunTickAsync(connection, Token(1), TickAt(1), CountOnceAsync)).ShouldBeFalse();
    }

    [SkippableFact]
    public async Task A_tick_does_not_create_a_missing_fence()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = new(Scope, new() { Table = "missing_fence" });

        (await Should.ThrowAsync<FenceException>(fence.ClaimTickAsync(connection, Token(1), TickAt(1))))
            .Message.ShouldContain("has no fence");
    }

    [SkippableFact]
    public async Task The_script_provisions_a_table_with_the_longest_name()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = new(Scope, new() { Table = new string('t', 63) });
        await connection.ExecuteAsync(fence.ProvisionScript(database.Dialect));

        (await AppendAsync(fence, connection, Token(1), "a")).ShouldBe(1);
    }

    /// <summary>Later versions have to read these rows.</summary>
    [SkippableFact]
    public async Task Positions_and_entries_are_stored_in_the_documented_format()
    {
        string job = $"ü {Scope}", scope = $"%C3%BC%20{Scope}";
        SqlFence fence = await ProvisionAsync(job);
        FencingToken token = FencingToken.Create(job, 1, "a");
        await using DbConnection connection = await database.OpenAsync();
        Skip.If(database.Dialect == SqlDialect.SqlServer, "Its log has a hash in place of the scope.");

        await fence.RunTickAsync(
            connection,
            token,
            new Tick(job, DateTimeOffset.Parse("2020-01-01T03:30:00.007+01:00", null)),
            (_, transaction, cancellationToken) => fence.AppendLogAsync(transaction, token, new byte[] { 0, 255 }, cancellationToken));

        (await connection.QueryAsync<(string, string, long)>(
            "SELECT * FROM tenure_fence_position WHERE scope = @scope ORDER BY kind", new { scope }))
            .Select(row => row is (_, "transaction", long id) ? row with { Item3 = Math.Sign(id) } : row)
            .ShouldBe([
                (scope, "ledger", ((1_577_845_800_007 + 62_135_596_800_001) * 1024) + 2),
                (scope, "ledger.0", (-62_135_596_800_001 * 8) + 1), (scope, "ledger.1", 1_577_845_800_007 * 8),
                (scope, "log", 1), (scope, "tick", 1_577_845_800_007), (scope, "transaction", 1)]);
        dynamic entry = await connection.QuerySingleAsync("SELECT * FROM tenure_fence_log WHERE scope = @scope", new { scope });
        ((IDictionary<string, object>)entry).Keys.ShouldBe(["scope", "number", "content"]);
        (((long)entry.number), Convert.ToHexString((byte[])entry.content)).ShouldBe((1, "00FF"));
    }

    protected Task CountOnceAsync(DbConnection connection, DbTransaction transaction, CancellationToken _) =>
        connection.ExecuteAsync("UPDATE counter SET value = value + 1 WHERE scope = @Scope", new { Scope }, transaction);

    /// <summary>Provisions a fence as the versions without ticks did.</summary>
    protected async Task<SqlFence> ProvisionWithoutPositionsAsync(DbConnection connection, string table)
    {
        await connection.ExecuteAsync(SqlProviders.Of(database.Dialect).Fences(table).Provision(Scope));
        return new SqlFence(Scope, new() { Table = table });
    }

    /// <summary>Several attempts of each tick start together, all with the same token.</summary>
    protected async Task RaceForTicksAsync(IsolationLevel level)
    {
        SqlFence fence = await ProvisionAsync();
        DbConnection[] connections = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => database.OpenAsync()));
        await fence.RaiseAsync(connections[0], Token(1));
        foreach (Tick tick in (Tick[])[TickAt(1), TickAt(2), TickAt(3), TickAt(6), Rerun(4), Rerun(5), TickAt(7)])
        {
            bool[] ran = await Task.WhenAll(connections.Select(connection => Task.Run(async () =>
            {
                while (true)
                {
                    try
                    {
                        return await fence.RunTickAsync(connection, Token(1), tick, CountOnceAsync, level);
                    }
                    catch (FenceException exception) when (exception.Problem == FenceProblem.Busy && database.Dialect == SqlDialect.Sqlite)
                    {
                        // The tests' connections to SQLite wait only for a second.
                    }
                }
            }))).WaitAsync(Eventually.Deadline);
            ran.Count(hasRun => hasRun).ShouldBe(1);
        }

        (await CountAsync(connections[0])).ShouldBe(7);
        foreach (DbConnection connection in connections) await connection.DisposeAsync();
    }
}
