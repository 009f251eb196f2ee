using Dapper;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>The work catches each of these errors, so only the health check can show them.</summary>
public sealed class FailedWriteTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>
{
    [Theory]
    [InlineData("deleted fence", "has no fence for the election")]
    [InlineData("guard", "Only the leader of")]
    [InlineData("guard in a transaction", "Only the leader of")]
    [InlineData("nested transaction", "ExecuteFencedAsync: The connection is already in a transaction")]
    [InlineData("directory", "fence")]
    [InlineData("own error", null)]
    public async Task Health_says_when_Tenure_makes_the_leaders_write_fail(string cause, string? message)
    {
        await using Leader leader = await Leader.StartAsync(database);
        await using Shop outside = database.Open();
        string table = cause.Replace(' ', '_'), insert = $"INSERT INTO {table} VALUES (1)";
        using TempFolder folder = new(inMemory: true);
        FencedDirectory directory = await FencedDirectory.ProvisionAsync(folder.FullName, leader.Election);
        await outside.Database.GetDbConnection().ExecuteAsync(cause switch
        {
            "deleted fence" => "DELETE FROM tenure_fence",
            "guard" or "guard in a transaction" =>
                $"CREATE TABLE {table} (id); {new SqlFence("other").GuardScript(SqlDialect.Sqlite, table)}",
            _ => "SELECT 1",
        });
        foreach (string file in Directory.GetFiles(folder.FullName, "*", SearchOption.AllDirectories)) File.Delete(file);

        Exception? error = await Record.ExceptionAsync(() => leader.InWorkAsync(shop => cause switch
        {
            "deleted fence" => shop.AddOrderAsync("new"),
            "guard" => shop.Database.ExecuteSqlRawAsync(insert),
            "guard in a transaction" => new SqlFence(leader.Election).ExecuteAsync(
                outside.Database.GetDbConnection(),
                leader.Leadership.Token,
                (connection, transaction, _) => connection.ExecuteAsync(insert, transaction: transaction)),
            "nested transaction" =>
                shop.Database.ExecuteFencedAsync(token => shop.Database.ExecuteFencedAsync(shop.SaveChangesAsync, token)),
            "directory" => directory.WriteAsync("file", "new"u8.ToArray(), leader.Leadership.Token),
            _ => shop.Database.ExecuteSqlRawAsync("DELETE FROM missing"),
        }));

        error.ShouldNotBeNull();
        if (message is null) leader.Problems.ShouldBeEmpty();
        else leader.Problems.ShouldMatch($"^write_failing: a fenced write has failed: .*{message}");
    }

    [Fact]
    public async Task A_context_of_an_earlier_leadership_is_reported_only_while_this_replica_leads_again()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await using AsyncServiceScope singleton = leader.Services.CreateAsyncScope();
        Shop kept = leader.InWork(singleton.ServiceProvider.GetRequiredService<Shop>);

        await using (Leadership successor = await leader.Services.GetRequiredService<InMemoryElections>().TakeOverAsync(leader.Election))
        {
            await using Shop other = database.Open();
            await other.Database.OpenConnectionAsync();
            await new SqlFence(leader.Election).RaiseAsync(other.Database.GetDbConnection(), successor.Token);
            await Should.ThrowAsync<FenceRefusedException>(() => kept.AddOrderAsync("late"));
            leader.Problems.ShouldBeEmpty();
        }

        await Eventually.IsTrueAsync("the refusal is reported", async _ =>
            await Record.ExceptionAsync(() => kept.AddOrderAsync("late")) is FenceRefusedException
            && leader.Problems.Contains("belongs to an earlier leadership", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_problem_lasts_until_a_write_has_succeeded()
    {
        FakeTimeProvider clock = new(DateTimeOffset.UtcNow);
        await using Leader leader = await Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services
            .AddSingleton<TimeProvider>(clock).AddDbContext<Shop>(options => database.Configure(options)));
        await Should.ThrowAsync<InvalidOperationException>(() => leader.InWorkAsync(shop => shop.Database.ExecuteSqlRawAsync("BEGIN")));
        await leader.InWorkAsync(shop => shop.AddOrderAsync("the record of the failure"));

        // Each step is followed by a renewal, and together they are longer than the quiet period.
        for (int step = 0; step < 3; step++)
        {
            clock.Advance(TimeSpan.FromMinutes(2));
            await Eventually.IsTrueAsync("the lease is renewed", () => IsRenewed(leader, clock));
        }

        leader.Problems.ShouldContain("write_failing");
        await leader.InWorkAsync(shop => shop.AddOrderAsync("new"));
        leader.Problems.ShouldNotContain("write_failing");
    }

    /// <summary>The renewal's timer may be set only after the clock has moved.</summary>
    private static bool IsRenewed(Leader leader, FakeTimeProvider clock)
    {
        clock.Advance(TimeSpan.FromMilliseconds(50));
        return leader.Leadership.Remaining > TimeSpan.FromMinutes(4);
    }
}
