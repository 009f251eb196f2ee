using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

// Ticks in transactions that the application owns.
public abstract partial class WriteTests<TDatabase>
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_claim_commits_each_tick_once_and_refuses_a_former_leader(bool isOfDriver)
    {
        await using Leader leader = await Leader.StartAsync(database);

        await BillAsync(day: 1, commits: false);
        foreach (int day in (int[])[1, 1, 2, 1]) await BillAsync(day, commits: true);
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => BillAsync(day: 3, commits: true));
        (await database.ReadAsync()).ShouldBe(["seed", "day 1", "day 2"]);

        Task BillAsync(int day, bool commits) => leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await using DbTransaction? own = isOfDriver ? await shop.Database.GetDbConnection().BeginTransactionAsync() : null;
            await using IDbContextTransaction transaction = shop.Database.UseTransaction(own) ?? shop.Database.BeginTransaction();
            if (await shop.Database.ClaimOnceAsync(TickOf(leader, day))) await shop.AddOrderAsync($"day {day}");
            if (commits) await (own?.CommitAsync() ?? transaction.CommitAsync());
        });
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_execution_strategy_finds_a_lost_commit_done_and_repeats_no_claim_in_its_context(bool isCommitted)
    {
        await using Leader leader = await Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services
            .AddDbContext<Shop>(options => FailingCommit.Configure(options, database, isCommitted)));

        await leader.InWorkAsync(async shop =>
        {
            Task<bool> claim = shop.ClaimAndCommitAsync(TickOf(leader, 1), () => shop.AddOrderAsync("once"));
            if (isCommitted) (await claim).ShouldBeFalse();
            else (await Should.ThrowAsync<InvalidOperationException>(claim)).Message.ShouldContain("retry in a new scope");
        });

        (await database.ReadAsync()).ShouldBe(isCommitted ? ["seed", "once"] : ["seed"]);
    }

    [SkippableFact]
    public async Task Nothing_is_written_after_the_transaction_of_a_claim_has_lost_its_connection()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            const string Insert = "INSERT INTO orders (text) VALUES ('alone')";
            DbConnection connection = shop.Database.GetDbConnection();
            IDbContextTransaction transaction = await shop.Database.BeginTransactionAsync();
            await shop.Database.ClaimOnceAsync(TickOf(leader, 1));
            await connection.CloseAsync();
            await Should.ThrowAsync<Exception>(() => shop.Database.ExecuteSqlRawAsync(Insert));
            await Should.ThrowAsync<Exception>(() => Dapper.SqlMapper.ExecuteAsync(connection, Insert));
            await Should.ThrowAsync<Exception>(() => transaction.CommitAsync());
        });

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task Nothing_is_written_after_ExecuteFenced_has_lost_its_connection()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await Should.ThrowAsync<Exception>(() => leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(async _ =>
        {
            DbConnection connection = shop.Database.GetDbConnection();
            await connection.CloseAsync();
            await Dapper.SqlMapper.ExecuteAsync(connection, "INSERT INTO orders (text) VALUES ('alone')");
        })));

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_claim_names_its_misuses_and_does_not_commit_after_it_was_rolled_back()
    {
        await using Leader leader = await Leader.StartAsync(database);

        (await Should.ThrowAsync<InvalidOperationException>(leader.InRequestAsync(shop => shop.Database.ClaimOnceAsync(TickOf(leader, 1)))))
            .Message.ShouldContain("Call ClaimOnceAsync in a job or a work");
        await leader.InWorkAsync(async shop =>
        {
            (await Should.ThrowAsync<ArgumentException>(() => shop.Database.ClaimOnceAsync(new Tick("other", default))))
                .Message.ShouldContain("belongs to the job 'other'");
            await ShouldRefuseAsync("has no transaction");
            await using IDbContextTransaction transaction = await shop.Database.BeginTransactionAsync();
            shop.Add(new Order { Text = "early" });
            await ShouldRefuseAsync("unsaved changes");
            shop.ChangeTracker.Clear();
            await shop.Database.ExecuteSqlRawAsync("SAVEPOINT early");
            await shop.Database.ClaimOnceAsync(TickOf(leader, 1));
            await ShouldRefuseAsync("already used");
            await shop.Database.ExecuteSqlRawAsync("ROLLBACK TO SAVEPOINT early");
            await shop.AddOrderAsync("without its tick");
            Should.Throw<FenceException>(transaction.Commit).Problem.ShouldBe(FenceProblem.TransactionAborted);

            async Task ShouldRefuseAsync(string reason) =>
                (await Should.ThrowAsync<InvalidOperationException>(() => shop.Database.ClaimOnceAsync(TickOf(leader, 1))))
                    .Message.ShouldContain(reason);
        });

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    private static Tick TickOf(Leader leader, int day) => new(leader.Election, DateTimeOffset.UnixEpoch.AddDays(day));
}
