using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;

namespace Tenure.Sql.Tests;

public sealed class SqliteFenceTests(SqliteDatabase database) : SqlFenceTests<SqliteDatabase>(database)
{
    [Fact]
    public async Task A_rerun_reaches_back_a_thousand_commits_in_a_fixed_number_of_rows()
    {
        await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await connection.ExecuteAsync("PRAGMA synchronous = OFF");
        await RunTicksAsync(connection, [.. Enumerable.Range(0, 1100).Select(index => At(2 * index))]);

        (await RunTicksAsync(connection, At(199), At(2197))).Count.ShouldBe(2);
        (await RunTicksAsync(connection, At(199), At(200), At(2197))).ShouldBeEmpty();
        await ShouldFailAsync(connection, At(100), FenceProblem.UnknownTick);

        string rows = $"SELECT count(*) FROM tenure_fence_position WHERE scope = '{Scope}'";
        (await connection.ExecuteScalarAsync<int>(rows)).ShouldBe(1028);

        Tick At(int minute) => new(Scope, DateTimeOffset.UnixEpoch.AddMinutes(minute)) { IsRerun = true };
    }

    [Fact]
    public async Task A_listed_range_runs_whole_however_many_commits_follow_it()
    {
        await ProvisionAsync();
        await using DbConnection connection = await Database.OpenAsync();
        await connection.ExecuteAsync("PRAGMA synchronous = OFF");
        await RunTicksAsync(connection, At(0), At(1101) with { UndoneBefore = At(1100).Time.ToUnixTimeMilliseconds() });
        Tick[] listed = [.. Enumerable.Range(1, 1100).Select(minute => At(minute) with { IsRerun = true })];

        (await RunTicksAsync(connection, listed)).Count.ShouldBe(1100);

        await ShouldFailAsync(connection, listed[0], FenceProblem.UnknownTick);
        string rows = $"SELECT count(*) FROM tenure_fence_position WHERE scope = '{Scope}'";
        (await connection.ExecuteScalarAsync<int>(rows)).ShouldBe(1030);

        Tick At(int minute) => new(Scope, DateTimeOffset.UnixEpoch.AddMinutes(minute));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Liveness")]
    public Task No_write_of_a_former_leader_follows_the_first_read_of_the_next(bool isInline) =>
        PassOnAsync(times: 2, IsolationLevel.Serializable, isInline);

    [Theory]
    [InlineData(IsolationLevel.ReadUncommitted)]
    [InlineData(IsolationLevel.Serializable)]
    public Task One_of_several_simultaneous_attempts_of_a_tick_commits(IsolationLevel level) => RaceForTicksAsync(level);

    /// <summary>At this level, the driver begins a transaction without taking the lock for writing.</summary>
    [Theory]
    [InlineData("Shared")]
    [InlineData("Private")]
    public async Task A_transaction_that_reads_uncommitted_data_keeps_the_next_token_out(string cache)
    {
        SqlFence fence = await ProvisionAsync(), impatient = new(Scope, new SqlFenceOptions { LockTimeout = TimeSpan.FromMilliseconds(1) });
        string connectionString = $"{await Database.ConnectionStringAsync()};Pooling=false;Cache={cache}";
        await using SqliteConnection former = new(connectionString), next = new(connectionString);
        await former.OpenAsync();
        await next.OpenAsync();
        await using DbTransaction open = await fence.BeginTransactionAsync(former, Token(1), IsolationLevel.ReadUncommitted);

        (await Should.ThrowAsync<FenceException>(impatient.RaiseAsync(next, Token(2)))).Problem.ShouldBe(FenceProblem.Busy);

        await open.CommitAsync();
        await fence.RaiseAsync(next, Token(2));
    }
}
