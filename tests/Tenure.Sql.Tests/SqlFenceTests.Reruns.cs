using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

// Past ticks that an operator runs again.
public abstract partial class SqlFenceTests<TDatabase>
{
    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2020)]
    [InlineData(9999)]
    public async Task A_rerun_commits_only_a_missing_effect(int year)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await RunTicksAsync(connection, TickAt(2, year), TickAt(5, year));
        await Should.ThrowAsync<IOException>(
            fence.RunTickAsync(connection, Token(1), Rerun(3, year), (_, _, _) => throw new IOException()));
        Tick[] week = [.. Enumerable.Range(1, 6).Select(day => Rerun(day, year))];

        (await RunTicksAsync(connection, week)).ShouldBe([1, 3, 4, 6]);
        (await RunTicksAsync(connection, week)).ShouldBeEmpty();

        (await RunTicksAsync(connection, TickAt(6, year), TickAt(7, year))).ShouldBe([7]);
        (await CountAsync(connection)).ShouldBe(7);
    }

    [SkippableFact]
    public async Task A_rerun_has_one_transaction_which_its_caller_may_commit()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await RunTicksAsync(connection, TickAt(2));

        await HostedRun.AroundAsync(Rerun(1), async tick =>
        {
            await using (DbTransaction? transaction = await fence.ClaimTickAsync(connection, Token(1), tick))
                await transaction!.CommitAsync();
            await Should.ThrowAsync<InvalidOperationException>(fence.ClaimTickAsync(connection, Token(1), tick));
        });

        (await fence.ClaimTickAsync(connection, Token(1), Rerun(1))).ShouldBeNull();
    }

    [SkippableFact]
    public async Task A_rerun_among_the_ticks_of_an_earlier_version_needs_the_statement_of_its_error()
    {
        await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await RunTicksAsync(connection, TickAt(1), TickAt(3));
        await connection.ExecuteAsync(
            "UPDATE tenure_fence_position SET number = @time WHERE scope = @Scope AND kind = 'tick'",
            new { Scope, time = TickAt(6).Time.ToUnixTimeMilliseconds() });
        await ShouldFailAsync(connection, Rerun(4), FenceProblem.UnknownTick);

        (await RunTicksAsync(connection, Rerun(2), TickAt(8), Rerun(6), Rerun(7))).ShouldBe([2, 8, 7]);
        string message = await ShouldFailAsync(connection, Rerun(4), FenceProblem.UnknownTick);
        await connection.ExecuteAsync(message.Split("again: ")[1]);

        await ShouldFailAsync(connection, Rerun(5), FenceProblem.UnknownTick);
        (await RunTicksAsync(connection, Rerun(4), Rerun(4))).ShouldBe([4]);
    }

    [SkippableFact]
    public async Task A_rerun_reports_a_partial_effect_also_after_later_ticks()
    {
        // PostgreSQL refuses the early commit.
        if (database.Dialect == SqlDialect.PostgreSql) return;
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        foreach (Tick tick in (Tick[])[TickAt(3), Rerun(1)])
        {
            await Should.ThrowAsync<FenceException>(
                fence.RunTickAsync(connection, Token(1), tick, (_, open, lost) => open.CommitAsync(lost)));
        }

        (await RunTicksAsync(connection, Rerun(2), TickAt(4), Rerun(2))).ShouldBe([2, 4]);

        await ShouldFailAsync(connection, Rerun(1), FenceProblem.TransactionAborted);
        await ShouldFailAsync(connection, Rerun(3), FenceProblem.TransactionAborted);
    }

    [SkippableFact]
    public async Task A_rerun_does_not_trust_the_ledger_from_before_a_deleted_position()
    {
        await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await RunTicksAsync(connection, TickAt(1), TickAt(9));
        await connection.ExecuteAsync($"DELETE FROM tenure_fence_position WHERE scope = '{Scope}' AND kind = 'tick'");

        (await RunTicksAsync(connection, TickAt(3), TickAt(5), Rerun(4))).ShouldBe([3, 5, 4]);

        await ShouldFailAsync(connection, Rerun(2), FenceProblem.UnknownTick);
    }

    [SkippableFact]
    public async Task The_gap_of_a_failed_tick_outlasts_the_commit_history_and_lets_no_tick_commit_twice()
    {
        await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        await RunTicksAsync(connection, TickAt(1), After(4, TickAt(5)), TickAt(6), After(7, TickAt(8)), After(2, Rerun(3)));
        await ForgetCommitsAsync();

        await ShouldFailAsync(connection, Rerun(3), FenceProblem.UnknownTick);
        (await RunTicksAsync(connection, After(4, Rerun(7)), After(2, Rerun(4)), Rerun(2))).ShouldBe([7, 4, 2]);

        await ForgetCommitsAsync();
        foreach (int day in Enumerable.Range(1, 7)) await ShouldFailAsync(connection, Rerun(day), FenceProblem.UnknownTick);

        Tick After(int undone, Tick tick) => tick with { UndoneBefore = TickAt(undone).Time.ToUnixTimeMilliseconds() };

        // Stands in for a thousand later commits.
        Task ForgetCommitsAsync() =>
            connection.ExecuteAsync("DELETE FROM tenure_fence_position WHERE scope = @Scope AND kind LIKE 'ledger.%'", new { Scope });
    }

    [SkippableFact]
    public async Task A_repair_after_a_wrong_clock_ends_the_gap_in_which_later_ticks_commit()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        long now = TickAt(3).Time.ToUnixTimeMilliseconds();
        await RunTicksAsync(connection, TickAt(1), TickAt(9) with { UndoneBefore = now });

        await fence.PositionOf(connection, Scope).RewindAsync(() => now, keepsDone: true, CancellationToken.None);
        await RunTicksAsync(connection, TickAt(4), TickAt(5));
        await connection.ExecuteAsync("DELETE FROM tenure_fence_position WHERE scope = @Scope AND kind LIKE 'ledger.%'", new { Scope });

        await ShouldFailAsync(connection, Rerun(4), FenceProblem.UnknownTick);
    }

    protected Tick Rerun(int day, int year = 2020) => TickAt(day, year) with { IsRerun = true };

    /// <summary>Returns the days of the ticks whose work ran.</summary>
    protected async Task<List<int>> RunTicksAsync(DbConnection connection, params Tick[] ticks)
    {
        SqlFence fence = new(Scope);
        List<int> days = [];
        foreach (Tick tick in ticks)
        {
            if (await fence.RunTickAsync(connection, Token(1), tick, CountOnceAsync)) days.Add(tick.Time.Day);
        }

        return days;
    }

    protected async Task<string> ShouldFailAsync(DbConnection connection, Tick tick, FenceProblem problem)
    {
        FenceException exception = await Should.ThrowAsync<FenceException>(RunTicksAsync(connection, tick));
        exception.Problem.ShouldBe(problem);
        return exception.Message;
    }
}
