using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What holds on every database.</summary>
public abstract partial class WriteTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    protected TDatabase Database => database;

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Only_the_present_leader_and_requests_can_write(bool retry) => CheckAsync(WaysToWrite.Everywhere, retry);

    [SkippableFact]
    public async Task A_failed_statement_leaves_the_context_usable()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            await Should.ThrowAsync<DbException>(() => shop.Database.ExecuteSqlRawAsync("DELETE FROM missing"));
            Should.Throw<DbException>(() => shop.Orders.FromSqlRaw("SELECT * FROM missing").ToList());
            await shop.AddOrderAsync("new");
        });

        (await database.ReadAsync()).ShouldBe(["seed", "new"]);
    }

    [SkippableFact]
    public async Task ExecuteFenced_commits_all_statements_or_none()
    {
        await using Leader leader = await Leader.StartAsync(database, retry: true);

        await leader.InWorkAsync(async shop =>
        {
            await Should.ThrowAsync<FormatException>(() => shop.Database.ExecuteFencedAsync(async token =>
            {
                await shop.Orders.ExecuteDeleteAsync(token);
                await shop.AddOrderAsync("rolled back");
                throw new FormatException();
            }));
            int saved = await shop.Database.ExecuteFencedAsync(
                async _ => await shop.AddOrderAsync("one") + await shop.AddOrderAsync("two"), IsolationLevel.Serializable);
            saved.ShouldBe(2);
        });

        (await database.ReadAsync()).ShouldBe(["seed", "one", "two"]);
    }

    [SkippableFact]
    public async Task A_refusal_is_not_wrapped_and_leaves_the_connection_as_it_was()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await leader.SupersedeAsync();
        await using Shop owner = database.Open();
        await owner.Database.OpenConnectionAsync();

        await leader.InWorkAsync(async shop =>
        {
            foreach (ConnectionState state in new[] { ConnectionState.Closed, ConnectionState.Open })
            {
                if (state == ConnectionState.Open) shop.Database.SetDbConnection(owner.Database.GetDbConnection());
                (await Should.ThrowAsync<FenceRefusedException>(() => shop.AddOrderAsync("stale"))).Problem
                    .ShouldBe(FenceProblem.StaleToken);
                await Should.ThrowAsync<FenceRefusedException>(() => shop.Database.ExecuteFencedAsync(_ => Task.CompletedTask));
                shop.Database.GetDbConnection().State.ShouldBe(state);
            }
        });
    }

    [SkippableFact]
    public async Task A_borrowed_transaction_that_its_owner_has_ended_or_replaced_lets_nothing_through()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.OpenConnectionAsync();
            DbConnection connection = shop.Database.GetDbConnection();
            DbTransaction first = await connection.BeginTransactionAsync();
            await shop.Database.UseTransactionAsync(first);
            await shop.AddOrderAsync("new");
            await first.CommitAsync();
            await leader.SupersedeAsync();

            (await Record.ExceptionAsync(() => shop.Orders.ExecuteDeleteAsync())).ShouldNotBeNull();
            (await Record.ExceptionAsync(async () =>
            {
                // Npgsql returns the first object again, so EF Core does not notice the new transaction.
                await using DbTransaction second = await connection.BeginTransactionAsync();
                await shop.Database.UseTransactionAsync(second);
                await shop.Orders.ExecuteDeleteAsync();
                await second.CommitAsync();
            })).ShouldNotBeNull();
        });

        (await database.ReadAsync()).ShouldBe(["seed", "new"]);
    }

    [SkippableFact]
    public async Task A_migration_creates_the_fence_and_keeps_an_existing_one()
    {
        await database.ResetAsync();
        await using Shop shop = database.Open();
        SqlFenceOptions options = new() { Table = "migrated_fence" };
        MigrationBuilder migration = new MigrationBuilder(shop.Database.ProviderName).CreateFence("o'{0}?", options);
        SqlFence fence = new("o'{0}?", options);
        FencingToken token = FencingToken.Create(fence.Scope, 7, "a");
        await shop.Database.OpenConnectionAsync();

        await MigrateAsync(shop, migration.Operations);
        await fence.RaiseAsync(shop.Database.GetDbConnection(), token);
        await MigrateAsync(shop, migration.Operations);

        (await fence.GetStatusAsync(shop.Database.GetDbConnection())).Highest.ShouldBe(token);
    }

    private protected async Task CheckAsync(Dictionary<string, Func<Shop, Task>> ways, bool retry)
    {
        await using Leader leader = await Leader.StartAsync(database, retry);
        foreach ((string way, Func<Shop, Task> write) in ways) await ShouldLandAsync(way, () => leader.InWorkAsync(write));

        await leader.SupersedeAsync();
        foreach ((string way, Func<Shop, Task> write) in ways)
        {
            Exception? error = await Record.ExceptionAsync(() => leader.InWorkAsync(write));
            (await database.ReadAsync()).ShouldBe(["seed"], way);
            error.ShouldNotBeNull(way).GetBaseException().ShouldBeOfType<FenceRefusedException>($"{way}: {error}");
            await ShouldLandAsync(way, () => leader.InRequestAsync(write));
        }
    }

    private static Task MigrateAsync(Shop shop, List<MigrationOperation> operations) => shop.GetService<IMigrationCommandExecutor>()
        .ExecuteNonQueryAsync(shop.GetService<IMigrationsSqlGenerator>().Generate(operations), shop.GetService<IRelationalConnection>());

    private async Task ShouldLandAsync(string way, Func<Task> write)
    {
        (await Record.ExceptionAsync(write)).ShouldBeNull(way);
        (await database.ReadAsync()).ShouldNotBe(["seed"], way);
        await database.ResetAsync();
    }
}

public sealed class SqliteWriteTests(SqliteDatabase database) : WriteTests<SqliteDatabase>(database);
