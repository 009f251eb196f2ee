using Dapper;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>With Npgsql's multiplexing, a connection has a session only during a transaction.</summary>
public sealed class MultiplexingTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    private const string LoseSession = "SELECT pg_terminate_backend(pg_backend_pid())";

    [SkippableFact]
    public async Task A_connection_that_is_lost_outside_ExecuteFenced_ends_the_leadership_and_writes_nothing()
    {
        await database.ResetAsync();
        await using Shop plain = database.Open();
        await using var source = NpgsqlDataSource.Create(PostgresServer.Multiplexed(plain.Database.GetConnectionString()!));
        await using Leader leader = await Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services
            .AddDbContext<Shop>(options => options.UseNpgsql(source)));

        await leader.InWorkAsync(async shop =>
        {
            await Should.ThrowAsync<Exception>(() =>
                shop.Database.ExecuteFencedAsync(token => shop.Database.ExecuteSqlRawAsync(LoseSession, token)));
            await shop.AddOrderAsync("new");

            await Should.ThrowAsync<Exception>(() => shop.Database.ExecuteSqlRawAsync(LoseSession));
            (await Should.ThrowAsync<FenceException>(() => shop.Orders.CountAsync())).Message.ShouldContain("Multiplexing");
            await Should.ThrowAsync<FenceException>(() => shop.Database.GetDbConnection().ExecuteAsync("DELETE FROM orders"));
        });

        await Eventually.IsTrueAsync("the leadership ends", () => leader.Leadership.Remaining <= TimeSpan.Zero);
        (await database.ReadAsync()).ShouldBe(["seed", "new"]);
    }
}
