using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What a context of leader work leaves on a session of MariaDB or MySQL.</summary>
[Collection(nameof(KeptSessions))]
public abstract class MySqlSessionTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    [SkippableFact]
    public async Task A_request_gets_the_leaders_session_without_its_marks_from_a_pool_that_does_not_reset()
    {
        await using Leader leader = await Leader.StartAsync(database, FenceWithOneSession);
        long session = 0;
        await leader.InRequestAsync(async shop => session = await SessionAsync(shop));

        foreach (Func<Shop, Task> write in WaysToWrite.Everywhere.Where(way => way.Key != "UseTransactionAsync").Select(way => way.Value))
        {
            await leader.InWorkAsync(async shop =>
            {
                await write(shop);
                await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("fenced"));
                await Should.ThrowAsync<DbException>(shop.Database.ExecuteSqlRawAsync("DELETE FROM missing"));
                await shop.Orders.CountAsync();
            });
            await database.ResetAsync();
        }

        await leader.InRequestAsync(async shop =>
        {
            await shop.Database.BeginTransactionAsync();
            await leader.SupersedeAsync();
            await shop.Database.CommitTransactionAsync();
            (await SessionAsync(shop)).ShouldBe(session);
        });
    }

    [SkippableFact]
    public async Task A_partition_that_moves_spares_the_request_that_got_its_session()
    {
        string group = $"group-{Guid.NewGuid():n}";
        await database.ResetAsync();
        await using Shop next = database.Open();
        await next.ProvisionGroupAsync(group);
        TaskCompletionSource<FencingToken> written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Leader.Build(group, election => FenceWithOneSession(election.RunForEachPartition(
            1, async (services, _, leadership, lost) =>
            {
                Shop shop = services.GetRequiredService<Shop>();
                await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("owner"), lost);
                written.TrySetResult(leadership.Token);
                await Task.Delay(Timeout.Infinite, lost);
            })));
        await host.StartAsync();
        FencingToken former = await written.Task.WaitAsync(Eventually.Deadline);
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
        {
            Shop request = scope.ServiceProvider.GetRequiredService<Shop>();
            await request.Database.BeginTransactionAsync();
            await next.Database.OpenConnectionAsync();

            await SqlFence.ForGroup(group).RaiseAsync(
                next.Database.GetDbConnection(), FencingToken.Create(former.Scope, former.Number + 1, "next"));

            await request.Database.CommitTransactionAsync();
        }

        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_context_leaves_no_marks_on_the_applications_open_connection()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await using Shop owner = database.Open();
        await owner.Database.OpenConnectionAsync();
        await leader.InWorkAsync(async shop =>
        {
            shop.Database.SetDbConnection(owner.Database.GetDbConnection());
            await shop.AddOrderAsync("first");
            await shop.AddOrderAsync("second");
        });

        await leader.SupersedeAsync();

        (await owner.Orders.CountAsync()).ShouldBe(3);
    }

    private static Task<long> SessionAsync(Shop shop) => shop.Database.GetDbConnection().ExecuteScalarAsync<long>("SELECT CONNECTION_ID()");

    private void FenceWithOneSession(LeaderElectionBuilder election) =>
        election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options =>
        {
            database.Configure(options);
            string text = $"{RelationalOptionsExtension.Extract(options.Options).ConnectionString};ConnectionReset=false;MaximumPoolSize=1";
            _ = database is MySqlDatabase ? options.UseMySQL(text) : options.UseMySql(text, new MariaDbServerVersion("10.11"));
        });
}

[Trait("Category", "All")]
public sealed class MariaDbSessionTests(MariaDatabase database) : MySqlSessionTests<MariaDatabase>(database);

[Trait("Category", "All")]
public sealed class MySqlSessionTests(MySqlDatabase database) : MySqlSessionTests<MySqlDatabase>(database);
