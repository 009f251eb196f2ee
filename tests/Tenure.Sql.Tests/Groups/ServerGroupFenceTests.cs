using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>What the fence of a group does on a server, where former owners may have open transactions.</summary>
public abstract class ServerGroupFenceTests<TDatabase>(TDatabase database) : SqlGroupFenceTests<TDatabase>(database)
    where TDatabase : Database
{
    [SkippableFact]
    public async Task Each_kind_ends_the_open_transactions_of_the_other()
    {
        await using DbConnection first = await Database.OpenAsync(), owner = await Database.OpenAsync(), last = await Database.OpenAsync();
        SqlFence group = await ProvisionAsync(last), election = await ProvisionElectionAsync(last, Group);
        DbTransaction ofLeader = await election.BeginTransactionAsync(first, Leader(1, afterVersion: 0));

        DbTransaction ofOwner = await group.BeginTransactionAsync(owner, Owner("a", version: 1, claim: 2));
        await Should.ThrowAsync<Exception>(() => ofLeader.CommitAsync());

        await election.RaiseAsync(last, Leader(3, afterVersion: 2));
        await Should.ThrowAsync<Exception>(() => ofOwner.CommitAsync());
    }

    [SkippableFact]
    public async Task A_batch_ends_the_open_transactions_of_its_partitions_and_no_others()
    {
        await using DbConnection next = await Database.OpenAsync(), staying = await Database.OpenAsync();
        await using DbConnection paused = await Database.OpenAsync(), inline = await Database.OpenAsync();
        SqlFence former = await ProvisionAsync(next);
        FencingToken[] tokens = [Token("1", 1), Token("2", 1), Token("3", 1)];
        await former.RaiseAsync(next, tokens);
        DbTransaction late = await former.BeginTransactionAsync(paused, tokens[0]), conditional = await inline.BeginTransactionAsync();
        await inline.ExecuteAsync($"SELECT 1 WHERE {former.Condition(inline, tokens[1])}", transaction: conditional);
        // This session served a moved partition before.
        await using (DbTransaction earlier = await former.BeginTransactionAsync(staying, tokens[0])) await earlier.CommitAsync();
        await using DbTransaction kept = await former.BeginTransactionAsync(staying, tokens[2]);

        (await NewFence().RaiseAsync(next, [Token("1", 2, "b"), Token("2", 2, "b"), Token("4", 2, "b")])).ShouldBeEmpty();

        await Should.ThrowAsync<Exception>(() => late.CommitAsync());
        await Should.ThrowAsync<Exception>(() => conditional.CommitAsync());
        await kept.CommitAsync();
    }

    [SkippableFact]
    public async Task A_batch_ends_a_transaction_that_had_to_create_its_lost_row()
    {
        await using DbConnection next = await Database.OpenAsync(), paused = await Database.OpenAsync();
        SqlFence former = await ProvisionAsync(next);
        FencingToken token = Token("1", 1);
        await former.RaiseAsync(paused, [token]);
        await next.ExecuteAsync($"DELETE FROM tenure_fence WHERE scope = '{Group}%2F1'");
        DbTransaction late = await former.BeginTransactionAsync(paused, token);

        (await NewFence().RaiseAsync(next, [Token("1", 2, "b")])).ShouldBeEmpty();

        await Should.ThrowAsync<Exception>(() => late.CommitAsync());
    }

    [SkippableFact]
    public async Task A_row_that_stays_locked_does_not_fail_the_rest()
    {
        await using DbConnection next = await Database.OpenAsync(), stranger = await Database.OpenAsync();
        await (await ProvisionAsync(next)).RaiseAsync(next, [Token("1", 1), Token("2", 1), Token("3", 1)]);
        await using DbTransaction locked = await stranger.BeginTransactionAsync();
        await stranger.ExecuteAsync($"SELECT number FROM tenure_fence WHERE scope = '{Group}%2F2' FOR UPDATE", transaction: locked);
        SqlFence fence = NewFence(lockTimeout: TimeSpan.FromMilliseconds(600));

        FenceRefusedException refused =
            (await fence.RaiseAsync(next, [Token("1", 2), Token("2", 2), Token("3", 2)])).ShouldHaveSingleItem();

        (refused.Presented, refused.Problem).ShouldBe((Token("2", 2), FenceProblem.Busy));
        (await fence.GetPartitionStatusAsync(next, "1")).Highest.ShouldBe(Token("1", 2));
        (await fence.GetPartitionStatusAsync(next, "3")).Highest.ShouldBe(Token("3", 2));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task The_other_rows_are_reported_while_one_stays_locked()
    {
        await using DbConnection paused = await Database.OpenAsync(), stranger = await Database.OpenAsync();
        SqlFence former = await ProvisionAsync(paused);
        await former.RaiseAsync(paused, [Token("locked", 1), Token("paused", 1), Token("free", 1)]);
        DbTransaction late = await former.BeginTransactionAsync(paused, Token("paused", 1));
        await using DbTransaction locked = await stranger.BeginTransactionAsync();
        await stranger.ExecuteAsync(
            $"SELECT number FROM tenure_fence WHERE scope = '{Group}%2Flocked' FOR UPDATE", transaction: locked);
        FencingToken[] tokens = [Token("locked", 2), Token("paused", 2), Token("free", 2), Token("new", 2)];
        ConcurrentDictionary<FencingToken, Exception?> results = [];
        var fence = (IReportingGroupFence)await OpenAsync();

        Task raise = fence.RaiseAsync(tokens, (token, failure) => results[token] = failure, CancellationToken.None);

        await Eventually.IsTrueAsync("three are reported", () => results.Count >= 3);
        results.Keys.ShouldBe(tokens[1..], ignoreOrder: true);
        await Should.ThrowAsync<Exception>(() => late.CommitAsync());
        await locked.RollbackAsync();
        await raise;
        results.Values.ShouldBe([null, null, null, null]);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task No_write_of_a_former_owner_follows_the_first_read_of_the_next()
    {
        await using DbConnection next = await Database.OpenAsync();
        SqlFence former = await ProvisionAsync(next);
        await next.ExecuteAsync("CREATE TABLE IF NOT EXISTS partition_writes (name varchar(100))");
        FencingToken[] tokens = [Token("1", 1), Token("2", 1)];
        await former.RaiseAsync(next, tokens);
        Task[] writers = [.. tokens.Concat(tokens).Select(token => Task.Run(() => WriteUntilRefusedAsync(former, token)))];
        await Eventually.IsTrueAsync("the former owner writes", async _ => await CountAsync() > 10);

        (await NewFence().RaiseAsync(next, [Token("1", 2, "b"), Token("2", 2, "b")])).ShouldBeEmpty();
        long seen = await CountAsync();

        await Task.WhenAll(writers).WaitAsync(Eventually.Deadline);
        (await CountAsync()).ShouldBe(seen);

        Task<long> CountAsync() =>
            next.ExecuteScalarAsync<long>("SELECT count(*) FROM partition_writes WHERE name = @Group", new { Group });
    }

    private async Task WriteUntilRefusedAsync(SqlFence fence, FencingToken token)
    {
        while (true)
        {
            try
            {
                await using DbConnection connection = await Database.OpenAsync();
                while (true)
                {
                    await fence.ExecuteAsync(connection, token, (_, transaction, _) =>
                        connection.ExecuteAsync("INSERT INTO partition_writes VALUES (@Group)", new { Group }, transaction));
                }
            }
            catch (FenceRefusedException)
            {
                return;
            }
            catch (Exception exception)
                when (Tests.Database.IsFailure(exception) || exception is FenceException or InvalidOperationException)
            {
                // The next owner has ended this connection.
            }
        }
    }
}
