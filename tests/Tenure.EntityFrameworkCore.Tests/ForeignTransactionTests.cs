using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Some drivers run a context's queries in a transaction that began on its connection, without <c>UseTransaction</c>.</summary>
public sealed class ForeignTransactionTests(SqliteDatabase sqlite, PostgresDatabase postgres)
    : IClassFixture<SqliteDatabase>, IClassFixture<PostgresDatabase>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_query_of_a_work_leaves_the_transaction_as_it_is(bool isPerTenant)
    {
        Database database = isPerTenant ? postgres : sqlite;
        await using Leader leader = await Leader.StartAsync(database, election => election
            .FenceDbContext<Shop>(new() { PerTenant = isPerTenant }).Services.AddDbContext<Shop>(options => database.Configure(options)));
        await using Shop other = database.Open();
        DbConnection connection = other.Database.GetDbConnection();
        await connection.OpenAsync();
        Shop shop = leader.WorkServices.GetRequiredService<Shop>();
        shop.Database.SetDbConnection(connection);

        await using (DbTransaction transaction = await connection.BeginTransactionAsync())
        {
            await connection.ExecuteAsync("INSERT INTO orders (text) VALUES ('undone')", transaction: transaction);
            (await shop.Orders.CountAsync()).ShouldBe(2);
        }

        (await database.ReadAsync()).ShouldBe(["seed"]);
        (await new SqlFence(leader.Election).GetStatusAsync(connection)).Highest.ShouldBe(leader.Leadership.Token);
    }
}
