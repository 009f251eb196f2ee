using System.Data.Common;
using System.Runtime.CompilerServices;
using Dapper;
using Tenure.Contract;

namespace Tenure.Sql.Tests;

/// <summary>The contract, and what the fence of a group does beyond it, on every database.</summary>
public abstract partial class SqlGroupFenceTests<TDatabase>(TDatabase database)
    : GroupFenceContract<IGroupFence>, IClassFixture<TDatabase>
    where TDatabase : Database
{
    private readonly Dictionary<IGroupFence, SqlFence> _opened = [];

    protected TDatabase Database => database;

    [SkippableFact]
    public async Task A_group_and_an_election_of_the_same_name_have_different_fences()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence election = new(Group, Options()), withSlash = new($"{Group}/", Options()), group = NewFence();
        await election.ProvisionAsync(connection);
        await withSlash.ProvisionAsync(connection);
        await election.RaiseAsync(connection, FencingToken.Create(Group, 9, "a"));

        FenceException missing = await Should.ThrowAsync<FenceException>(group.RaiseAsync(connection, [Token("7", 1)]));
        missing.Message.ShouldContain($"has no fence for the group '{Group}'");

        await connection.ExecuteAsync(group.ProvisionScript(database.Dialect));
        await group.RaiseAsync(connection, [Token("7", 1)]);
        (await group.GetStatusAsync(connection)).Highest.ShouldBe(Token("7", 1));
        ((string)(await connection.QuerySingleAsync(group.HighestTokenQuery(database.Dialect))).token).ShouldBe($"{Token("7", 1)}");
        (await election.GetStatusAsync(connection)).Highest!.Number.ShouldBe(9);
    }

    [SkippableFact]
    public async Task A_damaged_row_or_an_impossible_name_stops_only_its_own_partition()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = await ProvisionAsync(connection);
        await fence.RaiseAsync(connection, [Token("7", 1), Token("8", 1)]);
        await connection.ExecuteAsync($"UPDATE tenure_fence SET token = 'nonsense' WHERE scope = '{Group}%2F7'");

        IReadOnlyList<FenceRefusedException> refused =
            await fence.RaiseAsync(connection, [Token("7", 2), Token("8", 2), Token(new string('世', 300), 2), Token("\ud800", 2)]);

        refused.Select(refusal => refusal.Problem).Order()
            .ShouldBe([FenceProblem.WrongScope, FenceProblem.WrongScope, FenceProblem.Damaged]);
        (await fence.GetPartitionStatusAsync(connection, "8")).Highest.ShouldBe(Token("8", 2));
    }

    [SkippableFact]
    public async Task A_condition_checks_its_own_partition_and_survives_a_restore_without_its_row()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = await ProvisionAsync(connection);
        FencingToken moved = Token("7", 1), kept = Token("8", 1);
        await fence.RaiseAsync(connection, [moved, kept]);
        await NewFence().RaiseAsync(connection, [Token("7", 2, "b")]);

        (await HoldsAsync(moved)).ShouldBeFalse();
        (await HoldsAsync(kept)).ShouldBeTrue();
        await connection.ExecuteAsync($"DELETE FROM tenure_fence WHERE scope = '{Group}%2F8'");
        (await HoldsAsync(kept)).ShouldBeFalse();
        (await fence.EnsureRaisedAsync(connection, kept)).ShouldBeTrue();
        (await HoldsAsync(kept)).ShouldBeTrue();

        async Task<bool> HoldsAsync(FencingToken token) =>
            await connection.ExecuteScalarAsync<int>($"SELECT CASE WHEN {fence.Condition(connection, token)} THEN 1 ELSE 0 END") == 1;
    }

    [SkippableFact]
    public async Task Each_partition_has_a_log_of_its_own()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = await ProvisionAsync(connection);

        foreach (FencingToken token in (FencingToken[])[Token("a", 1), Token("A", 1), Token("a", 2)])
            await fence.ExecuteAsync(
                connection, token, (_, transaction, lost) => fence.AppendLogAsync(transaction, token, new byte[1], lost));

        (await fence.ReadPartitionLogAsync(connection, "a", after: 0, maxCount: 10)).Select(entry => entry.Number).ShouldBe([1, 2]);
        (await fence.ReadPartitionLogAsync(connection, "A", after: 0, maxCount: 10)).Select(entry => entry.Number).ShouldBe([1]);
        await Should.ThrowAsync<InvalidOperationException>(fence.ReadLogAsync(connection, after: 0, maxCount: 10));
    }

    [SkippableFact]
    public async Task The_fence_keeps_nothing_of_a_partition_that_has_moved_away()
    {
        await using DbConnection connection = await database.OpenAsync();
        SqlFence fence = await ProvisionAsync(connection);

        WeakReference token = await RaiseAndForgetAsync(fence, connection);

        await Eventually.IsTrueAsync("the token is collected", _ =>
        {
            GC.Collect();
            return Task.FromResult(!token.IsAlive);
        });
        GC.KeepAlive(fence);
    }

    protected SqlFence NewFence(TimeSpan? lockTimeout = null) => SqlFence.ForGroup(Group, Options(lockTimeout));

    protected async Task<SqlFence> ProvisionAsync(DbConnection connection)
    {
        SqlFence fence = NewFence();
        await fence.ProvisionAsync(connection);
        return fence;
    }

    protected override async Task<IGroupFence> OpenAsync()
    {
        SqlFence fence = NewFence();
        var opened = (IGroupFence)fence.Over(
            Tests.Database.Source(database.Dialect, await database.ConnectionStringAsync() + ";Pooling=false"));
        _opened[opened] = fence;
        return opened;
    }

    protected override async Task ProvisionAsync(IGroupFence fence)
    {
        await using DbConnection connection = await database.OpenAsync();
        await _opened[fence].ProvisionAsync(connection);
    }

    protected override async Task WriteAsync(IGroupFence fence, FencingToken token)
    {
        await using DbConnection connection = await database.OpenAsync();
        await _opened[fence].ExecuteAsync(connection, token, (_, _, _) => Task.CompletedTask);
    }

    private SqlFenceOptions Options(TimeSpan? lockTimeout = null) =>
        new() { Dialect = database.Dialect, LockTimeout = lockTimeout ?? Eventually.Deadline };

    [MethodImpl(MethodImplOptions.NoInlining)]
    private async Task<WeakReference> RaiseAndForgetAsync(SqlFence fence, DbConnection connection)
    {
        FencingToken token = Token("7", 1);
        await Task.Run(() => fence.RaiseAsync(connection, [token]));
        return new WeakReference(token);
    }
}

public sealed class SqliteGroupFenceTests(SqliteDatabase database) : SqlGroupFenceTests<SqliteDatabase>(database);

public sealed class SqlServerGroupFenceTests(SqlServerDatabase database) : SqlGroupFenceTests<SqlServerDatabase>(database);
