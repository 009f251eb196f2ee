using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Tenure.Sql.Tests;

public sealed class SqliteFenceTests(SqliteDatabase database) : SqlFenceTests<SqliteDatabase>(database)
{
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
