using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What a context of leader work leaves on a session of MariaDB or MySQL.</summary>
public abstract class MySqlSessionTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    [SkippableFact]
    public async Task A_request_gets_the_leaders_session_without_its_marks_from_a_pool_that_does_not_reset()
    {
        await using Leader leader = await StartAsync("ConnectionReset=false;MaximumPoolSize=1");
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

    private Task<Leader> StartAsync(string settings) =>
        Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options =>
        {
            database.Configure(options);
            string text = $"{RelationalOptionsExtension.Extract(options.Options).ConnectionString};{settings}";
            _ = database is MySqlDatabase ? options.UseMySQL(text) : options.UseMySql(text, new MariaDbServerVersion("10.11"));
        }));
}

[Trait("Category", "All")]
public sealed class MariaDbSessionTests(MariaDatabase database) : MySqlSessionTests<MariaDatabase>(database);

[Trait("Category", "All")]
public sealed class MySqlSessionTests(MySqlDatabase database) : MySqlSessionTests<MySqlDatabase>(database);
