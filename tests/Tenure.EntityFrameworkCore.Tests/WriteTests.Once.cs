using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

// Transactions that commit once for each tick.
public abstract partial class WriteTests<TDatabase>
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ExecuteOnce_saves_and_commits_each_tick_once(bool retry)
    {
        await using Leader leader = await Leader.StartAsync(database, retry);
        List<bool> ran = [];

        foreach (int day in (int[])[1, 1, 2, 1])
        {
            await leader.InWorkAsync(async shop => ran.Add(await shop.Database.ExecuteOnceAsync(TickOf(leader, day), async token =>
            {
                await shop.Orders.ExecuteUpdateAsync(set => set.SetProperty(order => order.Text, order => order.Text + "+"), token);
                shop.Add(new Order { Text = $"day {day}" });
            })));
        }

        ran.ShouldBe([true, false, true, false]);
        (await database.ReadAsync()).ShouldBe(["seed++", "day 1+", "day 2"]);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nothing_is_written_after_the_work_has_rolled_back_on_an_open_connection(bool isSynchronous)
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await Should.ThrowAsync<Exception>(() => shop.Database.ExecuteOnceAsync(TickOf(leader, 1), async token =>
            {
                if (isSynchronous) shop.Database.RollbackTransaction();
                else await shop.Database.RollbackTransactionAsync(token);
                await Dapper.SqlMapper.ExecuteAsync(shop.Database.GetDbConnection(), "INSERT INTO orders (text) VALUES ('bare')");
            }));
            await shop.Database.ExecuteOnceAsync(TickOf(leader, 1), _ => shop.AddOrderAsync("once"));
        });

        (await database.ReadAsync()).ShouldBe(["seed", "once"]);
    }

    [SkippableFact]
    public async Task ExecuteOnce_leaves_a_failed_tick_open_and_refuses_a_former_leader()
    {
        await using Leader leader = await Leader.StartAsync(database, retry: true);

        await leader.InWorkAsync(async shop =>
        {
            await Should.ThrowAsync<FormatException>(() => shop.Database.ExecuteOnceAsync(TickOf(leader, 1), async _ =>
            {
                await shop.AddOrderAsync("rolled back");
                throw new FormatException();
            }));
            (await shop.Database.ExecuteOnceAsync(TickOf(leader, 1), _ => shop.AddOrderAsync("once"))).ShouldBeTrue();
            await shop.AddOrderAsync("without a tick");
            await leader.SupersedeAsync();
        });

        await Should.ThrowAsync<FenceRefusedException>(() =>
            leader.InWorkAsync(shop => shop.Database.ExecuteOnceAsync(TickOf(leader, 2), _ => shop.AddOrderAsync("stale"))));
        (await database.ReadAsync()).ShouldBe(["seed", "once", "without a tick"]);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_execution_strategy_repeats_a_tick_only_if_its_commit_has_failed(bool isCommitted)
    {
        await using Leader leader = await Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services
            .AddDbContext<Shop>(options => FailingCommit.Configure(options, database, isCommitted)));

        await leader.InWorkAsync(async shop =>
            (await shop.Database.ExecuteOnceAsync(TickOf(leader, 1), _ => shop.AddOrderAsync("once"))).ShouldBe(!isCommitted));

        (await database.ReadAsync()).ShouldBe(["seed", "once"]);
    }

    [SkippableFact]
    public async Task A_unit_of_work_cannot_commit_a_part_of_a_tick()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(shop => shop.Database.ExecuteOnceAsync(TickOf(leader, 1), async token =>
        {
            await shop.AddOrderAsync("first");
            (await Should.ThrowAsync<InvalidOperationException>(() => shop.Database.CommitTransactionAsync(token)))
                .Message.ShouldStartWith("Shop cannot commit inside ExecuteOnceAsync");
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
            await Should.ThrowAsync<FormatException>(() => shop.Database.ExecuteOnceAsync(TickOf(leader, 1), _ =>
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
    public async Task ExecuteOnce_names_its_misuses()
    {
        await using Leader leader = await Leader.StartAsync(database);

        (await Should.ThrowAsync<InvalidOperationException>(() => leader.InRequestAsync(shop => OnceAsync(shop, TickOf(leader, 1)))))
            .Message.ShouldContain("Call ExecuteOnceAsync in the leader work");
        await leader.InWorkAsync(async shop =>
        {
            (await Should.ThrowAsync<ArgumentException>(() => OnceAsync(shop, new Tick("other", default))))
                .Message.ShouldContain("belongs to the job 'other'");
            shop.Add(new Order { Text = "early" });
            (await Should.ThrowAsync<InvalidOperationException>(() => OnceAsync(shop, TickOf(leader, 1))))
                .Message.ShouldContain("unsaved changes");
        });

        static Task OnceAsync(Shop shop, Tick tick) => shop.Database.ExecuteOnceAsync(tick, _ => shop.AddOrderAsync("never"));
    }

    [SkippableFact]
    public async Task A_context_appends_to_the_log_in_its_transaction()
    {
        await using Leader leader = await Leader.StartAsync(database);
        SqlFence fence = new(leader.Election);
        FencingToken token = leader.Leadership.Token;

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.ExecuteOnceAsync(TickOf(leader, 1), async cancellationToken =>
            {
                DbTransaction transaction = shop.Database.CurrentTransaction!.GetDbTransaction();
                await fence.AppendLogAsync(transaction, token, "a"u8.ToArray(), cancellationToken);
                long number = await fence.AppendLogAsync(transaction, token, "b"u8.ToArray(), cancellationToken);
                shop.Add(new Order { Text = $"entry {number}" });
            });
            await shop.Database.ExecuteFencedAsync(cancellationToken =>
                fence.TrimLogAsync(shop.Database.CurrentTransaction!.GetDbTransaction(), token, 1, cancellationToken));
        });

        await using Shop reader = database.Open();
        SqlLogEntry entry = (await fence.ReadLogAsync(reader.Database.GetDbConnection(), after: null, maxCount: 10)).Single();
        (entry.Number, entry.Content.Span[0]).ShouldBe((2, (byte)'b'));
        (await database.ReadAsync()).ShouldBe(["seed", "entry 2"]);
    }

    private static Tick TickOf(Leader leader, int day) => new(leader.Election, DateTimeOffset.UnixEpoch.AddDays(day));
}
