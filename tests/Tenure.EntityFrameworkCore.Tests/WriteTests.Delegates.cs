using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

// The transactions of ExecuteFencedAsync.
public abstract partial class WriteTests<TDatabase>
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nothing_is_written_after_the_work_has_rolled_back_on_an_open_connection(bool isSynchronous)
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await Should.ThrowAsync<Exception>(() => shop.Database.ExecuteFencedAsync(async token =>
            {
                if (isSynchronous) shop.Database.RollbackTransaction();
                else await shop.Database.RollbackTransactionAsync(token);
                await Dapper.SqlMapper.ExecuteAsync(shop.Database.GetDbConnection(), "INSERT INTO orders (text) VALUES ('bare')");
            }));
            await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("once"));
        });

        (await database.ReadAsync()).ShouldBe(["seed", "once"]);
    }

    [SkippableFact]
    public async Task A_unit_of_work_cannot_commit_a_part_of_a_fenced_transaction()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(async token =>
        {
            await shop.AddOrderAsync("first");
            (await Should.ThrowAsync<InvalidOperationException>(() => shop.Database.CommitTransactionAsync(token)))
                .Message.ShouldStartWith("Shop cannot commit inside ExecuteFencedAsync");
            await shop.AddOrderAsync("second");
        }));

        (await database.ReadAsync()).ShouldBe(["seed", "first", "second"]);
    }

    [SkippableFact]
    public async Task A_failed_attempt_that_has_cleared_the_change_tracker_loses_no_later_write()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            await Should.ThrowAsync<FormatException>(() => shop.Database.ExecuteFencedAsync(_ =>
            {
                shop.Add(new Order { Text = "dropped" });
                shop.ChangeTracker.Clear();
                throw new FormatException();
            }));
            await shop.AddOrderAsync("later");
        });

        (await database.ReadAsync()).ShouldBe(["seed", "later"]);
    }

    [SkippableFact]
    public async Task A_context_appends_to_the_log_in_its_transaction()
    {
        await using Leader leader = await Leader.StartAsync(database);
        SqlFence fence = new(leader.Election);
        FencingToken token = leader.Leadership.Token;

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.ExecuteFencedAsync(async cancellationToken =>
            {
                DbTransaction transaction = shop.Database.CurrentTransaction!.GetDbTransaction();
                await fence.AppendLogAsync(transaction, token, "a"u8.ToArray(), cancellationToken);
                long number = await fence.AppendLogAsync(transaction, token, "b"u8.ToArray(), cancellationToken);
                await shop.AddOrderAsync($"entry {number}");
            });
            await shop.Database.ExecuteFencedAsync(cancellationToken =>
                fence.TrimLogAsync(shop.Database.CurrentTransaction!.GetDbTransaction(), token, 1, cancellationToken));
        });

        await using Shop reader = database.Open();
        SqlLogEntry entry = (await fence.ReadLogAsync(reader.Database.GetDbConnection(), after: null, maxCount: 10)).Single();
        (entry.Number, entry.Content.Span[0]).ShouldBe((2, (byte)'b'));
        (await database.ReadAsync()).ShouldBe(["seed", "entry 2"]);
    }
}
